//! Takes the addresses in a diff apart. Quoted instance keys can contain any character.

/// Splits after the address, which includes the key of a deposed object.
pub(crate) fn split_address(text: &str) -> (&str, &str) {
    let end = unquoted(text, ' ').next().unwrap_or(text.len());
    let deposed = text[end..]
        .starts_with(" (deposed object ")
        .then(|| text[end..].find(')'))
        .flatten();
    text.split_at(end + deposed.map_or(0, |close| close + 1))
}

/// The positions of `wanted` outside quoted instance keys.
pub(crate) fn unquoted(text: &str, wanted: char) -> impl Iterator<Item = usize> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    text.char_indices().filter_map(move |(index, character)| {
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        (character == wanted && !is_quoted).then_some(index)
    })
}

/// Splits an address into its module, which is empty for the root module, and the rest.
pub fn split_module(address: &str) -> (&str, &str) {
    let (mut dots, mut start) = (unquoted(address, '.'), 0);
    while address[start..].starts_with("module.")
        && let Some(dot) = dots.nth(1)
    {
        start = dot + 1;
    }
    (&address[..start.saturating_sub(1)], &address[start..])
}

/// The address of the block that declares an object: no instance keys, and no key of a deposed object.
pub fn block_of(address: &str) -> String {
    without_keys(&address[..unquoted(address, ' ').next().unwrap_or(address.len())])
}

pub(crate) fn without_keys(mut text: &str) -> String {
    let mut result = String::new();
    while let Some((before, key)) = text.split_once('[') {
        result += before;
        text = unquoted(key, ']').next().map_or("", |end| &key[end + 1..]);
    }
    result + text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_has_no_keys() {
        for (address, block) in [
            ("a.b", "a.b"),
            ("a.b[0] (deposed object 0f)", "a.b"),
            (
                r#"module.m["] \"[\\"].module.n[1].a.b["é"]"#,
                "module.m.module.n.a.b",
            ),
            (r#"a.b["shortened…"#, "a.b"),
        ] {
            assert_eq!(block_of(address), block);
        }
    }
}
