//! Finds credentials in a message that a search for their exact text would miss.

use std::borrow::Cow;

/// The decodings to try, each given by the characters that start an escape: percent-encoding, backslashes, or both.
const ESCAPES: [&[u8]; 3] = [b"%", b"\\", b"%\\"];

/// Applies `redact` to a text, and also to each line as it reads without percent-encoding and backslash escapes.
///
/// Libraries disagree on the characters that they escape, so a secret such as `a/b` can appear as `a%2Fb` or `a\/b`. If
/// `redact` finds more in the decoded line, the result has that line in decoded form.
///
/// Decoding also alters a secret that itself looks escaped, such as `x%41`. `redact` must therefore also know the
/// [`decoded_forms`] of its secrets.
pub fn redact_escaped(text: &str, mut redact: impl FnMut(&str) -> String) -> String {
    if !text.contains(['%', '\\']) {
        return redact(text);
    }

    let mut revealed = String::new();
    for line in text.split_inclusive('\n') {
        let decoded = reveal(line, &mut redact);
        revealed.push_str(decoded.as_deref().unwrap_or(line));
    }
    redact(&revealed)
}

/// Returns a decoded form of the line, if `redact` hides more in that form than in the line itself.
fn reveal(line: &str, redact: &mut impl FnMut(&str) -> String) -> Option<String> {
    // The most thorough decoding comes first.
    for escapes in ESCAPES.iter().rev() {
        let Some(decoded) = decode(line, escapes).filter(|decoded| decoded != line) else {
            continue;
        };
        let redacted = redact(&decoded);
        if redacted == decoded {
            continue;
        }

        // Decoding is unnecessary if the same secrets are found without it.
        let plain = redact(line);
        if decode(&plain, escapes).unwrap_or(plain) != redacted {
            return Some(decoded);
        }
    }
    None
}

/// The forms that a secret takes in a decoded line, if the secret itself looks escaped.
pub fn decoded_forms(secret: &str) -> impl Iterator<Item = String> {
    ESCAPES.iter().filter_map(|escapes| decode(secret, escapes))
}

/// Decodes the sequences that start with one of `escapes`, except those of control characters. Returns `None` if the
/// line contains no byte of `escapes`.
fn decode(line: &str, escapes: &[u8]) -> Option<String> {
    if !escapes.iter().any(|escape| line.as_bytes().contains(escape)) {
        return None;
    }

    let mut decoded = Vec::with_capacity(line.len());
    let mut rest = line.as_bytes();
    while let Some((&first, tail)) = rest.split_first() {
        let (byte, next) = if escapes.contains(&first)
            && let Some((byte, next)) = escaped_byte(rest)
            && !byte.is_ascii_control()
        {
            (byte, next)
        } else {
            (first, tail)
        };
        decoded.push(byte);
        rest = next;
    }
    Some(String::from_utf8_lossy(&decoded).into_owned())
}

/// The byte that the start of `text` stands for, and the remaining text.
fn escaped_byte(text: &[u8]) -> Option<(u8, &[u8])> {
    let hex = |high: u8, low: u8| {
        let high = char::from(high).to_digit(16)?;
        let low = char::from(low).to_digit(16)?;
        u8::try_from(high * 16 + low).ok()
    };
    match text {
        [b'%', high, low, rest @ ..] | [b'\\', b'u', b'0', b'0', high, low, rest @ ..] => {
            Some((hex(*high, *low)?, rest))
        }
        [b'\\', byte, rest @ ..] if byte.is_ascii_punctuation() => Some((*byte, rest)),
        _ => None,
    }
}

/// Replaces the password of every URL with `mask`.
pub fn mask_url_passwords<'t>(text: &'t str, mask: &str) -> Cow<'t, str> {
    if !text.contains("://") || !text.contains('@') {
        return text.into();
    }

    let mut pieces = text.split("://");
    let mut masked = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        masked.push_str("://");
        match split_password(piece, mask) {
            Some((user, rest)) => masked.extend([user, ":", mask, rest]),
            None => masked.push_str(piece),
        }
    }
    masked.into()
}

/// Splits the text after a URL's `://` around its password. Returns the user, and the text that starts at the `@` after
/// the password, or `None` if there is no password.
///
/// The password can contain any character, because messages also quote URLs that failed to parse.
fn split_password<'t>(after_scheme: &'t str, mask: &str) -> Option<(&'t str, &'t str)> {
    // The URL ends at whitespace or a quote. Parts of it may be masked already, and a space inside `mask` must not
    // count as that end.
    let unbroken = after_scheme.replace(mask, &"*".repeat(mask.len()));
    let end = unbroken.find(|character: char| character.is_whitespace() || character == '"');
    let url = &after_scheme[..end.unwrap_or(after_scheme.len())];

    let (user, rest) = url.split_once(':')?;
    if user.contains(['/', '?', '[']) {
        return None;
    }

    // The colon can also start a port, as in `registry:5000/image@sha256:…`.
    let after_digits = rest.trim_start_matches(|character: char| character.is_ascii_digit());
    let is_port = after_digits.len() < rest.len() && after_digits.starts_with(['/', '?', ',']);
    let password_length = rest.rfind('@')?;
    if is_port || password_length == 0 {
        return None;
    }

    Some((user, &after_scheme[user.len() + 1 + password_length..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_is_found_with_any_mixture_of_escapes() {
        let redact = |text: &str| text.replace("a#b$c\"&/é", "***");
        for (text, expected) in [
            ("at a%23b$c\"&/é.", "at ***."),
            ("a%23b%24c%22%26%2f%C3%A9", "***"),
            (r#"a#b$c\"\u0026\/é"#, "***"),
            ("%20\n%0A a%23b$c\\\"&/é", "%20\n%0A ***"),
            ("100% of a%23b", "100% of a%23b"),
        ] {
            assert_eq!(redact_escaped(text, redact), expected);
        }
    }

    #[test]
    fn a_secret_inside_an_escaped_one_does_not_hide_it() {
        let redact = |text: &str| text.replace("app#Prod$1", "***").replace("app", "***");
        assert_eq!(redact_escaped("app:app%23Prod$1@db", redact), "***:***@db");
        assert_eq!(redact_escaped("app%20one", redact), "***%20one");
        assert_eq!(
            mask_url_passwords("a://(a mask):pw@db", "(a mask)"),
            "a://(a mask):(a mask)@db"
        );
    }

    #[test]
    fn only_the_password_of_a_url_is_masked() {
        for (text, expected) in [
            (
                "dial postgres://app:p#w$@db:5432/a failed",
                "dial postgres://app:*@db:5432/a failed",
            ),
            (
                r#"parse "redis://:a/b@c@db": bad"#,
                r#"parse "redis://:*@db": bad"#,
            ),
            ("a://u@x:1234@h,b://v:pw@i", "a://u@x:*@h,b://v:*@i"),
            (
                "oci://registry:5000/image@sha256:1",
                "oci://registry:5000/image@sha256:1",
            ),
            (
                "https://host/a:b@c ssh://git@host:22 to me@x",
                "https://host/a:b@c ssh://git@host:22 to me@x",
            ),
        ] {
            assert_eq!(mask_url_passwords(text, "*"), expected);
        }
    }
}
