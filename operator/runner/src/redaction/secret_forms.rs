//! Finds the credentials inside a structured secret, and the escaped forms in which a provider may quote them.
//!
//! A redactor finds only exact copies, but a provider may quote just a part of a secret, or encode it. `secret_forms`
//! returns the further texts to search for. For `postgres://app:hunter22@db`, they include the password `hunter22`, and
//! the base64 forms of both the password and the URL.
//!
//! Credentials are recognized by their names and by the syntax of URLs. The same names decide whether an environment
//! variable counts as secret.

use std::sync::LazyLock;

use ashlar_eval::source_text;
use ashlar_port::is_credential_variable;
use ashlar_value::Value;
use base64::{
    Engine,
    prelude::{BASE64_STANDARD_NO_PAD, BASE64_URL_SAFE_NO_PAD},
};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use regex::Regex;
use serde_json::Value as Json;

/// Matches the end of a credential's name.
const NAME: &str = "(?:pass(?:words?|wd|phrase)?|pwd|secret(?:[_-]?id)?|tokens?|key(?:-data)?|credentials?|auth|sig(?:nature)?\
                    |dsn|salt|webhook(?:[_-]?url)?)";
/// Parts of a variable's name that only suggest a credential. They also match settings such as `CONNECTION_TIMEOUT`.
const VARIABLE_HINTS: &str = "secret|token|pass|key|credential|auth|private|connection";
/// Suffixes of names that denote ordinary settings.
const SETTINGS: [&str; 19] = [
    "account",
    "addr",
    "address",
    "arn",
    "database",
    "email",
    "endpoint",
    "host",
    "id",
    "location",
    "name",
    "namespace",
    "owner",
    "port",
    "project",
    "region",
    "url",
    "user",
    "zone",
];

/// The longest secret whose JSON-escaped, percent-encoded and embedded base64 forms are generated. A longer secret,
/// such as a private key, gets only its plain base64 and HCL forms. The redactor also searches for each of its lines,
/// and so finds them in text whose line breaks are escaped.
const MAX_ESCAPED_BYTES: usize = 256;
/// The longest secret whose plain base64 and HCL forms are generated.
const MAX_BASE64_BYTES: usize = 16 << 10;
/// The shortest secret of which any encoded form is generated.
const MIN_ENCODED_BYTES: usize = 4;
/// The shortest secret that is recognized inside a longer base64 text. In the encoding of a shorter secret, too few
/// characters are independent of the surrounding text.
const MIN_EMBEDDED_BYTES: usize = 8;
/// The shortest value that counts as a credential if its name is ambiguous, such as `key`.
const MIN_AMBIGUOUS_BYTES: usize = 16;
/// The characters that percent-encoding escapes: all but the unreserved ones.
const UNRESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~');

static CREDENTIAL_NAME: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(&format!("(?i-u:{NAME})$")).ok());
static HINTED_NAME: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(&format!("{VARIABLE_HINTS}|{NAME}$")).ok());

