//! Released names that have since been replaced.

use ashlar_diag::{Diags, Span};
use ashlar_syntax::Body;

#[doc(hidden)]
pub use crate::{
    CONDITION_SHAPE as CONDITION, ConstantContext as Constants, ErrorCause as Blame, ShapeContent as Split,
    VARIABLE_SHAPE as VARIABLE, VariableInput as Given, decode_constant as constant,
    describe_references as named, format_value as show, module_call_arguments as arguments_of_call,
    nested_bodies as made_blocks, static_items as written,
};

#[doc(hidden)]
pub mod undeclared {
    pub use crate::reference_errors::{invalid_self as no_self, self_referencing_local as own_local, *};
}

#[doc(hidden)]
impl crate::CheckRule {
    pub fn judge_form(&self, scope: &dyn crate::Scope) -> Diags {
        self.validate_for_check(scope)
    }
}

#[doc(hidden)]
impl crate::Shape {
    pub fn split_where(&self, body: Body, open: Option<Span>, complete: bool, diags: &mut Diags) -> Split {
        self.split_with_required(body, open, complete, diags)
    }

    pub fn content_where(&self, body: Body, open: Option<Span>, complete: bool, diags: &mut Diags) -> Split {
        self.content_with_required(body, open, complete, diags)
    }
}
