//! Removes a run's secrets from provider logs and diagnostics.
//!
//! The secrets are the sensitive and ephemeral parts of the variables and the state, and the values of the run's
//! environment variables. More are added during the run, as arguments are evaluated and providers respond.
//!
//! A `SecretListener` adds them. It takes a configuration and a result, and adds the texts of the result that are not
//! in the configuration. With a null configuration, it adds the whole result.
//!
//! - `secret_forms`: the credentials inside a structured secret, and the encoded forms of a secret
//! - `line_values`: the generated values in a secret that has one setting per line, such as YAML
//! - `public_keys`, `private_keys`: the lines that a private key shares with its public key, which are not secret

mod line_values;
mod private_keys;
mod public_keys;
mod secret_forms;

use std::{
    collections::{BTreeMap, HashSet},
    ffi::OsString,
    ops::Range,
    sync::{Arc, Weak},
};

use aho_corasick::AhoCorasick;
use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_destination::{decoded_forms, mask_url_passwords, of_arguments, redact_escaped};
use ashlar_funcs::Budget;
use ashlar_plan::{FinishedWalk, Hooks, RefreshReport, RefreshScope};
use ashlar_provider::{Redactor, SecretListener};
use ashlar_state::{State, sensitive_texts};
use ashlar_value::{Data, Type, Value};
use parking_lot::Mutex;

pub use self::{
    public_keys::{are_in_public_keys, public_key_lines},
    secret_forms::{credential_fields, is_secret_name, is_setting, json_fields, secret_forms},
};
use crate::extensions::Extensions;

const REDACTED: &str = "(sensitive value)";
/// Shorter secrets are not redacted, because they would match too much unrelated text.
const MIN_SECRET_BYTES: usize = 4;

/// A redactor, and the listener that adds secrets to it during the run.
#[derive(Clone)]
pub(crate) struct Redaction {
    pub(crate) redact: Redactor,
    pub(crate) secrets: SecretListener,
}

impl Redaction {
    /// Redacts nothing.
    pub(crate) fn none() -> Self {
        Self {
            redact: Arc::new(str::to_owned),
            secrets: Arc::new(|_, _| {}),
        }
    }
}

/// Extends a redactor to the password of any URL, for the output of programs.
pub(crate) fn for_output(redact: Redactor) -> Redactor {
    Arc::new(move |text| mask_url_passwords(&redact(text), REDACTED).into_owned())
}

/// Adds the sensitive arguments of each block to a run's secrets, before a provider or provisioner can quote them.
pub(crate) struct RedactingHooks<'a> {
    pub(crate) inner: &'a dyn Hooks,
    pub(crate) secrets: SecretListener,
}

impl Hooks for RedactingHooks<'_> {
    fn preserved_attributes(&self, address: &ResourceInstance) -> Vec<String> {
        self.inner.preserved_attributes(address)
    }

    fn only_reads(&self) -> bool {
        self.inner.only_reads()
    }

    fn refresh_scope(&self) -> RefreshScope {
        self.inner.refresh_scope()
    }

    fn refresh_finished(&self, report: RefreshReport) {
        self.inner.refresh_finished(report);
    }

    fn ignores_prevent_destroy(&self) -> bool {
        self.inner.ignores_prevent_destroy()
    }

    fn destroy_ignores_imports(&self) -> bool {
        self.inner.destroy_ignores_imports()
    }

    fn remembers_failures(&self) -> bool {
        self.inner.remembers_failures()
    }

    fn ephemeral_opened(&self, address: &ResourceInstance, result: &Value) {
        self.inner.ephemeral_opened(address, result);
    }

    fn ephemeral_used(&self, address: &ResourceInstance, arguments: &Value) {
        self.inner.ephemeral_used(address, arguments);
    }

    fn provider_evaluated(&self, config: &ProviderConfig, arguments: &Value) {
        self.inner.provider_evaluated(config, arguments);

        // Many providers do not declare their credentials sensitive.
        for argument in of_arguments(arguments) {
            for text in argument.distinctive_credentials() {
                (self.secrets)(&Value::null(Type::Dynamic), &Value::string(text));
            }
        }
    }

    fn read_evaluated(&self, address: &ResourceInstance, arguments: &Value) {
        self.inner.read_evaluated(address, arguments);
    }

    fn change_planned(&self, address: &ResourceInstance, arguments: &Value) {
        self.inner.change_planned(address, arguments);
    }

    fn walk_finished(&self, walk: &FinishedWalk<'_, '_>) {
        self.inner.walk_finished(walk);
    }

    fn arguments_evaluated(&self, arguments: &Value) {
        self.inner.arguments_evaluated(arguments);
        arguments.walk(&mut |_, value| {
            if value.marks().may_be_secret() {
                (self.secrets)(&Value::null(Type::Dynamic), value);
            }
            // Descend only where a part is secret but the whole is not.
            !value.marks().may_be_secret() && value.marks_deep().may_be_secret()
        });
    }
}

