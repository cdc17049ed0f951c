//! The interface through which callers supply values and functions.
//!
//! Like Terraform, the evaluator resolves every reference before it evaluates anything, so an undeclared name is an
//! error even in an unused branch. Iterators and template variables never reach the [`Scope`]. Lookups must be fast:
//! build each referenced object once and clone it, which is cheap.

pub(crate) mod cache;
pub(crate) mod constant;

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::{Diag, Diags};
use ashlar_funcs::{EmptyContext, FunctionContext};
use ashlar_value::{Dialect, Value, schema::ProviderSchema};

use self::cache::ExprCache;
use crate::{access, reference::Reference, suggest::did_you_mean};

/// Resolves references to values.
pub trait Scope: Sync {
    /// Reports static errors, such as undeclared names and invalid instance keys. All references are checked first, and
    /// none is looked up if any check fails.
    fn check(&self, reference: &Reference<'_>) -> Diags {
        let _ = reference;
        Diags::new()
    }

    /// Returns the value of the first [`Reference::consumed`] steps: a variable, or all instances of a resource or
    /// module call. The evaluator applies the remaining steps, including instance keys. An empty error stops the
    /// evaluation silently, for a failure that was reported elsewhere.
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags>;

    /// The context through which functions access files, time and randomness. The name is short for "capabilities".
    fn caps(&self) -> &dyn FunctionContext;

    /// Whether filesystem functions must return the same results during planning and apply.
    fn tracks_files(&self) -> bool {
        false
    }

    /// The cache for expressions that are evaluated once per instance. All scopes that share a cache must have the same
    /// [`Scope::caps`].
    fn cache(&self) -> Option<&ExprCache> {
        None
    }

    /// The language dialect of the expressions.
    fn dialect(&self) -> Dialect;

    /// Whether this is a console, in which `type` is available and `plantimestamp` is not.
    fn is_console(&self) -> bool {
        false
    }

    /// Returns the provider with this local name in `required_providers`, and its schema.
    fn provider(&self, local: &str) -> Option<(Provider, Arc<ProviderSchema>)> {
        let _ = local;
        None
    }

    /// Whether this is validation, during which no provider is configured.
    fn is_early(&self) -> bool {
        false
    }

    /// Whether a call to an unknown provider function yields an unknown value instead of an error. This is needed
    /// before providers are installed.
    fn tolerates_unknown_functions(&self) -> bool {
        false
    }
}

/// A scope that maps root names to fixed values, for tests, consoles and tools.
pub struct MapScope {
    roots: BTreeMap<Arc<str>, Value>,
    caps: Box<dyn FunctionContext>,
    dialect: Dialect,
}

impl MapScope {
    /// A scope without files, time and randomness.
    pub fn new<N: Into<Arc<str>>>(roots: impl IntoIterator<Item = (N, Value)>) -> Self {
        Self::with_caps(roots, EmptyContext)
    }

    /// A scope whose functions access files, time and randomness through `caps`.
    pub fn with_caps<N: Into<Arc<str>>>(
        roots: impl IntoIterator<Item = (N, Value)>,
        caps: impl FunctionContext + 'static,
    ) -> Self {
        Self {
            roots: roots
                .into_iter()
                .map(|(name, value)| (name.into(), value))
                .collect(),
            caps: Box::new(caps),
            dialect: Dialect::default(),
        }
    }

    /// Sets the dialect.
    #[must_use]
    pub fn in_dialect(self, dialect: Dialect) -> Self {
        Self { dialect, ..self }
    }

    /// A scope without any names.
    pub fn empty() -> Self {
        Self::new::<Arc<str>>([])
    }
}

impl Scope for MapScope {
    fn lookup(&self, reference: &Reference<'_>) -> Result<Value, Diags> {
        let traversal = reference.traversal;
        let Some(root) = self.roots.get(&traversal.root.name) else {
            let error = unknown_name(&traversal.root.name, std::iter::empty());
            return Err(error.at(traversal.root.span).into());
        };

        let steps = traversal
            .steps
            .get(..reference.consumed)
            .unwrap_or(&traversal.steps);
        Ok(access::follow(root.clone(), steps)?)
    }

    fn caps(&self) -> &dyn FunctionContext {
        &*self.caps
    }

    fn dialect(&self) -> Dialect {
        self.dialect
    }
}

pub(crate) fn unknown_name<'n>(name: &str, known: impl Iterator<Item = &'n str>) -> Diag {
    let hint = did_you_mean(name, known);
    let detail = format!("The name {name:?} is not defined in this context.{hint}");
    Diag::error("Unknown variable", detail)
}
