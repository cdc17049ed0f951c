//! The canaries: credentials in a story's Secret that must appear nowhere else. Pure.

use serde_json::{Value, json};

/// Every canary contains this text. JSON, YAML and URL escaping leave it as it is, so one search finds all of those forms.
pub(super) const MARKER: &str = "Canary7Qx2Lm9Vt4";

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
