//! Parses a traversal to the object that it refers to. The scope later checks that the object exists.
//!
//! Behavior reference: Terraform `internal/addrs/parse_ref.go`.

pub mod errors;
pub(crate) mod find;

use std::sync::Arc;

use ashlar_addr::{InstanceKey, Mode, Resource};
use ashlar_diag::{Diag, Span};
use ashlar_syntax::{Literal, Step, Traversal};
use ashlar_value::Number;

/// The object that a reference refers to.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Subject {
    /// `var.NAME`
    Var(Arc<str>),
    /// `local.NAME`
    Local(Arc<str>),
    /// `TYPE.NAME`, `resource.TYPE.NAME`, `data.TYPE.NAME`, `ephemeral.TYPE.NAME`
    Resource(Resource),
    /// `list.TYPE.NAME` (query files)
    List {
        /// The resource type.
        kind: Arc<str>,
        /// The name.
        name: Arc<str>,
    },
    /// `module.CALL`, with the output where one is named statically.
    Module {
        /// The call's name.
        call: Arc<str>,
        /// `module.CALL.OUTPUT` or `module.CALL[KEY].OUTPUT`
        output: Option<Arc<str>>,
    },
    /// `path.NAME`
    Path(Arc<str>),
    /// `terraform.NAME`
    Terraform(Arc<str>),
    /// `each.NAME`
    Each(Arc<str>),
    /// `count.NAME`
    Count(Arc<str>),
    /// `self`
    SelfRef,
    /// `caller`
    Caller,
    /// `action.TYPE.NAME`
    Action {
        /// The action's type.
        kind: Arc<str>,
        /// The action's name.
        name: Arc<str>,
    },
}

/// A traversal that refers to an object.
#[derive(Clone, Debug)]
pub struct Reference<'a> {
    /// The referenced object.
    pub subject: Subject,
    /// The instance key that follows directly, for resources, modules and actions.
    pub key: InstanceKey,
    /// The number of steps after the root that identify the subject, excluding the key and the output.
    pub consumed: usize,
    /// The steps after subject, key and output.
    pub remaining: &'a [Step],
    /// The source range of the subject, key and output.
    pub span: Span,
    /// The whole traversal.
    pub traversal: &'a Traversal,
}

const INVALID: &str = "Invalid reference";

impl<'a> Reference<'a> {
    /// Parses a traversal. Returns `None` for a bare type keyword such as `string`, which is neither a reference nor an
    /// error.
    pub fn parse(traversal: &'a Traversal) -> Result<Option<Self>, Diag> {
        let root = &traversal.root;
        let single = |subject: fn(Arc<str>) -> Subject| {
            let (name, span) = single_attr(traversal)?;
            Ok(Some(Self::new(subject(name), span, traversal, 1)))
        };
        match &*root.name {
            "var" => single(Subject::Var),
            "local" => single(Subject::Local),
            "path" => single(Subject::Path),
            "terraform" => single(Subject::Terraform),
            "each" => single(Subject::Each),
            "count" => single(Subject::Count),
            "self" => Ok(Some(Self::new(Subject::SelfRef, root.span, traversal, 0))),
            "caller" => Ok(Some(Self::new(Subject::Caller, root.span, traversal, 0))),
            "module" => Self::module(traversal).map(Some),
            "data" => Self::prefixed(Mode::Data, "data source", traversal).map(Some),
            "resource" => Self::prefixed(Mode::Managed, "resource", traversal).map(Some),
            "ephemeral" => Self::prefixed(Mode::Ephemeral, "ephemeral resource", traversal).map(Some),
            "list" => Self::type_and_name(traversal, "list resource", |kind, name| Subject::List {
                kind,
                name,
            })
            .map(Some),
            "action" => Self::type_and_name(traversal, "action", |kind, name| Subject::Action { kind, name })
                .map(Some),
            name @ ("template" | "lazy" | "arg") => Err(Diag::error(
                "Reserved symbol name",
                format!(
                    "The name {name:?} is reserved for future use. To refer to a resource type with this \
                     name, add the prefix \"resource.\"."
                ),
            )
            .at(root.span)),
            "string" | "number" | "bool" | "any" if traversal.steps.is_empty() => Ok(None),
            _ => Self::resource(Mode::Managed, root.name.clone(), 0, traversal).map(Some),
        }
    }

    fn new(subject: Subject, span: Span, traversal: &'a Traversal, consumed: usize) -> Self {
        let remaining = traversal.steps.get(consumed..).unwrap_or_default();
        Self {
            subject,
            key: InstanceKey::None,
            consumed,
            remaining,
            span,
            traversal,
        }
    }

    /// Consumes the next step if it is an instance key.
    fn take_key(&mut self, noun: &str) -> Result<(), Diag> {
        if let Some((Step::Index { key, span }, rest)) = self.remaining.split_first() {
            self.key = instance_key(key, *span, noun)?;
            self.span = self.span.to(*span);
            self.remaining = rest;
        }
        Ok(())
    }

    fn resource(
        mode: Mode,
        kind: Arc<str>,
        name_index: usize,
        traversal: &'a Traversal,
    ) -> Result<Self, Diag> {
        let noun = match mode {
            Mode::Data => "a data source",
            Mode::Ephemeral => "an ephemeral resource type",
            _ => "a resource type",
        };
        let missing_name = |span| {
            let detail = format!("A reference to {noun} must include the resource name, as in TYPE.NAME.");
            Diag::error(INVALID, detail).at(span)
        };
        let step = traversal.steps.get(name_index);
        let Some(step @ Step::Attr { name, .. }) = step else {
            return Err(missing_name(step.map_or(traversal.span(), Step::span)));
        };
        let subject = Subject::Resource(Resource::new(mode, kind, name.clone()));
        let span = traversal.root.span.to(step.span());
        let mut reference = Self::new(subject, span, traversal, name_index + 1);
        reference.take_key("resource instance")?;
        Ok(reference)
    }

