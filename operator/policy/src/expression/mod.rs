//! Boolean CEL expressions with a cost limit and unavailable values.
//!
//! A value is *unavailable* if it is masked, unknown until the apply, or absent from the plan's JSON. An expression
//! that needs one must fail instead of returning a result.
//!
//! The `cel` crate has neither cost limits nor unavailable values. Each operand of a parsed expression is therefore
//! wrapped in a call that adds up the cost and rejects such values. For example, `plan.deletes > 0` becomes
//! `@read(@use(@read(plan).deletes) > @use(0))`.
//!
//! | Module | Purpose |
//! |---|---|
//! | `instrument`, `meter` | Inserts these calls, and implements them |
//! | `value`, `error` | The CEL values for the parts of a plan, and the errors of an evaluation |
//! | `check`, `types` | Finds probable mistakes by inferring types, which `cel` does not do. It does not affect the evaluation |
//! | `predict` | Evaluates an expression for plans that do not exist yet |

mod check;
mod error;
mod instrument;
mod meter;
pub(crate) mod predict;
mod types;
pub(crate) mod value;

use std::sync::{Arc, LazyLock};

use cel::{
    Context, Env, IdedExpr, Value, common::types::CelBool, context::VariableResolver, parser::PrattParser,
};

use self::meter::Meter;
pub use self::types::NameKind;
pub(crate) use self::{
    check::Report,
    error::{ErrorKind, EvaluationError},
};

const MAX_LENGTH: usize = 4096;
const MAX_PARSER_DEPTH: u16 = 32;

static ENV: LazyLock<Arc<Env>> = LazyLock::new(|| {
    let mut env = Env::stdlib();
    // Ignore the error: only conflicting declarations cause it, and a test would detect the missing functions.
    let _ = env.add_extension(cel::extensions::strings);
    Arc::new(env)
});

/// The name of a variable, and the names of its fields. If the list is empty, an expression may select any field.
pub(crate) type Variable = (&'static str, &'static [&'static str]);

/// A parsed and instrumented expression.
pub(crate) struct Expression {
    tree: IdedExpr,
    source: String,
}

impl Expression {
    /// Fails on a syntax error, or on a function, variable or field that does not exist.
    pub(crate) fn compile(source: &str, variables: &[Variable]) -> Result<Self, String> {
        let mut tree = parse(source)?;
        instrument::instrument(&mut tree, variables)?;
        Ok(Self {
            tree,
            source: source.to_owned(),
        })
    }
}

/// Checks an expression against the types and allowed values of `variables`. The report is empty if parsing fails.
pub(crate) fn check(source: &str, variables: &[Variable]) -> Report {
    parse(source)
        .map(|tree| check::check(&tree, variables))
        .unwrap_or_default()
}

fn parse(source: &str) -> Result<IdedExpr, String> {
    if source.chars().count() > MAX_LENGTH {
        return Err(format!("the expression is longer than {MAX_LENGTH} characters"));
    }

    let parser = PrattParser::new()
        .max_recursion_depth(MAX_PARSER_DEPTH)
        .enable_optional_syntax(true);
    parser
        .parse(source)
        .map_err(|errors| match errors.errors.first() {
            Some(error) => format!(
                "invalid expression at line {}, column {}: {}",
                error.pos.0, error.pos.1, error.msg
            ),
            None => "invalid expression".to_owned(),
        })
}

/// Evaluates expressions until their total cost reaches a limit.
pub(crate) struct Evaluator<'v> {
    context: Context<'v, 'v>,
    meter: Arc<Meter>,
}

impl<'v> Evaluator<'v> {
    pub(crate) fn new(cost_limit: u64) -> Self {
        let meter = Arc::new(Meter::new(cost_limit));
        let mut context = Context::with_env(ENV.clone());
        meter.register(&mut context);
        Self { context, meter }
    }

    pub(crate) fn evaluate(
        &self,
        expression: &Expression,
        variables: &dyn VariableResolver,
    ) -> Result<bool, EvaluationError> {
        let mut scope = self.context.new_inner_scope();
        scope.set_variable_resolver(variables);
        let result = Value::resolve_val(&expression.tree, &scope);

        // Exceeding the cost limit fails an operand, but `||`, `&&` and `all` can discard that error. The limit is
        // therefore checked again.
        self.meter.check()?;
        let value = result.map_err(|error| EvaluationError::of_execution(error, &expression.source))?;
        match value.downcast_ref::<CelBool>() {
            Some(boolean) => Ok(*boolean.inner()),
            None => Err(format!(
                "the result has type {}, but must be a bool",
                value.get_type().name()
            )
            .into()),
        }
    }
}

#[cfg(test)]
mod tests;
