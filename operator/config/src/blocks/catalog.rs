//! Lists the shape of every built-in block, for generating the language reference.
//!
//! A decoder accepts only the items in its [`Shape`], so the list is complete.

use ashlar_eval::{CONDITION_SHAPE, Shape, VARIABLE_SHAPE};

use super::{
    action, backend, call, check, lifecycle, opentofu, output, provider, provisioner, query, refactor,
    resource, terraform,
};

/// The shape of a block, and the source file that decodes it.
pub struct BlockSpec {
    /// The path of the block, such as `resource.lifecycle`. It is empty for the top level of a file.
    pub block: &'static str,
    /// The source file, relative to `operator/`.
    pub file: &'static str,
    /// The shape in the Terraform dialect.
    pub shape: Shape,
    /// The shape in the OpenTofu dialect.
    pub opentofu: Shape,
}

const CONDITION_FILE: &str = "eval/src/condition.rs";

/// The shape of a block in a dialect that does not have it.
const UNSUPPORTED: Shape = Shape {
    required: &[],
    optional: &[],
    blocks: &[],
};

const fn shared(block: &'static str, file: &'static str, shape: Shape) -> BlockSpec {
    per_dialect(block, file, shape, shape)
}

const fn per_dialect(block: &'static str, file: &'static str, shape: Shape, opentofu: Shape) -> BlockSpec {
    BlockSpec {
        block,
        file,
        shape,
        opentofu,
    }
}

/// Every block whose shape the language defines.
pub const BLOCK_SPECS: &[BlockSpec] = &[
    per_dialect("", "config/src/blocks/mod.rs", super::FILE, super::OPENTOFU_SHAPE),
    per_dialect(
        "terraform",
        "config/src/blocks/terraform.rs",
        terraform::SHAPE,
        terraform::OPENTOFU_SHAPE,
    ),
    per_dialect(
        "terraform.encryption",
        "config/src/blocks/opentofu.rs",
        UNSUPPORTED,
        opentofu::ENCRYPTION,
    ),
    shared(
        "terraform.backend \"local\"",
        "config/src/blocks/backend.rs",
        backend::LOCAL_BACKEND,
    ),
    shared("provider", "config/src/blocks/provider.rs", provider::SHAPE),
    shared("variable", "eval/src/variable/declaration.rs", VARIABLE_SHAPE),
    shared("variable.validation", CONDITION_FILE, CONDITION_SHAPE),
    per_dialect(
        "output",
        "config/src/blocks/output.rs",
        output::OUTPUT,
        output::OPENTOFU_SHAPE,
    ),
    shared("output.precondition", CONDITION_FILE, CONDITION_SHAPE),
    per_dialect(
        "module",
        "config/src/blocks/call.rs",
        call::SHAPE,
        call::OPENTOFU_SHAPE,
    ),
    per_dialect(
        "module.lifecycle",
        "config/src/blocks/call.rs",
        UNSUPPORTED,
        call::LIFECYCLE,
    ),
    shared("resource", "config/src/blocks/resource.rs", resource::RESOURCE),
    shared("data", "config/src/blocks/resource.rs", resource::DATA),
    shared("ephemeral", "config/src/blocks/resource.rs", resource::DATA),
    per_dialect(
        "resource.lifecycle",
        "config/src/blocks/lifecycle.rs",
        lifecycle::SHAPE,
        lifecycle::OPENTOFU_SHAPE,
    ),
    shared("resource.lifecycle.precondition", CONDITION_FILE, CONDITION_SHAPE),
    shared(
        "resource.lifecycle.postcondition",
        CONDITION_FILE,
        CONDITION_SHAPE,
    ),
    per_dialect(
        "resource.lifecycle.action_trigger",
        "config/src/blocks/action.rs",
        action::TRIGGER,
        UNSUPPORTED,
    ),
    shared(
        "resource.provisioner",
        "config/src/blocks/provisioner.rs",
        provisioner::SHAPE,
    ),
    per_dialect(
        "action",
        "config/src/blocks/action.rs",
        action::SHAPE,
        UNSUPPORTED,
    ),
    shared("check", "config/src/blocks/check.rs", check::SHAPE),
    shared("check.assert", CONDITION_FILE, CONDITION_SHAPE),
    shared("moved", "config/src/blocks/refactor.rs", refactor::MOVED),
    per_dialect(
        "removed",
        "config/src/blocks/refactor.rs",
        refactor::REMOVED,
        refactor::REMOVED_OPENTOFU,
    ),
    shared(
        "removed.lifecycle",
        "config/src/blocks/refactor.rs",
        refactor::REMOVED_LIFECYCLE,
    ),
    shared("import", "config/src/blocks/refactor.rs", refactor::IMPORT),
    shared("query file", "config/src/blocks/query.rs", query::FILE),
    shared("list", "config/src/blocks/query.rs", query::LIST),
    per_dialect(
        "language",
        "config/src/blocks/opentofu.rs",
        UNSUPPORTED,
        opentofu::LANGUAGE,
    ),
    per_dialect(
        "language.compatible_with",
        "config/src/blocks/opentofu.rs",
        UNSUPPORTED,
        opentofu::COMPATIBLE_WITH,
    ),
];