    fn prefixed(mode: Mode, noun: &str, traversal: &'a Traversal) -> Result<Self, Diag> {
        if traversal.steps.len() < 2 {
            return Err(missing_type_and_name(traversal, noun).at(traversal.span()));
        }
        let (kind, _) = single_attr(traversal)?;
        Self::resource(mode, kind, 1, traversal)
    }

    fn type_and_name(
        traversal: &'a Traversal,
        noun: &str,
        subject: fn(Arc<str>, Arc<str>) -> Subject,
    ) -> Result<Self, Diag> {
        let malformed = |span| missing_type_and_name(traversal, noun).at(span);
        let (kind, name, end) = match &*traversal.steps {
            [Step::Attr { name: kind, .. }, Step::Attr { name, span }, ..] => (kind, name, *span),
            [Step::Attr { .. }, index, ..] | [index, _, ..] => return Err(malformed(index.span())),
            _ => return Err(malformed(traversal.span())),
        };
        let span = traversal.root.span.to(end);
        let mut reference = Self::new(subject(kind.clone(), name.clone()), span, traversal, 2);
        reference.take_key(noun)?;
        Ok(reference)
    }

    fn module(traversal: &'a Traversal) -> Result<Self, Diag> {
        let (call, span) = single_attr(traversal)?;
        let subject = Subject::Module {
            call: call.clone(),
            output: None,
        };
        let mut reference = Self::new(subject, span, traversal, 1);
        reference.take_key("module instance")?;
        match reference.remaining.split_first() {
            None => Ok(reference),
            Some((
                Step::Attr {
                    name,
                    span: output_span,
                },
                rest,
            )) => {
                reference.subject = Subject::Module {
                    call,
                    output: Some(name.clone()),
                };
                reference.span = span.to(*output_span);
                reference.remaining = rest;
                Ok(reference)
            }
            Some((step, _)) => {
                let detail = "A module instance cannot be indexed. Use a period followed by an output name.";
                Err(Diag::error(INVALID, detail).at(step.span()))
            }
        }
    }
}

fn missing_type_and_name(traversal: &Traversal, noun: &str) -> Diag {
    let root = &*traversal.root.name;
    let detail = format!("{root:?} must be followed by the {noun} type and name, separated by periods.");
    Diag::error(INVALID, detail)
}

fn single_attr(traversal: &Traversal) -> Result<(Arc<str>, Span), Diag> {
    let root = &traversal.root;
    let (problem, span) = match traversal.steps.first() {
        Some(Step::Attr { name, span }) => return Ok((name.clone(), root.span.to(*span))),
        Some(step) => ("cannot be indexed. Use", step.span()),
        None => ("cannot be used on its own. Add", root.span),
    };
    let detail = format!(
        "{:?} {problem} a period followed by an attribute name.",
        root.name
    );
    Err(Diag::error(INVALID, detail).at(span))
}

fn instance_key(key: &Literal, span: Span, noun: &str) -> Result<InstanceKey, Diag> {
    let invalid_key =
        |reason: &str| Diag::error("Invalid index key", format!("The key of a {noun} {reason}.")).at(span);
    match key {
        Literal::String(text) => Ok(InstanceKey::String(text.clone())),
        Literal::Number(text) => match Number::parse(text).and_then(|number| number.to_i64()) {
            Some(index) => Ok(InstanceKey::Int(index)),
            None => Err(invalid_key("must be a whole number")),
        },
        Literal::Null | Literal::Bool(_) => Err(invalid_key("must be a string or a whole number")),
    }
}

#[cfg(test)]
mod tests {
    use super::Reference;
    use crate::{fixture::expr, traversals};

    /// Asserts the subject, key, number of remaining steps and source text, or the error as `summary @ source text`.
    fn check(text: &str, expected: &str) {
        let expr = expr(text);
        let traversal = traversals(&expr)[0];
        let snippet = |span: ashlar_diag::Span| text[span.start as usize..span.end as usize].to_owned();
        let actual = match Reference::parse(traversal) {
            Ok(Some(reference)) => {
                let rest = reference.remaining.len();
                format!(
                    "{:?} {} {rest} {}",
                    reference.subject,
                    reference.key,
                    snippet(reference.span)
                )
            }
            Ok(None) => "nothing".to_owned(),
            Err(diag) => format!("{} @ {}", diag.summary, snippet(diag.subject.unwrap())),
        };
        assert_eq!(actual, expected, "{text}");
    }

    #[test]
    fn subjects() {
        check("var.a.b[0]", "Var(\"a\")  2 var.a");
        check(
            "module.m[\"k\"].out.x",
            "Module { call: \"m\", output: Some(\"out\") } [\"k\"] 1 module.m[\"k\"].out",
        );
        check("self.id", "SelfRef  1 self");
        check("string", "nothing");
        check("each.value.x", "Each(\"value\")  1 each.value");
    }

    #[test]
    fn malformed_references_are_errors() {
        check("var", "Invalid reference @ var");
        check("var[\"a\"]", "Invalid reference @ [\"a\"]");
        check("foo", "Invalid reference @ foo");
        check("data.x", "Invalid reference @ data.x");
        check("a.b[1.5]", "Invalid index key @ [1.5]");
        check("module.m[0][1]", "Invalid reference @ [1]");
    }
}