/// The strings to redact.
///
/// Secrets are added throughout the run, between searches. An Aho-Corasick automaton cannot be extended, and rebuilding a
/// single one after each addition would take quadratic time. The strings are therefore split into several sets, each with
/// its own automaton. Each set is at least twice as large as the next, and an addition rebuilds only the smallest sets.
#[derive(Default)]
struct Secrets {
    /// Every string that is pending or in a set.
    seen: HashSet<String>,
    /// The secrets as they were passed to `add`. Unlike `seen`, this omits the lines and encoded forms derived from
    /// them.
    expanded: HashSet<String>,
    /// The lines of secrets that can also occur in a public key or a certificate. Such a line is not redacted where it
    /// is part of a public key or a certificate.
    shareable: HashSet<String>,
    /// The strings that are not in a set yet.
    pending: Vec<String>,
    /// The searchable strings, in sets of decreasing size.
    sets: Vec<PatternSet>,
}

struct PatternSet {
    texts: Vec<String>,
    /// `None` if the automaton could not be built.
    automaton: Option<AhoCorasick>,
}

/// Redacts the sensitive parts of `values` and `state`, the non-public values in `env`, and any additional secrets.
///
/// The secrets that are added later are charged to `budget`, because their copies outlive the values.
pub(crate) fn redactor<'a>(
    values: impl IntoIterator<Item = &'a Value>,
    state: &State,
    env: &[(OsString, OsString)],
    extensions: Extensions<'_>,
    budget: Weak<Budget>,
) -> Redaction {
    let known = Arc::new(Mutex::new(Secrets::default()));
    known.lock().add(initial_secrets(values, state, env, extensions));

    let shared = known.clone();
    let add_returned = move |config: &Value, result: &Value| {
        let returned = returned_secrets(config, result);
        let bytes = shared.lock().add(returned);
        if bytes > 0
            && let Some(budget) = budget.upgrade()
        {
            // If this exceeds the budget, the run reports it.
            let _ = budget.reserve(bytes);
        }
    };
    Redaction {
        redact: Arc::new(move |text: &str| redact_escaped(text, |text| known.lock().redact(text))),
        secrets: Arc::new(add_returned),
    }
}

/// The secrets that are known before any provider starts.
fn initial_secrets<'a>(
    values: impl IntoIterator<Item = &'a Value>,
    state: &State,
    env: &[(OsString, OsString)],
    extensions: Extensions<'_>,
) -> Vec<String> {
    let mut texts: Vec<String> = extensions.secrets.to_vec();
    // A secret that becomes a value is normalized to NFC.
    for secret in extensions.secrets {
        collect_secrets(&Value::string(secret), Parts::All, &mut texts);
    }

    for value in values {
        collect_secrets(value, Parts::Marked, &mut texts);
    }
    for output in state.outputs.values() {
        let parts = if output.sensitive {
            Parts::All
        } else {
            Parts::Marked
        };
        collect_secrets(&output.value, parts, &mut texts);
    }
    for (_, _, object) in state.objects() {
        texts.extend(sensitive_texts(object));
    }

    let is_public = |name: &OsString| extensions.public_env.iter().any(|public| name == &**public);
    let secret_env = env.iter().filter(|(name, _)| !is_public(name));
    texts.extend(secret_env.filter_map(|(_, value)| value.to_str().map(str::to_owned)));
    texts
}

