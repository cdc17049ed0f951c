//! Splits a comma-separated list of resource addresses.

/// Splits a list at the commas outside of quoted instance keys: `a.b["x,y"], c.d` yields `a.b["x,y"]` and `c.d`.
pub fn split_addresses(list: &str) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    let mut is_escaped = false;
    let is_separator = move |character| {
        if character == '"' && !is_escaped {
            is_quoted = !is_quoted;
        }
        is_escaped = character == '\\' && !is_escaped;
        character == ',' && !is_quoted
    };

    list.split(is_separator).map(str::trim)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_can_contain_commas_and_quotes() {
        let addresses = [r#"a.b["x,y"]"#, r#"module.m["\",\\"].a.b[0]"#, "a.c"];
        assert_eq!(Vec::from_iter(split_addresses(&addresses.join(", "))), addresses);
    }
}
