//! Reports the start and the outcome of slow operations.
//!
//! An event contains no data of an object except its *display ID* (`known_by`): an `id`, `name` or identity that is not
//! sensitive.

use ashlar_addr::{DeposedKey, ResourceInstance};
use ashlar_port::{Activity, DisplayId, Event, HostServices, Progress, Task};
use ashlar_value::{
    Data, Mark, Marks, Type, Value, convert,
    schema::{AttributeType, Block},
};

use super::Engine;
use crate::model::Importing;

/// Tracks a running operation. Dropping it without calling [`ProgressReporter::completed`] reports a failure.
pub struct ProgressReporter<'e> {
    progress: &'e dyn Progress,
    outside: &'e dyn HostServices,
    task: Option<Task>,
    start: u64,
}

impl<'a> Engine<'a> {
    /// Reports the start of an operation on an object.
    pub fn start_progress(
        &self,
        address: &ResourceInstance,
        deposed: Option<DeposedKey>,
        activity: Activity,
        known_by: Option<DisplayId>,
    ) -> ProgressReporter<'a> {
        let task = Task {
            address: address.clone(),
            deposed,
            activity,
        };
        self.progress.tell(Event::Started {
            task: task.clone(),
            known_by,
        });

        ProgressReporter {
            progress: self.progress,
            outside: self.outside,
            task: Some(task),
            start: self.outside.monotonic_ms(),
        }
    }
}

impl ProgressReporter<'_> {
    /// Reports success, with the object's current display ID.
    pub fn completed(mut self, known_by: Option<DisplayId>) {
        let elapsed_ms = self.elapsed_ms();
        if let Some(task) = self.task.take() {
            self.progress.tell(Event::Completed {
                task,
                known_by,
                elapsed_ms,
            });
        }
    }

    fn elapsed_ms(&self) -> u64 {
        self.outside.monotonic_ms().saturating_sub(self.start)
    }
}

impl Drop for ProgressReporter<'_> {
    fn drop(&mut self) {
        let elapsed_ms = self.elapsed_ms();
        if let Some(task) = self.task.take() {
            self.progress.tell(Event::Failed { task, elapsed_ms });
        }
    }
}

/// The object's `id` attribute or, without one, its `name`, if that is a known string and not sensitive.
/// Behavior reference: Terraform `internal/command/format/object_id.go`.
pub fn display_id(schema: &Block, object: &Value) -> Option<DisplayId> {
    let (key, attribute) = ["id", "name"].into_iter().find_map(|key| {
        let attribute = schema.attributes.get(key)?;
        matches!(attribute.ty, AttributeType::Plain(Type::String)).then_some((key, attribute))
    })?;
    let member = object.as_entries()?.get(key)?;

    let marks = object.marks().union(member.marks());
    if attribute.sensitive || marks.contains(Mark::Sensitive) || marks.contains(Mark::Ephemeral) {
        return None;
    }
    let value = member.as_str().filter(|text| !text.is_empty())?.clone();
    Some(DisplayId { key, value })
}

/// Formats an identity as comma-separated `key=value` pairs.
/// Behavior reference: Terraform `internal/tfdiags/object.go`.
pub fn identity_text(identity: &Value) -> String {
    let pair = |(name, value)| format!("{name}={}", member_text(value));
    match identity.as_entries() {
        None => "<null>".to_owned(),
        Some(members) if members.is_empty() => "<empty>".to_owned(),
        Some(members) => members.iter().map(pair).collect::<Vec<_>>().join(","),
    }
}

fn member_text(value: &Value) -> String {
    match value.data() {
        Data::Null(_) => "<null>".to_owned(),
        Data::List(_, items) | Data::Set(_, items) | Data::Tuple(items) => {
            format!(
                "[{}]",
                items.iter().map(member_text).collect::<Vec<_>>().join(",")
            )
        }
        _ => match convert(value, &Type::String).as_ref().map(Value::as_str) {
            Ok(Some(text)) => text.to_string(),
            _ => "<unknown>".to_owned(),
        },
    }
}

impl Importing {
    /// The ID or identity for progress messages, unless it is sensitive.
    pub fn display_id(&self) -> Option<DisplayId> {
        let (key, value) = match self {
            Self::Id(id) => ("id", id),
            Self::Identity(identity) => ("identity", identity),
        };
        let (plain, marks) = value.clone().unmark_deep();
        if marks != Marks::NONE {
            return None;
        }

        let value = match self {
            Self::Id(_) => plain.as_str()?.clone(),
            Self::Identity(_) => identity_text(&plain).into(),
        };
        Some(DisplayId { key, value })
    }
}

#[cfg(test)]
mod tests {
    use ashlar_value::{
        Marks,
        schema::{Attribute, AttributeType},
    };

    use super::*;

    #[test]
    fn an_identity_is_formatted_on_one_line() {
        let check = |value: Value, want: &str| assert_eq!(identity_text(&value), want);
        let list = Value::list(Type::Bool, vec![Value::bool(true), Value::bool(false)]);
        let parts = [
            ("b", Value::string("x")),
            ("a", Value::number(1)),
            ("c", Value::null(Type::String)),
            ("d", list),
        ];
        check(Value::object(parts), "a=1,b=x,c=<null>,d=[true,false]");
        let nothing: [(&str, Value); 0] = [];
        check(Value::object(nothing), "<empty>");
    }

    #[test]
    fn a_display_id_is_never_sensitive() {
        let attribute = |sensitive: bool, ty: Type| Attribute {
            ty: AttributeType::Plain(ty),
            required: false,
            optional: false,
            computed: true,
            sensitive,
            write_only: false,
            deprecated: None,
        };
        let schema = |key: &str, sensitive: bool, ty: Type| Block {
            attributes: [(key.into(), attribute(sensitive, ty))].into(),
            ..Block::default()
        };
        let check = |schema: &Block, key: &str, value: Value, want: Option<&str>| {
            let object = Value::object([(key, value)]);
            let actual = display_id(schema, &object).map(|id| id.to_string());
            assert_eq!(actual.as_deref(), want);
        };
        let text = Value::string("x");
        check(
            &schema("id", false, Type::String),
            "id",
            text.clone(),
            Some("id=x"),
        );
        check(
            &schema("name", false, Type::String),
            "name",
            text.clone(),
            Some("name=x"),
        );
        check(&schema("id", true, Type::String), "id", text.clone(), None);
        let marked = text.clone().with_marks(Marks::SENSITIVE);
        check(&schema("id", false, Type::String), "id", marked, None);
        check(
            &schema("id", false, Type::String),
            "id",
            Value::unknown(Type::String),
            None,
        );
        check(
            &schema("id", false, Type::String),
            "id",
            Value::null(Type::String),
            None,
        );
        check(&schema("id", false, Type::Number), "id", Value::number(1), None);
        check(&schema("arn", false, Type::String), "arn", text, None);
    }
}
