//! Recognizes the environment variables that hold credentials.

use std::sync::LazyLock;

use regex::Regex;

/// Matches the name of an environment variable that holds a credential, mostly by the end of one of its words.
const CREDENTIAL_VARIABLE: &str = "(?i-u:(?:auth|certificate|credentials|key(?:file)?|pass(?:phrase|wd|word)?|pat|pwd|secret|token)(?:_|$)\
     |(?:sentry_dsn|slack_webhook(?:_url)?)$)";

static CREDENTIAL_VARIABLE_NAME: LazyLock<Option<Regex>> =
    LazyLock::new(|| Regex::new(CREDENTIAL_VARIABLE).ok());

/// Whether the name of an environment variable says that it holds a credential. The name can be in any case.
pub fn is_credential_variable(name: &str) -> bool {
    CREDENTIAL_VARIABLE_NAME
        .as_ref()
        .is_none_or(|pattern| pattern.is_match(name))
}
