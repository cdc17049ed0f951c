//! The functions that an instrumented expression calls. They count its cost and reject unavailable values.
//!
//! [`super::instrument`] inserts these calls around each operand, because the `cel` crate has no cost limit of its own.
//! A value is *unavailable* if it is masked, unknown until the apply, or absent from the plan's JSON. An expression
//! that needs such a value must fail instead of returning a result.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicU64, Ordering},
    },
};

use cel::{
    Context, ExecutionError, FunctionContext,
    common::{
        types::{CelBool, CelString},
        value::{CowVal, Val},
    },
};
use regex::bytes::{Regex, RegexBuilder};

use super::{
    error::EvaluationError,
    value::{Contents, Obstacle, as_unavailable},
};

/// The size limit of a compiled regex. It bounds both the compile time and the matching time per byte.
const MAX_REGEX_BYTES: usize = 64 << 10;
const MAX_PATTERN_BYTES: usize = 512;
const REGEX_COMPILE_COST: u64 = 20_000;
const REGEX_COST_PER_BYTE: u64 = 2;

pub(super) const READ: &str = "@read";
pub(super) const COPY: &str = "@copy";
pub(super) const USE: &str = "@use";
pub(super) const MATCHES: &str = "@matches";
pub(super) const SPLIT: &str = "@split";
pub(super) const IS_UNKNOWN: &str = "isUnknown";

/// What an operation does with an operand.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Access {
    /// Looks only at the top level, which must be available.
    Read,
    /// Copies the value. Only its top level must be available.
    Copy,
    /// Depends on the whole value, all of which must be available.
    Use,
}

impl Access {
    pub(super) fn function(self) -> &'static str {
        match self {
            Self::Read => READ,
            Self::Copy => COPY,
            Self::Use => USE,
        }
    }
}

type Function = Box<
    dyn for<'c, 'v> Fn(&mut FunctionContext<'c, 'v>) -> Result<CowVal<'c, 'v>, ExecutionError> + Send + Sync,
>;

/// Adds up the cost of the expressions that one evaluator runs.
pub(super) struct Meter {
    limit: u64,
    spent: AtomicU64,
    /// The compiled regexes, by pattern.
    patterns: Mutex<BTreeMap<String, Result<Regex, String>>>,
}

impl Meter {
    pub(super) fn new(limit: u64) -> Self {
        Self {
            limit,
            spent: AtomicU64::new(0),
            patterns: Mutex::default(),
        }
    }

    pub(super) fn register(self: &Arc<Self>, context: &mut Context<'_, '_>) {
        // Registration fails only for the name of a standard function.
        let mut add = |name: &str, function: Function| drop(context.add_function(name, function));

        for access in [Access::Read, Access::Copy, Access::Use] {
            add(access.function(), self.clone().access_function(access));
        }
        add(SPLIT, self.clone().split_function());
        add(MATCHES, self.clone().matches_function());
        add(IS_UNKNOWN, Box::new(is_unknown));
    }

    /// The function `@read`, `@copy` or `@use`. It charges for its argument, and returns it if it is available.
    fn access_function(self: Arc<Self>, access: Access) -> Function {
        Box::new(move |call| {
            let value = argument(call)?;
            self.access(&*value, access)
                .map_err(EvaluationError::into_execution)?;
            Ok(value)
        })
    }

    /// The function that wraps the string before a `split`, and returns it. It charges for each byte, because splitting can
    /// create one value per byte.
    fn split_function(self: Arc<Self>) -> Function {
        Box::new(move |call| {
            let value = argument(call)?;
            let length = value
                .downcast_ref::<CelString>()
                .map_or(0, |text| text.inner().len());
            self.charge(length as u64).map_err(|error| call.error(error))?;
            Ok(value)
        })
    }