/// The line that starts a YAML block scalar. The groups are the text before the key, and the credential's name.
static BLOCK_HEADER: LazyLock<Option<Regex>> = LazyLock::new(|| {
    let key = format!(r#"["']?(?:[^\s:#]*[./-])?((?i-u:[a-z0-9_]*{NAME}))["']?"#);
    Regex::new(&format!(
        r"^( *(?:- +)*){key} *:[ \t]+[|>][1-9+-]*[ \t]*(?:#.*)?$"
    ))
    .ok()
});

/// The patterns that find credentials in a text. Each capture group other than `name` is a credential.
static PATTERNS: LazyLock<Vec<Regex>> = LazyLock::new(|| {
    let name = format!("(?P<name>(?i-u:[a-z0-9_]*{NAME}))");
    let patterns = [
        // An assignment in JSON, YAML, HCL or INI text, in a connection string or in a URL's query.
        format!(r#"{name}["']?[ \t]*[=:][ \t]*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s;&,"'{{}}]+))"#),
        // An unquoted value that extends to the end of its line.
        format!(r"{name}(?:: +| *= *)([^\r\n]*[^\s])"),
        // The password in a URL, up to the last `@`.
        r#"://[^\s/:"]*:([^\s"]+)@"#.to_owned(),
        // The same up to the first `@`, in case a later `@` belongs to the query or to a further URL.
        r#"://[^\s/:"]*:([^\s"@]+)@"#.to_owned(),
        // A token in place of a URL's user name.
        r#"://([^\s/:@"]{12,})@"#.to_owned(),
        // A MySQL data source name.
        r#":([^\s"]+)@(?:tcp|unix)\("#.to_owned(),
    ];
    patterns
        .iter()
        .filter_map(|pattern| Regex::new(pattern).ok())
        .collect()
});

/// The texts that reveal `secret` or one of its credential fields, other than the secret itself.
///
/// Other fields, such as a region or a user name, are not included. They would mask unrelated values.
pub fn secret_forms(secret: &str) -> Vec<String> {
    let mut forms = credential_fields(secret);
    let fields = json_fields(secret).into_iter();
    forms.extend(fields.filter(|field| looks_generated(field)));

    let plain = forms.iter().map(String::as_str).chain([secret, secret.trim()]);
    let encoded: Vec<String> = plain.flat_map(encodings).collect();
    forms.extend(encoded);

    forms.retain(|form| form != secret);
    forms.sort();
    forms.dedup();
    forms
}

/// The passwords, tokens and keys in a document, URL or connection string.
pub fn credential_fields(text: &str) -> Vec<String> {
    let mut fields = Vec::new();
    collect_credentials(text, &mut fields);
    visit_json(text, &mut |path, value| {
        // A string can be a document or URL itself.
        collect_credentials(value, &mut fields);
        if is_field(path) && is_below_credential(path, value) {
            fields.push(value.to_owned());
        }
    });
    fields.retain(|field| !["true", "false", "null"].contains(&&**field));
    fields
}

/// The strings and numbers of a JSON document, except its settings.
pub fn json_fields(text: &str) -> Vec<String> {
    let mut fields = Vec::new();
    visit_json(text, &mut |path, value| {
        if is_field(path) {
            fields.push(value.to_owned());
        }
    });
    fields
}

/// Whether an environment variable may hold a credential, so that its value is masked. The name can be in any case.
///
/// This also matches some ordinary settings. Use it only to mask a value, never to reject one.
pub fn is_secret_name(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    // Remove `compat` first, because it would match `pat`, the abbreviation of a personal access token. A compatibility
    // variable has a value such as `true`, and masking that value would hide the word everywhere.
    is_credential_variable(&name.replace("compat", "-"))
        || HINTED_NAME.as_ref().is_none_or(|pattern| pattern.is_match(&name))
}

/// Whether `name` denotes a setting that is often stored with credentials, such as a region or a user.
pub fn is_setting(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    SETTINGS.iter().any(|end| name.ends_with(end)) && !name.contains("secret") && !name.contains("webhook")
}

/// The base64, escaped and percent-encoded forms of a text.
fn encodings(text: &str) -> Vec<String> {
    let mut forms = Vec::new();
    if (MIN_ENCODED_BYTES..=MAX_BASE64_BYTES).contains(&text.len()) {
        forms.push(BASE64_STANDARD_NO_PAD.encode(text));
        forms.push(BASE64_URL_SAFE_NO_PAD.encode(text));
        // Unlike JSON, HCL escapes `${`, `%{` and every unprintable character.
        let literal = source_text(&Value::string(text));
        forms.push(literal[1..literal.len() - 1].to_owned());
    }

    if (MIN_ENCODED_BYTES..=MAX_ESCAPED_BYTES).contains(&text.len()) {
        forms.extend(escapes(text));
    }

    if (MIN_EMBEDDED_BYTES..=MAX_ESCAPED_BYTES).contains(&text.len()) {
        // Base64 encodes groups of three bytes. Inside a longer text, such as `user:password`, the groups can start at any
        // of three offsets in the secret, so encode the complete groups for each offset.
        let groups = |offset| text.as_bytes()[offset..].as_chunks::<3>().0.as_flattened();
        forms.extend((0..3).map(|offset| BASE64_STANDARD_NO_PAD.encode(groups(offset))));
    }
    forms
}

/// The forms of a text in JSON, in Go's JSON, in a query string and in a URL.
fn escapes(text: &str) -> [String; 4] {
    let percent = utf8_percent_encode(text, UNRESERVED).to_string();
    let quoted = Json::from(text).to_string();
    let escaped = &quoted[1..quoted.len() - 1];
    [
        escaped.to_owned(),
        // Go and `jsonencode` also escape the characters of HTML.
        escaped
            .replace('&', r"\u0026")
            .replace('<', r"\u003c")
            .replace('>', r"\u003e"),
        // A query string has `+` for a space.
        percent.replace("%20", "+"),
        percent,
    ]
}

/// Adds the credentials that [`PATTERNS`] and YAML block scalars reveal in a text.
fn collect_credentials(text: &str, fields: &mut Vec<String>) {
    if !text.contains([':', '=']) {
        return;
    }

    collect_block_scalars(text, fields);

    for captures in PATTERNS.iter().flat_map(|pattern| pattern.captures_iter(text)) {
        let name = captures.name("name");
        // An ARN such as `arn:…:secret:NAME` only refers to a secret.
        let is_in_arn = name
            .is_some_and(|name| text[..name.start()].ends_with(':') && text[name.end()..].starts_with(':'));
        if is_in_arn {
            continue;
        }

        let groups = captures.iter().skip(1).flatten();
        let values = groups
            .filter(|group| Some(*group) != name)
            .map(|group| group.as_str());
        let name = name.map_or("", |name| name.as_str()).to_ascii_lowercase();
        for value in values.filter(|value| is_credential(&name, value)) {
            // The text may have the credential in percent-encoded or JSON-escaped form.
            fields.push(value.to_owned());
            fields.push(percent_decode_str(value).decode_utf8_lossy().into_owned());
            fields.extend(serde_json::from_str::<String>(&format!("\"{value}\"")));
        }
    }
}

/// Adds each credential that is a YAML block scalar, in its literal and folded forms.
///
/// Its lines are not added individually, because a line such as a PEM header also occurs in unrelated values.
fn collect_block_scalars(text: &str, fields: &mut Vec<String>) {
    let indent = |line: &str| line.bytes().take_while(|byte| *byte == b' ').count();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let Some(header) = BLOCK_HEADER.as_ref().and_then(|pattern| pattern.captures(line)) else {
            continue;
        };

        // The body is every following line that is blank, or indented further than the key.
        let key_column = header[1].len();
        let mut body: Vec<&str> = Vec::new();
        while let Some(line) = lines.next_if(|line| line.trim().is_empty() || indent(line) > key_column) {
            body.push(line);
        }

        let Some(first) = body.iter().find(|line| !line.trim().is_empty()) else {
            continue;
        };
        let margin = indent(first);
        // A comment with less indentation ends the scalar.
        let body = body
            .iter()
            .take_while(|line| line.trim().is_empty() || indent(line) >= margin);
        let content: Vec<&str> = body.map(|line| line.get(margin..).unwrap_or_default()).collect();
        if names_public_key(line) {
            continue;
        }

        let name = header[2].to_ascii_lowercase();
        let forms = ["\n", " "].map(|separator| content.join(separator).trim().to_owned());
        fields.extend(
            forms
                .into_iter()
                .filter(|form| !form.is_empty() && is_credential(&name, form)),
        );
    }
}

/// Whether the key on a line of YAML ends like `publicKey` or `pub_key`, in any spelling.
fn names_public_key(line: &str) -> bool {
    let key = line.split(':').next().unwrap_or_default();
    let key = key.to_ascii_lowercase().replace(['_', '-', '"', '\'', ' '], "");
    key.ends_with("publickey") || key.ends_with("pubkey")
}

/// Whether `value` is a credential, given that its lowercase `name` ends like the name of one.
///
/// The name alone is not enough. In Kubernetes manifests and Helm values, names such as `key`, `topologyKey` and
/// `existingSecret` denote labels and references instead of credentials.
fn is_credential(name: &str, value: &str) -> bool {
    match name {
        "key" | "auth" => value.len() >= MIN_AMBIGUOUS_BYTES,
        "topologykey" => false,
        _ => !name.starts_with("existing"),
    }
}

/// Whether the member at `path` of a JSON document is anything but a setting.
fn is_field(path: &[String]) -> bool {
    !path.last().is_some_and(|name| is_setting(name))
}

/// Whether the member at `path` has a credential's name, or is a long value inside a member that has one.
fn is_below_credential(path: &[String], value: &str) -> bool {
    let matches = |name: &str| {
        CREDENTIAL_NAME
            .as_ref()
            .is_some_and(|pattern| pattern.is_match(name))
    };
    let is_named = |name: &String| matches(name) && is_credential(&name.to_ascii_lowercase(), value);
    // Below a credential's name, only long values count. Such an object also has short words, such as its type.
    path.last().is_some_and(is_named) || (value.len() >= MIN_AMBIGUOUS_BYTES && path.iter().any(is_named))
}

/// Whether `text` looks like a random token: it is long, and is either hexadecimal, or base64 with digits and both cases.
///
/// Names, addresses and UUIDs do not qualify. They do not mix digits with both cases, and have separators that a
/// hexadecimal key lacks.
pub(super) fn looks_generated(text: &str) -> bool {
    let classes = [u8::is_ascii_digit, u8::is_ascii_lowercase, u8::is_ascii_uppercase];
    let has_all_classes = classes.iter().all(|class| text.as_bytes().iter().any(class));
    let is_base64 = || {
        text.bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"_-+/=".contains(&byte))
    };
    let is_hexadecimal = || text.bytes().all(|byte| byte.is_ascii_hexdigit());

    text.len() >= MIN_AMBIGUOUS_BYTES && ((has_all_classes && is_base64()) || is_hexadecimal())
}