/// The texts in `result` that are not in `config`. A configured value does not become a secret just because the
/// provider returns it.
fn returned_secrets(config: &Value, result: &Value) -> Vec<String> {
    let mut configured = Vec::new();
    collect_secrets(config, Parts::All, &mut configured);

    let mut returned = Vec::new();
    collect_secrets(result, Parts::All, &mut returned);
    returned.retain(|text| !configured.contains(text));
    returned
}

impl Secrets {
    /// Adds secrets with their encoded forms, and returns the total size of those that are new. Also adds each line of a
    /// multi-line secret, because logs are redacted line by line.
    fn add(&mut self, texts: Vec<String>) -> u64 {
        let mut bytes = 0;
        for text in texts {
            if !self.expanded.insert(text.clone()) {
                continue;
            }

            if text.contains('\n') {
                for line in text.lines() {
                    self.add_one(line.trim());
                }
                for value in line_values::generated_values(&text) {
                    self.add_one(value);
                    secret_forms(value).iter().for_each(|form| self.add_one(form));
                }
                self.shareable
                    .extend(public_key_lines(&text).into_iter().map(str::to_owned));
            }

            for form in secret_forms(&text) {
                self.add_one(&form);
            }
            self.add_one(&text);
            bytes += text.len() as u64;
        }
        bytes
    }

    /// Adds one string to search for, and the forms that it takes when its escape sequences are decoded.
    fn add_one(&mut self, text: &str) {
        for form in decoded_forms(text).chain([text.to_owned()]) {
            if form.len() >= MIN_SECRET_BYTES && self.seen.insert(form.clone()) {
                self.pending.push(form);
            }
        }
    }

    /// Moves the pending strings into a new set. The new set absorbs each existing set that is less than twice its
    /// size.
    fn build(&mut self) {
        let mut texts = std::mem::take(&mut self.pending);
        if texts.is_empty() {
            return;
        }

        while let Some(last) = self.sets.pop_if(|last| last.texts.len() < 2 * texts.len()) {
            texts.extend(last.texts);
        }
        let automaton = AhoCorasick::new(&texts).ok();
        self.sets.push(PatternSet { texts, automaton });
    }

    /// Replaces every occurrence of a secret, including nested and overlapping ones.
    fn redact(&mut self, text: &str) -> String {
        self.build();

        let mut spans: Vec<Range<usize>> = Vec::new();
        // Remains true while every match is a line that can also occur in a public key. A match of a whole secret makes
        // it false.
        let mut is_shareable = true;
        for set in &self.sets {
            // Without an automaton the secrets cannot be located, so hide the whole text.
            let Some(automaton) = &set.automaton else {
                return REDACTED.to_owned();
            };

            let mut set_spans = Vec::new();
            for occurrence in automaton.find_overlapping_iter(text) {
                let secret = &set.texts[occurrence.pattern()];
                is_shareable =
                    is_shareable && self.shareable.contains(secret) && !self.expanded.contains(secret);
                push_merged(&mut set_spans, occurrence.range());
            }
            spans.append(&mut set_spans);
        }

        spans.sort_by_key(|span| span.start);
        if is_shareable && !spans.is_empty() && are_in_public_keys(text, &spans) {
            return text.to_owned();
        }
        replace_spans(text, spans)
    }
}

/// Appends `span`, which ends no earlier than any of `spans`, and merges it with those that it overlaps. Without
/// merging, a crafted text could exhaust memory.
fn push_merged(spans: &mut Vec<Range<usize>>, mut span: Range<usize>) {
    while let Some(last) = spans.pop_if(|last| last.end > span.start) {
        span.start = span.start.min(last.start);
    }
    spans.push(span);
}

