//! Finds the parts of a secret file that must be redacted from messages.

use ashlar_controller_model::reporting::message::Redactor;

/// A word of this length in a secret file is redacted by itself, like the key in `secret_access_key = KEY`.
const MIN_SECRET_WORD_BYTES: usize = 20;
/// A line of this length in a secret file is redacted by itself.
const MIN_SECRET_LINE_BYTES: usize = 12;
/// A setting whose name contains one of these is redacted at any length.
const CREDENTIAL_WORDS: [&str; 4] = ["pass", "secret", "token", "key"];

/// Adds the parts of a secret file that a provider may quote.
pub(super) fn add_secret_file(redactor: &mut Redactor, text: &str) {
    redactor.add_with_parts(text);

    let lines = text
        .lines()
        .filter(|line| line.trim().len() >= MIN_SECRET_LINE_BYTES);
    let words = text
        .split(|character: char| character.is_whitespace() || "\"'=,".contains(character))
        .filter(|word| word.len() >= MIN_SECRET_WORD_BYTES);
    let settings = text.lines().filter_map(credential_setting);
    for part in lines.chain(words).chain(settings) {
        redactor.add(part);
    }
}

/// The value in a line such as `password = VALUE` or `"token": "VALUE",`.
fn credential_setting(line: &str) -> Option<&str> {
    let (name, value) = line.split_once(['=', ':'])?;
    let name = name.to_ascii_lowercase();
    let is_credential = CREDENTIAL_WORDS.iter().any(|word| name.contains(word));
    is_credential.then(|| value.trim_matches([' ', '\t', '"', '\'', ',']))
}
