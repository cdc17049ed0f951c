//! Parses a traversal to the object that it refers to. The scope later checks that the object exists.
//!
//! Behavior reference: Terraform `internal/addrs/parse_ref.go`.

pub mod errors;
pub(crate) mod find;

use std::sync::Arc;

use ashlar_addr::{InstanceKey, Mode, Resource};
use ashlar_diag::{Diag, Span};
use ashlar_syntax::{Ident, Literal, Step, Traversal};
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

impl Subject {
    /// The term for one instance in messages, or `None` if the subject takes no instance key.
    fn instance_noun(&self) -> Option<&'static str> {
        match self {
            Self::Action { .. } => Some("action"),
            Self::List { .. } => Some("list resource"),
            Self::Module { .. } => Some("module instance"),
            Self::Resource(_) => Some("resource instance"),
            _ => None,
        }
    }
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
        let Traversal { root, steps } = traversal;
        if steps.is_empty() && matches!(&*root.name, "any" | "bool" | "number" | "string") {
            return Ok(None);
        }

        let (consumed, mut subject) = parse_subject(traversal)?;
        let (key, mut remaining) = match steps.get(consumed..).unwrap_or_default() {
            [Step::Index { key, span }, rest @ ..] if let Some(noun) = subject.instance_noun() => {
                (instance_key(key, noun, *span)?, rest)
            }
            rest => (InstanceKey::None, rest),
        };
        if let Subject::Module { output, .. } = &mut subject {
            *output = remaining.split_off_first().map(output_name).transpose()?;
        }

        let last = steps.iter().nth_back(remaining.len());
        let span = last.map_or(root.span, |step| root.span.to(step.span()));
        Ok(Some(Self {
            subject,
            key,
            consumed,
            remaining,
            span,
            traversal,
        }))
    }
}

/// Returns the number of steps that identify the subject, and the subject. The `output` of a module is left as `None`,
/// for the caller to set.
#[inline]
fn parse_subject(traversal: &Traversal) -> Result<(usize, Subject), Diag> {
    let Traversal { root, steps } = traversal;
    let resource = |mode, kind, name| Subject::Resource(Resource { mode, kind, name });
    let name = || match steps.first() {
        Some(Step::Attr { name, .. }) => Ok(name.clone()),
        _ => Err(malformed(traversal, &["NAME"])),
    };
    let typed = |subject: &dyn Fn(Arc<str>, Arc<str>) -> Subject| match &**steps {
        [Step::Attr { name: kind, .. }, Step::Attr { name, .. }, ..] => {
            Ok(subject(kind.clone(), name.clone()))
        }
        _ => Err(malformed(traversal, &["TYPE", "NAME"])),
    };

    Ok(match &*root.name {
        "arg" | "lazy" | "template" => return Err(reserved(root)),
        "caller" => (0, Subject::Caller),
        "self" => (0, Subject::SelfRef),
        "count" => (1, Subject::Count(name()?)),
        "each" => (1, Subject::Each(name()?)),
        "local" => (1, Subject::Local(name()?)),
        "module" => (1, name().map(|call| Subject::Module { call, output: None })?),
        "path" => (1, Subject::Path(name()?)),
        "terraform" => (1, Subject::Terraform(name()?)),
        // OpenTofu's alias. Validation rejects it in the Terraform dialect.
        "tofu" if matches!(&*name()?, "applying" | "workspace") => (1, Subject::Terraform(name()?)),
        "var" => (1, Subject::Var(name()?)),
        "action" => (2, typed(&|kind, name| Subject::Action { kind, name })?),
        "data" => (2, typed(&|kind, name| resource(Mode::Data, kind, name))?),
        "ephemeral" => (2, typed(&|kind, name| resource(Mode::Ephemeral, kind, name))?),
        "list" => (2, typed(&|kind, name| Subject::List { kind, name })?),
        "resource" => (2, typed(&|kind, name| resource(Mode::Managed, kind, name))?),
        _ => (1, resource(Mode::Managed, root.name.clone(), name()?)),
    })
}

fn instance_key(key: &Literal, noun: &str, span: Span) -> Result<InstanceKey, Diag> {
    let expected = match key {
        Literal::String(text) => return Ok(InstanceKey::String(text.clone())),
        Literal::Number(text) => match Number::parse(text).and_then(|number| number.to_i64()) {
            Some(index) => return Ok(InstanceKey::Int(index)),
            None => "a whole number",
        },
        Literal::Bool(_) | Literal::Null => "a string or a whole number",
    };
    let detail = format!("The key of a {noun} must be {expected}.");
    Err(Diag::error("Invalid index key", detail).at(span))
}

fn output_name(step: &Step) -> Result<Arc<str>, Diag> {
    let detail = "A module instance cannot be indexed. Use a period followed by an output name.";
    match step {
        Step::Attr { name, .. } => Ok(name.clone()),
        Step::Index { span, .. } => Err(Diag::error(INVALID, detail).at(*span)),
    }
}

/// The error for a root that is not followed by one name for each of `placeholders`.
#[cold]
fn malformed(traversal: &Traversal, placeholders: &[&str]) -> Diag {
    let steps = traversal.steps.get(..placeholders.len()).unwrap_or_default();
    let index = steps.iter().find(|step| matches!(step, Step::Index { .. }));
    let detail = format!(
        "Expected a reference of the form {}.{}.",
        traversal.root.name,
        placeholders.join(".")
    );
    Diag::error(INVALID, detail).at(index.map_or(traversal.span(), Step::span))
}

#[cold]
fn reserved(Ident { name, span }: &Ident) -> Diag {
    let detail = format!(
        "Write resource.{name}.NAME if you mean a resource of type {name:?}. The language keeps the bare \
         word for later features."
    );
    Diag::error("Reserved symbol name", detail).at(*span)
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
