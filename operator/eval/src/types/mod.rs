//! Type constraints, the defaults of their optional attributes, and descriptions of type mismatches.

pub(crate) mod constraint;
pub(crate) mod defaults;
pub(crate) mod difference;
