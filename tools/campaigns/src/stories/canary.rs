//! The canaries: credentials in a story's Secret that must appear nowhere else. Pure.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use super::audience::Publication;
use super::verdict::Verdict;

/// Every canary contains this text. JSON, YAML and URL escaping leave it as it is, so one search finds all of those forms.
pub(super) const MARKER: &str = "Canary7Qx2Lm9Vt4";
/// The number of bytes that a report shows before and after the start of a match.
const CONTEXT: usize = 80;

/// Each format escapes some of the first characters, so the password differs from its text in the Secret.
fn password(format: &str) -> String {
    format!("p@\"'/{MARKER}{format}")
}

fn percent_encoded(text: &str) -> String {
    let encode = |byte: u8| match byte.is_ascii_alphanumeric() {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(encode).collect()
}

/// The keys of the Secret. A rotation changes only the token, so a run in progress also has the current passwords.
pub(super) fn secret_data(rotations: usize) -> Value {
    json!({
        "token": format!("{MARKER}token{rotations}"),
        "json": json!({"user": "app", "password": password("json")}).to_string(),
        "yaml": format!("user: app\npassword: '{}'\n", password("yaml").replace('\'', "''")),
        "url": format!("postgres://app:{}@database.test/shop", percent_encoded(&password("url"))),
    })
}

/// The detail of a provider error that quotes the passwords, without the documents that contain them.
pub(super) fn error_detail() -> String {
    let [json, yaml, url] = ["json", "yaml", "url"].map(password);
    format!(
        "The server rejected the passwords {json} and {yaml} and {url} (sent as {}).",
        percent_encoded(&url)
    )
}

/// Adds a violation for each publication that contains a canary.
pub(super) fn search(published: &[Publication], step: usize, verdict: &mut Verdict) {
    for detail in find(published) {
        verdict.require(false, step, "a secret was published", detail);
    }
}

/// Describes the first canary in each publication that has one.
pub(super) fn find(published: &[Publication]) -> Vec<String> {
    let patterns = patterns();
    let describe = |publication: &Publication| {
        let text = publication.text.as_str();
        // `contains` is faster than `find`.
        let found = patterns.iter().find(|pattern| text.contains(pattern.as_str()))?;
        let position = text.find(found.as_str())?;
        Some(format!(
            "In the {}: {}",
            publication.place,
            excerpt(text, position)
        ))
    };
    published.iter().filter_map(describe).collect()
}

/// The marker, and its base64 form for each of the three positions that it can have in an encoded document.
fn patterns() -> Vec<String> {
    let encode = |skipped: usize| {
        let bytes = &MARKER.as_bytes()[skipped..];
        STANDARD.encode(&bytes[..bytes.len() / 3 * 3])
    };
    vec![MARKER.to_owned(), encode(0), encode(1), encode(2)]
}

/// The text around `position`, as one line.
fn excerpt(text: &str, position: usize) -> String {
    let range = position.saturating_sub(CONTEXT)..text.len().min(position + CONTEXT);
    String::from_utf8_lossy(&text.as_bytes()[range]).replace(char::is_control, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_document_escapes_the_password_that_errors_quote() {
        let data = secret_data(0);
        for (format, escaped) in [
            ("json", r#"p@\"'/"#),
            ("yaml", r#"p@"''/"#),
            ("url", "p%40%22%27%2F"),
        ] {
            let document = data[format].as_str().unwrap();
            assert!(
                document.contains(&format!("{escaped}{MARKER}{format}")),
                "{document}"
            );
            assert!(error_detail().contains(&password(format)));
        }
    }
}