/// Replaces each group of overlapping `spans`, which are sorted by their start, with [`REDACTED`].
fn replace_spans(text: &str, spans: Vec<Range<usize>>) -> String {
    let mut redacted = String::new();
    let mut offset = 0;
    for span in spans {
        if span.start >= offset {
            redacted.push_str(text.get(offset..span.start).unwrap_or_default());
            redacted.push_str(REDACTED);
        }
        offset = offset.max(span.end);
    }
    redacted.push_str(text.get(offset..).unwrap_or_default());
    redacted
}

/// Which strings and numbers of a value are secrets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Parts {
    All,
    /// Those in a sensitive or ephemeral part.
    Marked,
}

fn collect_secrets(value: &Value, parts: Parts, secrets: &mut Vec<String>) {
    let parts = if value.marks().may_be_secret() {
        Parts::All
    } else {
        parts
    };
    match value.data() {
        Data::String(text) if parts == Parts::All => secrets.push(text.to_string()),
        Data::Number(number) if parts == Parts::All => secrets.push(number.to_string()),
        _ => {
            let items = value.as_items().into_iter().flatten();
            let entries = value.as_entries().into_iter().flat_map(BTreeMap::values);
            for element in items.chain(entries) {
                collect_secrets(element, parts, secrets);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use ashlar_value::Marks;

    use super::*;

    #[test]
    fn additional_secrets_are_redacted_before_and_after_normalization() {
        let secrets = ["cafe\u{301}-token".to_owned()];
        let redaction = redactor(
            [],
            &State::default(),
            &[],
            Extensions::default().with_secrets(&secrets),
            Weak::new(),
        );
        assert!(!(redaction.redact)("cafe\u{301}-token caf\u{e9}-token").contains("token"));
    }

    #[test]
    fn a_generated_value_of_a_yaml_secret_is_redacted_in_json_and_base64() {
        let mut secrets = Secrets::default();
        secrets.add(vec![
            "kind: Secret\nstringData:\n  billing: live0aB1cD2eF3gH4i\n  stage: north\n".to_owned(),
        ]);

        assert_eq!(
            secrets.redact(r#"{"billing":"live0aB1cD2eF3gH4i","stage":"north"} bGl2ZTBhQjFjRDJlRjNnSDRp"#),
            r#"{"billing":"(sensitive value)","stage":"north"} (sensitive value)"#
        );
    }

    #[test]
    fn a_long_secret_with_escapes_stays_hidden_beside_another_secret() {
        let secrets = [
            format!("session%2B{}", "Xy7".repeat(200)),
            "the-signature".to_owned(),
        ];
        let extensions = Extensions::default().with_secrets(&secrets);
        let redaction = redactor([], &State::default(), &[], extensions, Weak::new());

        let redacted = (redaction.redact)(&format!("Get \"https://a?t={}&s={}\"", secrets[0], secrets[1]));

        assert!(
            !redacted.contains("Xy7") && !redacted.contains("signature"),
            "{redacted}"
        );
    }

    #[test]
    fn a_public_key_is_redacted_only_if_it_is_or_contains_a_copy() {
        let pem =
            |label: &str, body: &str| format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n");
        // A P-384 key, whose scalar extends into the second line.
        let first = format!("MIGkAgEBBDAA{}", "Priv".repeat(13));
        let [scalar, point] = ["Sca1", "Pnt2"].map(|part| part.repeat(16));
        let (key, certificate) = (
            pem("EC PRIVATE KEY", &format!("{first}\n{scalar}\n{point}")),
            pem("CERTIFICATE", "\nserial1\nissuer"),
        );
        let public = pem("PUBLIC KEY", &format!("MHYw\n{point}"));
        let mut secrets = Secrets::default();
        secrets.add(vec![format!("{key}{certificate}trailer"), "hunter2".to_owned()]);
        for (text, is_secret) in [
            (public.repeat(2), false),
            (format!("{public:?}"), false),
            (format!("ecdsa-sha2-nistp384 AAAA{point}= ada"), false),
            (format!("p=MIIBIjANBgkqhkiG9w0BAQEFAAOC{point}"), false),
            (pem("CERTIFICATE", "serial2\nissuer"), false),
            (certificate, true),
            (format!("{public}{key}{public}"), true),
            (format!("{public}{point}{public}"), true),
            (key.replace("EC PRIVATE", "PUBLIC"), true),
            (pem("CERTIFICATE", "xhunter2"), true),
            (pem("CERTIFICATE", "trailer"), true),
            (pem("PUBLIC KEY", &scalar), true),
            (format!("ssh-ed25519 AAAA{scalar}"), true),
            (point.clone(), true),
        ] {
            assert_eq!(secrets.redact(&text) != text, is_secret, "{text}");
        }
        secrets.add(vec![point]);
        assert_ne!(secrets.redact(&public), public);
    }

    #[test]
    fn public_environment_values_are_not_redacted() {
        let env = [
            ("REGION".into(), "north".into()),
            ("TOKEN".into(), "hunter2".into()),
        ];
        let public = ["REGION".to_owned()];
        let redaction = redactor(
            [],
            &State::default(),
            &env,
            Extensions::default().with_public_env(&public),
            Weak::new(),
        );
        assert_eq!((redaction.redact)("north hunter2"), "north (sensitive value)");
    }

    #[test]
    fn sensitive_texts_and_environment_are_replaced() {
        let secret = Value::list(Type::String, vec![Value::string("hunter22")]).with_marks(Marks::SENSITIVE);
        let text = br#"{"version":4,"serial":1,"lineage":"l","outputs":{},"resources":[{"mode":"managed","type":"a","name":"b",
            "provider":"provider[\"registry.terraform.io/hashicorp/a\"]","instances":[{"schema_version":0,
            "attributes":{"keys":[{"pem":"BEGIN\nsecret line\nEND"}],"open":"public2"},
            "sensitive_attributes":[[{"type":"get_attr","value":"keys"},
                {"type":"index","value":{"value":0,"type":"number"}},{"type":"get_attr","value":"pem"}]]}]}]}"#;
        let state = ashlar_state::read(text).unwrap();
        let redact = redactor(
            [&secret, &Value::string("public")],
            &state,
            &[("TOKEN".into(), "abcdef".into())],
            Extensions::default(),
            Weak::new(),
        );
        assert_eq!(
            (redact.redact)("hunter22 public public2 abcdef: secret line."),
            "(sensitive value) public public2 (sensitive value): (sensitive value)."
        );
    }

    #[test]
    fn ephemeral_results_are_redacted_once_reported() {
        let redact = redactor([], &State::default(), &[], Extensions::default(), Weak::new());
        assert_eq!((redact.redact)("at north: token-1"), "at north: token-1");
        let object = |token: Value| {
            Value::object(vec![
                (Arc::from("place"), Value::string("north")),
                (Arc::from("token"), token),
            ])
        };
        (redact.secrets)(
            &object(Value::null(Type::String)),
            &object(Value::string("token-1")),
        );
        assert_eq!(
            (redact.redact)("at north: token-1"),
            "at north: (sensitive value)"
        );
    }

    #[test]
    fn overlapping_and_incrementally_added_secrets_are_redacted() {
        let redact = redactor(
            [],
            &State::default(),
            &[("A".into(), "north".into())],
            Extensions::default(),
            Weak::new(),
        );
        let null = Value::null(Type::Dynamic);
        // The first contains a known secret, and the second overlaps with the first.
        for text in ["x-north-y", "-y-and-z"] {
            assert!((redact.redact)(text).contains(text.split('-').next_back().unwrap()));
            (redact.secrets)(&null, &Value::string(text));
        }
        assert_eq!((redact.redact)("at x-north-y-and-z."), "at (sensitive value).");
        for number in 0..1000 {
            (redact.secrets)(&null, &Value::string(format!("secret {number:04}")));
            let redacted = (redact.redact)(&format!("north, secret {number:04}, secret 0000"));
            assert_eq!(
                redacted,
                "(sensitive value), (sensitive value), (sensitive value)"
            );
        }
    }
}
