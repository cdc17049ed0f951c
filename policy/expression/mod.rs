//! Boolean CEL expressions with a cost limit and unavailable values.
//!
//! The `cel` crate has neither, so `instrument` wraps the nodes of an expression in calls to the functions of `meter`.

mod instrument;
mod meter;
pub(crate) mod value;

use std::sync::{Arc, LazyLock};

use cel::{
    Context, Env, ExecutionError, IdedExpr, Value, common::types::CelBool, context::VariableResolver,
    parser::PrattParser,
};

use self::meter::Meter;

const MAX_LENGTH: usize = 4096;
const MAX_PARSER_DEPTH: u16 = 32;

static ENV: LazyLock<Arc<Env>> = LazyLock::new(|| {
    let mut env = Env::stdlib();
    // This fails only for conflicting declarations, and a test calls the extension's functions.
    let _ = env.add_extension(cel::extensions::strings);
    Arc::new(env)
});

/// A parsed and instrumented expression.
pub(crate) struct Expression(IdedExpr);

impl Expression {
    /// Fails on a syntax error, or on a function or variable that does not exist.
    pub(crate) fn compile(source: &str, variables: &[&str]) -> Result<Self, String> {
        if source.chars().count() > MAX_LENGTH {
            return Err(format!("the expression is longer than {MAX_LENGTH} characters"));
        }
        let parser = PrattParser::new()
            .max_recursion_depth(MAX_PARSER_DEPTH)
            .enable_optional_syntax(true);
        let mut tree = parser.parse(source).map_err(|errors| match errors.errors.first() {
            Some(error) => format!("invalid expression at line {}, column {}: {}", error.pos.0, error.pos.1, error.msg),
            None => "invalid expression".to_owned(),
        })?;
        instrument::instrument(&mut tree, variables)?;
        Ok(Self(tree))
    }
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

    pub(crate) fn evaluate(&self, expression: &Expression, variables: &dyn VariableResolver) -> Result<bool, String> {
        let mut scope = self.context.new_inner_scope();
        scope.set_variable_resolver(variables);
        let result = Value::resolve_val(&expression.0, &scope);
        // `||`, `&&` and `all` can discard the error of an operand.
        self.meter.check()?;
        let value = result.map_err(describe)?;
        match value.downcast_ref::<CelBool>() {
            Some(boolean) => Ok(*boolean.inner()),
            None => Err(format!("the result has type {}, but must be a bool", value.get_type().name())),
        }
    }
}

fn describe(error: ExecutionError) -> String {
    match error {
        ExecutionError::FunctionError { function, message } if function.starts_with('@') => message,
        ExecutionError::NoSuchKey(key) => format!("there is no field {key:?}"),
        error => error.to_string(),
    }
}

#[cfg(test)]
mod tests;
