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

/// The values in the lines of `text` that look like random tokens.
///
/// Copies of these values are masked in diffs too. So a name such as `Standard_D16s_v5` must not count, unless `text` is
/// the manifest of a Secret.
pub(super) fn generated_values(text: &str) -> impl Iterator<Item = &str> {
    let is_secret_manifest = text.lines().any(|line| setting(line) == Some(("kind", "Secret")));
    let settings = text.lines().filter_map(setting);
    settings
        .filter(move |(name, value)| {
            looks_generated(value) && !is_public(name) && (is_secret_manifest || !consists_of_words(value))
        })
        .map(|(_, value)| value)
}

/// The name and the value in a line such as `NAME: VALUE` or `NAME=VALUE`.
fn setting(line: &str) -> Option<(&str, &str)> {
    let (name, rest) = line.split_once([':', '='])?;
    let uncommented = rest.split_once(" #").map_or(rest, |(value, _)| value);
    Some((
        name.trim().trim_matches(QUOTES),
        uncommented.trim().trim_matches(QUOTES),
    ))
}

/// A random token changes between digits, lower case and upper case at about 60% of its characters. Words rarely do.
fn consists_of_words(value: &str) -> bool {
    let characters = value.bytes().filter(u8::is_ascii_alphanumeric);
    let classes: Vec<_> = characters
        .map(|byte| (byte.is_ascii_digit(), byte.is_ascii_lowercase()))
        .collect();
    let changes = classes.windows(2).filter(|pair| pair[0] != pair[1]).count();

    changes * 100 < classes.len() * 42 && !value.bytes().all(|byte| byte.is_ascii_hexdigit())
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
            assert_eq!(
                generated_values(&line).next(),
                is_found.then_some(token),
                "{line}"
            );
        }
    }

    #[test]
    fn a_name_with_digits_counts_only_in_the_manifest_of_a_secret() {
        for name in [
            "Standard_D16s_v5",
            "Standard_NC24ads_A100_v4",
            "KarpenterNodeRole-eks1",
            "ELBSecurityPolicy-TLS13-1-2-2021-06",
        ] {
            let count =
                |kind: &str| generated_values(&format!("kind: {kind}\ndata:\n  choice: {name}")).count();
            assert_eq!([count("ConfigMap"), count("Secret")], [0, 1], "{name}");
        }
    }
}
