//! Keeps secrets of a run out of what its plugins log, and out of what is told of it.

use std::{
    collections::HashSet,
    ffi::OsString,
    ops::Range,
    sync::{Arc, Mutex, PoisonError},
};

use aho_corasick::AhoCorasick;
use ashlar_addr::{ProviderConfig, ResourceInstance};
use ashlar_plan::Hooks;
use ashlar_provider::{Listener, Redactor};
use ashlar_state::{State, sensitive_texts};
use ashlar_value::{Data, Mark, Type, Value};

use crate::secret_forms::secret_forms;

/// What stands in their place.
const REDACTED: &str = "(sensitive value)";
/// Shorter texts are not looked for: they would blank out half of every line.
const SHORTEST: usize = 4;

/// What takes the secrets of a run out of texts, and what tells it of more of them as they arise.
#[derive(Clone)]
pub(crate) struct Redaction {
    pub(crate) redact: Redactor,
    pub(crate) secrets: Listener,
}

impl Redaction {
    pub(crate) fn with_secrets(self, secrets: &[String]) -> Self {
        for secret in secrets {
            (self.secrets)(&Value::dynamic(), &Value::string(&**secret));
        }
        self
    }

    /// Also redacts the contents of credential files.
    pub(crate) fn with_files(mut self, files: Option<&crate::CredentialFiles>) -> Self {
        if let Some(files) = files {
            let (first, second) = (files.redact.clone(), self.redact);
            self.redact = Arc::new(move |text: &str| second(&first(text)));
        }
        self
    }

    /// For runs that know no secrets: nothing is taken out.
    pub(crate) fn none() -> Self {
        Self {
            redact: Arc::new(str::to_owned),
            secrets: Arc::new(|_, _| {}),
        }
    }
}

/// Adds the sensitive arguments of each block to a run's secrets, before a provider or provisioner can quote them.
pub(crate) struct RedactingHooks<'a> {
    pub(crate) inner: &'a dyn Hooks,
    pub(crate) secrets: Listener,
}

impl Hooks for RedactingHooks<'_> {
    fn preserved_attributes(&self, address: &ResourceInstance) -> Vec<String> {
        self.inner.preserved_attributes(address)
    }

    fn only_reads(&self) -> bool {
        self.inner.only_reads()
    }

    fn ignores_prevent_destroy(&self) -> bool {
        self.inner.ignores_prevent_destroy()
    }

    fn provider_evaluated(&self, config: &ProviderConfig, arguments: &Value) {
        self.inner.provider_evaluated(config, arguments);
    }

    fn arguments_evaluated(&self, arguments: &Value) {
        self.inner.arguments_evaluated(arguments);
        let is_secret =
            |marks: ashlar_value::Marks| marks.contains(Mark::Sensitive) || marks.contains(Mark::Ephemeral);
        arguments.walk(&mut |_, value| {
            if is_secret(value.marks()) {
                (self.secrets)(&Value::null(Type::Dynamic), value);
            }
            !is_secret(value.marks()) && is_secret(value.marks_deep())
        });
    }
}

/// The texts that are looked for. Many are learned on the way, and much is told in between, so what is searched by is built
/// anew for few texts at a time: the sets that it is built for at least double in size from last to first.
#[derive(Default)]
struct Secrets {
    seen: HashSet<String>,
    /// The texts whose lines and encoded forms were added.
    expanded: HashSet<String>,
    /// Not searched for yet.
    fresh: Vec<String>,
    sets: Vec<Set>,
}

struct Set {
    texts: Vec<String>,
    /// Nothing if it could not be built.
    search: Option<AhoCorasick>,
}

/// A redactor that replaces every sensitive text among the values and in the state, and every value of the run's
/// environment.
pub(crate) fn redactor<'a>(
    values: impl IntoIterator<Item = &'a Value>,
    state: &State,
    env: &[(OsString, OsString)],
) -> Redaction {
    let mut texts: Vec<String> = Vec::new();
    for value in values {
        collect(value, false, &mut texts);
    }
    for output in state.outputs.values() {
        collect(&output.value, output.sensitive, &mut texts);
    }
    for (_, _, object) in state.objects() {
        texts.extend(sensitive_texts(object));
    }
    texts.extend(
        env.iter()
            .filter_map(|(_, value)| value.to_str().map(str::to_owned)),
    );
    let known = Arc::new(Mutex::new(Secrets::default()));
    known.lock().unwrap_or_else(PoisonError::into_inner).add(texts);
    let learned = known.clone();
    Redaction {
        redact: Arc::new(move |text: &str| {
            known
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .replaced(text)
        }),
        secrets: Arc::new(move |config: &Value, result: &Value| {
            // What is configured is not secret for being handed back.
            let (mut given, mut found) = (Vec::new(), Vec::new());
            collect(config, true, &mut given);
            collect(result, true, &mut found);
            found.retain(|text| !given.contains(text));
            learned.lock().unwrap_or_else(PoisonError::into_inner).add(found);
        }),
    }
}