/// Calls `visit` with each string and number of a JSON object or array, and the names of the members that contain it.
fn visit_json(text: &str, visit: &mut dyn FnMut(&[String], &str)) {
    fn walk(json: Json, path: &mut Vec<String>, visit: &mut dyn FnMut(&[String], &str)) {
        match json {
            Json::String(text) => visit(path, &text),
            Json::Number(number) => visit(path, &number.to_string()),
            Json::Array(items) => items.into_iter().for_each(|item| walk(item, path, visit)),
            Json::Object(members) => {
                for (name, member) in members {
                    path.push(name);
                    walk(member, path, visit);
                    path.pop();
                }
            }
            Json::Null | Json::Bool(_) => {}
        }
    }

    if let Ok(document @ (Json::Object(_) | Json::Array(_))) = serde_json::from_str(text) {
        walk(document, &mut Vec::new(), visit);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credential_fields_are_found_and_other_fields_are_not() {
        for (secret, credential) in [
            (r#"{"region":"north","password":"hunter22"}"#, "hunter22"),
            (r#"{"region":"north","clientSecret":"a\"b\\c"}"#, r#"a"b\c"#),
            (
                r#"{"region":"north","db":"{\"token\":\"hunter22\"}"}"#,
                "hunter22",
            ),
            ("region: north\npassword: two words\n", "two words"),
            (
                "auth_region = north\naws_secret_access_key = hunter22\n",
                "hunter22",
            ),
            ("postgres://north:p%40ss@db/shop", "p@ss"),
            ("https://host/?region=north&sig=abcd&x=1", "abcd"),
            ("smtp://north@example.com:hunter22@mail", "hunter22"),
            ("north:hunter22@tcp(db:3306)/shop", "hunter22"),
            ("https://0123456789abcdef@example.com/north", "0123456789abcdef"),
            ("mongodb://north:hunter22@db/?appName=@north@", "hunter22"),
            ("DB_PASSWORD=ab&cdefgh\n", "ab&cdefgh"),
            ("existingSecret: north\n- key: north\ntoken: abcd", "abcd"),
            (r#"{"region":"north","tokens":["abcd","efgh"]}"#, "efgh"),
            (
                r#"{"credentials":{"user":"north","a":"a long plain phrase"}}"#,
                "a long plain phrase",
            ),
            (
                r#"{"stage":"north","billing":"live_0aB1cD2eF3gH"}"#,
                "live_0aB1cD2eF3gH",
            ),
            (
                "region: north\nslack_webhook_url: https://hooks/a\n",
                "https://hooks/a",
            ),
            ("id=arn:aws:secretsmanager:r:1:secret:north;token=abcd", "abcd"),
            ("Server=north;Pwd=hunter22;", "hunter22"),
            ("host=north password='a b c'", "a b c"),
        ] {
            let forms = secret_forms(secret);
            assert!(forms.iter().any(|form| form == credential), "{secret}: {forms:?}");
            assert!(forms.iter().all(|form| form != "north"), "{secret}: {forms:?}");
        }
    }

    #[test]
    fn a_block_scalar_is_found_without_its_sibling_keys() {
        for (secret, credential) in [
            ("password: |\n  hunter22\nregion: north\n", "hunter22"),
            (
                "db:\r\n  password: >- # old\r\n    two\r\n    words\r\n  region: north",
                "two words",
            ),
            (
                "- \"db-password\": |2\n\n    ab\n     cd\n  region: north",
                "ab\n cd",
            ),
            ("password: |\n    hunter22\n  # north\n", "hunter22"),
            ("publicKey: |\n  north\ntoken: |\n  abcd", "abcd"),
            ("password: |\nregion: north\ntoken: |\n  abcd", "abcd"),
            (
                "existingSecret: |\n  north\nvalues: |\n  token: |\n    abcd",
                "abcd",
            ),
        ] {
            let fields = credential_fields(secret);
            assert!(fields.iter().any(|field| field == credential), "{fields:?}");
            assert!(fields.iter().all(|field| !field.contains("north")), "{fields:?}");
        }
    }

    #[test]
    fn names_of_credentials_are_recognized() {
        let secret = "SLACK_WEBHOOK_URL SENTRY_DSN GITHUB_PAT MYSQL_PWD ARM_CLIENT_CERTIFICATE AWS_ACCESS_KEY_ID \
                      pg_connection_string HASH_SALT clientSecret GOOGLE_KEYFILE_JSON";
        for name in secret.split(' ') {
            assert!(is_secret_name(name), "{name}");
        }
        for name in "AWS_REGION PATH TF_LOG S3_COMPAT SIGNATURE_VERSION SALT_MASTER WEBHOOK_PORT".split(' ') {
            assert!(!is_secret_name(name), "{name}");
        }
    }

    #[test]
    fn a_hint_anywhere_in_a_name_masks_its_value() {
        for hint in "SECRET TOKEN PASS KEY CREDENTIAL AUTH PRIVATE CONNECTION".split(' ') {
            for name in [
                hint.to_owned(),
                format!("A{hint}B"),
                format!("a_{hint}_b").to_lowercase(),
            ] {
                assert!(is_secret_name(&name), "{name}");
            }
        }
        assert!(is_secret_name("COMPATOKEN_A"));
        assert!(is_secret_name("CONNECTION_TIMEOUT") && !is_credential_variable("CONNECTION_TIMEOUT"));
    }

    #[test]
    fn a_setting_that_looks_generated_is_no_credential_field() {
        assert_eq!(credential_fields(r#"{"size":"Standard_D16s_v5"}"#), [""; 0]);
    }

    #[test]
    fn a_password_is_found_in_an_hcl_literal() {
        let long = format!("{}${{x}}", "a".repeat(MAX_ESCAPED_BYTES));
        for password in ["pa${ss}word", "pa%{ss}word", "pass\u{200b}word", &long] {
            let url = format!("postgres://app:{password}@db/app");
            let (literal, forms) = (source_text(&Value::string(&url)), secret_forms(&url));
            let is_password = |form: &String| literal.contains(&format!(":{form}@"));
            assert!(forms.iter().any(is_password), "{literal}");
        }
    }

    #[test]
    fn a_plain_secret_has_only_encoded_forms() {
        assert_eq!(secret_forms("hunter2"), ["aHVudGVyMg"]);
        assert!(secret_forms("p@ss\n").contains(&"p%40ss".to_owned()));
        assert!(secret_forms("two words!").contains(&"two+words%21".to_owned()));
        assert!(secret_forms("???>>>").contains(&"Pz8_Pj4-".to_owned()));
        for user in ["a", "ab", "abc"] {
            let header = BASE64_STANDARD_NO_PAD.encode(format!("{user}:hunter22!"));
            assert!(secret_forms("hunter22").iter().any(|form| header.contains(form)));
        }
        assert_eq!(
            secret_forms(r"a\b&"),
            ["YVxiJg", "a%5Cb%26", r"a\\b&", r"a\\b\u0026"]
        );
    }
}
