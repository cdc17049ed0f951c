//! Splits the addresses in a diff into their parts. Quoted instance keys can contain any character.

/// Splits a text that starts with an address into that address and the rest. The address includes the key of a deposed
/// object, as in `aws_instance.a (deposed object 1a2b)`.
pub(crate) fn split_address(text: &str) -> (&str, &str) {
    let end = unquoted(text, ' ').next().unwrap_or(text.len());
    let rest = &text[end..];
    if rest.starts_with(" (deposed object ")
        && let Some(close) = rest.find(')')
    {
        return text.split_at(end + close + 1);
    }
    text.split_at(end)
}

/// The positions of `wanted` outside quoted instance keys.
pub(crate) fn unquoted(text: &str, wanted: char) -> impl Iterator<Item = usize> {
    let mut is_quoted = false;
    let mut is_escaped = false;
    text.char_indices().filter_map(move |(index, character)| {
        if character == '"' && !is_escaped {
            is_quoted = !is_quoted;
        }
        is_escaped = character == '\\' && !is_escaped;
        (character == wanted && !is_quoted).then_some(index)
    })
}

/// Splits an address into its module, which is empty for the root module, and the rest.
pub fn split_module(address: &str) -> (&str, &str) {
    let mut dots = unquoted(address, '.');
    let mut start = 0;
    // Each step of the form `module.NAME.` has two periods.
    while address[start..].starts_with("module.")
        && let Some(dot) = dots.nth(1)
    {
        start = dot + 1;
    }
    (&address[..start.saturating_sub(1)], &address[start..])
}

/// The address of the block that declares an object: no instance keys, and no key of a deposed object.
pub fn block_of(address: &str) -> String {
    let end = unquoted(address, ' ').next().unwrap_or(address.len());
    without_keys(&address[..end])
}

/// Removes everything in brackets, so that `module.a["x"].b.c[0]` becomes `module.a.b.c`.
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
