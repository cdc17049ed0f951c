//! Resolves names: references through the scope, and local names through a chain of frames.
//!
//! Before an evaluation starts, [`resolve_references`] asks the caller's [`Scope`] for each object that the expression
//! refers to. For `aws_vpc.a.id`, that is the value of `aws_vpc.a`, which *covers* the step `.a`. The evaluator applies
//! the remaining step, `.id`, itself.
//!
//! Local names, such as the variables of a `for` expression, exist only during the evaluation. Each construct that
//! binds some adds a [`Frame`], and they take precedence over references.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use ashlar_diag::Diags;
use ashlar_syntax::Traversal;
use ashlar_value::Value;

use crate::{reference::find::parse_references, scope::Scope};

/// Maps the memory address of each traversal to its resolved value and the number of steps that the value covers.
pub(crate) type ResolvedReferences = HashMap<usize, (Value, usize)>;

/// Checks all references, and then looks them up. Returns `None` on error.
pub(crate) fn resolve_references(
    traversals: &[&Traversal],
    scope: &dyn Scope,
    diags: &mut Diags,
) -> Option<ResolvedReferences> {
    let (references, errors) = parse_references(traversals);
    diags.extend(errors);

    let mut checks = Diags::new();
    for reference in &references {
        checks.extend(scope.check(reference));
    }
    let stop = checks.has_errors();
    diags.extend(checks);
    if stop {
        return None;
    }

    let mut resolved = ResolvedReferences::with_capacity(references.len());
    let mut failed = diags.has_errors();
    for reference in &references {
        match scope.lookup(reference) {
            Ok(value) => {
                resolved.insert(address(reference.traversal), (value, reference.consumed));
            }
            Err(errors) => {
                failed = true;
                diags.extend(errors);
            }
        }
    }
    (!failed).then_some(resolved)
}

/// Identifies a traversal by its location in memory, which is stable while its syntax tree is borrowed.
pub(super) fn address(traversal: &Traversal) -> usize {
    std::ptr::from_ref(traversal) as usize
}

/// The source of the names that no [`Frame`] binds.
pub(crate) enum RootNames<'a> {
    /// The references of a module, resolved in advance.
    Module {
        scope: &'a dyn Scope,
        resolved: ResolvedReferences,
    },
    /// A fixed set of names, such as the variables of a template.
    Plain {
        names: &'a BTreeMap<Arc<str>, Value>,
        /// The scope of the module that renders the template. It supplies only functions.
        scope: Option<&'a dyn Scope>,
    },
    /// No names are available.
    Constant,
}

/// Local names, innermost first.
pub(crate) struct Frame<'f> {
    pub(crate) parent: Option<&'f Frame<'f>>,
    pub(crate) binding: Binding<'f>,
}

/// The names that one frame binds.
pub(crate) enum Binding<'f> {
    /// Names and their values. The last of several equal names wins.
    List(&'f [(Arc<str>, Value)]),
    /// The current element of a splat.
    Item(Value),
}

impl<'f> Frame<'f> {
    pub(crate) const EMPTY: Frame<'static> = Frame::with_locals(&[]);

    pub(crate) const fn with_locals(locals: &'f [(Arc<str>, Value)]) -> Self {
        Frame {
            parent: None,
            binding: Binding::List(locals),
        }
    }

    /// Creates a frame that is nested in this one.
    pub(crate) fn child(&'f self, binding: Binding<'f>) -> Self {
        Frame {
            parent: Some(self),
            binding,
        }
    }

    pub(crate) fn lookup(&self, name: &str) -> Option<&Value> {
        let mut frame = Some(self);
        while let Some(current) = frame {
            if let Binding::List(list) = &current.binding
                && let Some((_, value)) = list.iter().rev().find(|(known, _)| &**known == name)
            {
                return Some(value);
            }
            frame = current.parent;
        }
        None
    }

    pub(super) fn splat_element(&self) -> Option<&Value> {
        match &self.binding {
            Binding::Item(value) => Some(value),
            Binding::List(_) => self.parent?.splat_element(),
        }
    }
}
