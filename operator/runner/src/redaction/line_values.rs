//! Finds the generated values in a secret that has one setting per line, such as YAML, INI or `.env` text.
//!
//! A provider can quote such a document in another syntax, so that none of its lines matches. For example, the kubectl
//! provider quotes a YAML manifest as a JSON patch. The keys of a Kubernetes Secret need not be named like credentials.

use super::secret_forms::{is_setting, looks_generated};

/// Suffixes of names whose values look generated, but only identify a version. Manifests and Helm values have many.
const VERSIONS: [&str; 10] = [
    "checksum", "commit", "digest", "hash", "ref", "revision", "sha", "sha256", "tag", "version",
];
const QUOTES: [char; 2] = ['"', '\''];

/// The value in a line such as `NAME: VALUE` or `NAME=VALUE`, if it looks like a random token.
pub(super) fn generated_value(line: &str) -> Option<&str> {
    let (name, rest) = line.split_once([':', '='])?;
    let uncommented = rest.split_once(" #").map_or(rest, |(value, _)| value);
    let value = uncommented.trim().trim_matches(QUOTES);

    let is_generated = looks_generated(value) && !is_public(name.trim().trim_matches(QUOTES));
    is_generated.then_some(value)
}

fn is_public(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    // Helm charts conventionally have annotations such as `checksum/config`.
    let mut parts = name.split('/');
    is_setting(&name) || parts.any(|part| VERSIONS.iter().any(|end| part.ends_with(end)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_generated_value_without_a_public_name_is_found() {
        let token = "0aB1cD2eF3gH4iJ5kL==";
        for (line, is_found) in [
            ("  billing: TOKEN", true),
            (r#"- "value": "TOKEN""#, true),
            ("tls.crt: 'TOKEN' # old\r", true),
            ("export BILLING=TOKEN", true),
            ("billing = TOKEN", true),
            ("billing: north", false),
            ("billing: see TOKEN", false),
            (r#""client_id": TOKEN"#, false),
            ("imageTag: TOKEN", false),
            ("checksum/config: TOKEN", false),
            ("TOKEN", false),
        ] {
            let line = line.replace("TOKEN", token);
            assert_eq!(generated_value(&line), is_found.then_some(token), "{line}");
        }
    }
}