    /// Replaces CEL's `matches`, which has no limits.
    fn matches_function(self: Arc<Self>) -> Function {
        Box::new(move |call| {
            let operands = call.this.iter().chain(&call.args);
            let texts: Vec<_> = operands.map(|value| value.downcast_ref::<CelString>()).collect();
            let [Some(text), Some(pattern)] = texts[..] else {
                return Err(call.error("matches needs a string and a pattern"));
            };

            let is_match = self
                .matches(text.inner(), pattern.inner())
                .map_err(|error| call.error(error))?;
            Ok(CowVal::owned(CelBool::from(is_match)))
        })
    }

    /// Fails if the limit is exceeded.
    pub(super) fn check(&self) -> Result<(), String> {
        if self.spent.load(Ordering::Relaxed) > self.limit {
            return Err(format!(
                "the expression exceeded its cost limit of {}; avoid nested loops over large lists",
                self.limit
            ));
        }
        Ok(())
    }

    pub(super) fn charge(&self, cost: u64) -> Result<(), String> {
        self.spent.fetch_add(cost, Ordering::Relaxed);
        self.check()
    }

    fn access(&self, value: &dyn Val, access: Access) -> Result<(), EvaluationError> {
        self.charge(1)?;
        if let Some(unavailable) = as_unavailable(value) {
            return Err(unavailable.into());
        }

        // Reading the top level of a value costs nothing more. A string is the exception, because `size` takes linear time.
        if access == Access::Read && value.downcast_ref::<CelString>().is_none() {
            return Ok(());
        }
        let contents = Contents::of(value);
        self.charge(contents.size)?;
        match &contents.unavailable {
            Some(unavailable) if access == Access::Use => Err(unavailable.into()),
            _ => Ok(()),
        }
    }

    fn matches(&self, text: &str, pattern: &str) -> Result<bool, String> {
        self.charge(text.len() as u64 * REGEX_COST_PER_BYTE)?;
        let mut patterns = self.patterns.lock().unwrap_or_else(PoisonError::into_inner);
        if !patterns.contains_key(pattern) {
            self.charge(REGEX_COMPILE_COST)?;
        }

        let regex = patterns
            .entry(pattern.to_owned())
            .or_insert_with(|| compile(pattern));
        regex
            .as_ref()
            .map(|regex| regex.is_match(text.as_bytes()))
            .map_err(Clone::clone)
    }
}

/// The function `isUnknown`. It fails for a masked value, because a plan's JSON does not show whether that value is known.
fn is_unknown<'c, 'v>(call: &mut FunctionContext<'c, 'v>) -> Result<CowVal<'c, 'v>, ExecutionError> {
    let value = argument(call)?;
    match as_unavailable(&*value) {
        Some(masked) if masked.obstacle == Obstacle::Masked => {
            Err(EvaluationError::from(masked).into_execution())
        }
        unavailable => Ok(CowVal::owned(CelBool::from(unavailable.is_some()))),
    }
}

/// Compiles a byte regex. Unicode classes are disabled, because no size limit bounds the cost of compiling them.
pub(super) fn compile(pattern: &str) -> Result<Regex, String> {
    // The flags of a group follow `(?`.
    let enables_unicode = pattern.split("(?").skip(1).any(|group| {
        group
            .chars()
            .take_while(|flag| !":)<".contains(*flag))
            .any(|flag| flag == 'u')
    });
    if enables_unicode || pattern.len() > MAX_PATTERN_BYTES {
        return Err(format!(
            "the pattern of matches uses the flag u or exceeds {MAX_PATTERN_BYTES} bytes"
        ));
    }

    RegexBuilder::new(pattern)
        .unicode(false)
        .size_limit(MAX_REGEX_BYTES)
        .build()
        .map_err(|error| match error {
            regex::Error::CompiledTooBig(_) => "the pattern of matches is too complex".to_owned(),
            _ => {
                "the pattern of matches is not a valid regular expression without Unicode classes".to_owned()
            }
        })
}

/// Takes the only argument of a call.
fn argument<'c, 'v>(call: &mut FunctionContext<'c, 'v>) -> Result<CowVal<'c, 'v>, ExecutionError> {
    let count = call.args.len();
    match call.args.pop() {
        Some(value) if count == 1 => Ok(value),
        _ => Err(ExecutionError::invalid_argument_count(1, count)),
    }
}