impl Secrets {
    /// One of several lines is told line by line.
    fn add(&mut self, texts: Vec<String>) {
        for text in texts {
            if !self.expanded.insert(text.clone()) {
                continue;
            }
            if text.contains('\n') {
                for line in text.lines() {
                    self.add_one(line.trim());
                }
            }
            secret_forms(&text).iter().for_each(|form| self.add_one(form));
            self.add_one(&text);
        }
    }

    fn add_one(&mut self, text: &str) {
        if text.len() >= SHORTEST && !self.seen.contains(text) {
            self.seen.insert(text.to_owned());
            self.fresh.push(text.to_owned());
        }
    }

    fn build(&mut self) {
        let mut texts = std::mem::take(&mut self.fresh);
        if texts.is_empty() {
            return;
        }
        while let Some(last) = self.sets.pop_if(|last| last.texts.len() < 2 * texts.len()) {
            texts.extend(last.texts);
        }
        let search = AhoCorasick::new(&texts).ok();
        self.sets.push(Set { texts, search });
    }

    /// The text without all that any secret has part in: one may hold another, or overlap with it.
    fn replaced(&mut self, text: &str) -> String {
        self.build();
        let mut spans: Vec<Range<usize>> = Vec::new();
        for set in &self.sets {
            // Too many to look for: then nothing is told.
            let Some(search) = &set.search else {
                return REDACTED.to_owned();
            };
            // Their ends never go back. What overlaps is one from the beginning, or hostile texts would fill the memory.
            let first = spans.len();
            for found in search.find_overlapping_iter(text) {
                let mut span = found.range();
                while let Some(last) = spans
                    .get(first..)
                    .and_then(<[_]>::last)
                    .filter(|last| last.end > span.start)
                {
                    span.start = span.start.min(last.start);
                    spans.pop();
                }
                spans.push(span);
            }
        }
        spans.sort_by_key(|span| span.start);
        let (mut told, mut at) = (String::new(), 0);
        for span in spans {
            if span.start >= at {
                told.push_str(text.get(at..span.start).unwrap_or_default());
                told.push_str(REDACTED);
            }
            at = at.max(span.end);
        }
        told.push_str(text.get(at..).unwrap_or_default());
        told
    }
}

fn collect(value: &Value, sensitive: bool, secrets: &mut Vec<String>) {
    let sensitive =
        sensitive || value.marks().contains(Mark::Sensitive) || value.marks().contains(Mark::Ephemeral);
    match value.data() {
        Data::String(text) if sensitive => secrets.push(text.to_string()),
        Data::Number(number) if sensitive => secrets.push(number.to_string()),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            items.iter().for_each(|item| collect(item, sensitive, secrets));
        }
        Data::Map(_, entries) | Data::Object(entries) => {
            entries
                .values()
                .for_each(|entry| collect(entry, sensitive, secrets));
        }
        _ => {}
    }
}

/// Returns the environment variables whose values must be redacted: all except those named in `public`.
pub(crate) fn secret_env(env: &[(OsString, OsString)], public: &[String]) -> Vec<(OsString, OsString)> {
    env.iter()
        .filter(|(name, _)| !public.iter().any(|public| name == public.as_str()))
        .cloned()
        .collect()
}

#[cfg(test)]
mod tests {
    use ashlar_value::{Marks, Type};

    use super::*;

    #[test]
    fn public_environment_values_are_not_redacted() {
        let env = [
            ("REGION".into(), "north".into()),
            ("TOKEN".into(), "hunter2".into()),
        ];
        let redaction = redactor([], &State::default(), &secret_env(&env, &["REGION".to_owned()]));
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
        );
        assert_eq!(
            (redact.redact)("hunter22 public public2 abcdef: secret line."),
            "(sensitive value) public public2 (sensitive value): (sensitive value)."
        );
    }

    #[test]
    fn what_an_ephemeral_resource_gave_is_replaced_from_then_on() {
        let redact = redactor([], &State::default(), &[]);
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
    fn what_is_learned_on_the_way_is_replaced_whole_beside_what_was_known() {
        let redact = redactor([], &State::default(), &[("A".into(), "north".into())]);
        let null = Value::null(Type::Dynamic);
        // One that holds a known one, and one that overlaps with it.
        for text in ["x-north-y", "-y-and-z"] {
            assert!((redact.redact)(text).contains(text.split('-').next_back().unwrap()));
            (redact.secrets)(&null, &Value::string(text));
        }
        assert_eq!((redact.redact)("at x-north-y-and-z."), "at (sensitive value).");
        for number in 0..1000 {
            (redact.secrets)(&null, &Value::string(format!("secret {number:04}")));
            let told = (redact.redact)(&format!("north, secret {number:04}, secret 0000"));
            assert_eq!(told, "(sensitive value), (sensitive value), (sensitive value)");
        }
    }
}
