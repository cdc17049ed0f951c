//! Decodes the blocks that change which object in the state an address refers to.
//!
//! `moved` gives an object a new address, `removed` destroys or forgets an object whose block was deleted, and `import`
//! adopts an existing object. Each block is appended to a list in the module, and planning acts on it later.
//!
//! Behavior reference: Terraform `configs/moved.go`, `removed.go`, `import.go`.

use std::iter::successors;

use ashlar_addr::{Mode, ModuleInstance, ResourceInstance};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::Shape;
use ashlar_syntax::{Block, Expr, ExprKind};
use ashlar_value::Dialect;

use super::{provisioner, reader::Reader, references::provider_ref};
use crate::model::{Import, Moved, Provisioner, Removed};
use crate::parse::{address, static_expr};
use crate::rules::import_target::operand;

pub(crate) const MOVED: Shape = Shape {
    required: &["from", "to"],
    optional: &[],
    blocks: &[],
};

pub(crate) const REMOVED: Shape = Shape {
    required: &["from"],
    optional: &[],
    blocks: &[
        ("connection", &[]),
        ("lifecycle", &[]),
        ("provisioner", &["type"]),
    ],
};

pub(crate) const REMOVED_OPENTOFU: Shape = Shape {
    required: &["from"],
    optional: &[],
    blocks: &[("lifecycle", &[]), ("provisioner", &["type"])],
};

pub(crate) const REMOVED_LIFECYCLE: Shape = Shape {
    required: &[],
    optional: &["destroy"],
    blocks: &[],
};

pub(crate) const IMPORT: Shape = Shape {
    required: &["to"],
    optional: &["for_each", "id", "identity", "provider"],
    blocks: &[],
};

/// Decodes a `moved` block. Its two addresses must be of the same kind: both resources, or both modules.
pub(super) fn moved(block: &mut Reader<'_>) {
    let parse_address = |expr: &Expr| address::parse_endpoint(&static_expr::traversal(expr)?);
    let [Some(from), Some(to)] = ["from", "to"].map(|name| block.parse(name, parse_address)) else {
        return;
    };

    let is_same_kind = from.resource.is_some() == to.resource.is_some();
    if !is_same_kind {
        // The mismatch is reported only if the block has no other error.
        if !block.has_errors() {
            block.error(
                "Invalid \"moved\" addresses",
                "A resource cannot move to a module address, or a module to a resource address. Use the same \
                 kind of address in from and to.",
            );
        }
        return;
    }

    if block.builder.overriding {
        return reject_override(block, "moved");
    }
    if !block.has_errors() {
        let header = block.header;
        block.builder.module.moved.push(Moved { from, to, header });
    }
}

/// Reports that an override file cannot contain a block of the type `kind`.
fn reject_override(block: &mut Reader<'_>, kind: &str) {
    let detail = format!(
        "An override file cannot contain {kind} blocks. Move this block to a regular configuration file."
    );
    block.error(format!("Cannot override '{kind}' blocks"), detail);
}

/// Decodes a `removed` block. Its `from` argument names a managed resource or a whole module.
pub(super) fn removed(block: &mut Reader<'_>) {
    let from = block.parse("from", |expr| address::removed(&static_expr::traversal(expr)?));
    let names_resource = from.as_ref().is_some_and(|(_, resource)| resource.is_some());
    if !names_resource {
        reject_provisioners(block);
    }

    let connection = block.connection("removed block");
    let provisioners = provisioner::decode_all(block);
    let summary = block.builder.by_dialect(
        "Invalid provisioner block",
        "Invalid \"removed.provisioner\" block",
    );
    for provisioner in provisioners.iter().filter(|provisioner| !provisioner.on_destroy) {
        let detail = "A provisioner in a removed block must set when = destroy.";
        block.builder.error(summary, detail, provisioner.header);
    }

    let destroy = read_destroy(block, &provisioners);

    // In an override file, the block is checked for errors and then dropped. Unlike `moved` and `import`, it is not
    // rejected.
    if !block.builder.overriding
        && let Some((module, resource)) = from
    {
        block.builder.module.removed.push(Removed {
            module,
            resource,
            destroy,
            connection,
            provisioners,
            header: block.header,
        });
    }
}

/// Returns whether a `removed` block destroys its objects. By default, Terraform does and OpenTofu does not.
fn read_destroy(block: &mut Reader<'_>, provisioners: &[Provisioner]) -> bool {
    match block.dialect {
        Dialect::Terraform => {
            // Terraform accepts several `lifecycle` blocks, and uses the last value.
            let mut destroy = None;
            for inner in block.blocks("lifecycle") {
                destroy = block.enter(inner, &REMOVED_LIFECYCLE).bool("destroy").or(destroy);
            }
            destroy.unwrap_or(true)
        }
        Dialect::OpenTofu => {
            let destroy = block
                .lifecycle(&REMOVED_LIFECYCLE)
                .and_then(|mut inner| inner.bool("destroy"));
            if !block.has_errors()
                && let Some(warning) = retention_warning(destroy, provisioners)
            {
                block.builder.diags.push(warning.at(block.header));
            }
            destroy == Some(true)
        }
    }
}

/// Reports and removes the `connection` and `provisioner` blocks of a `removed` block that does not name a resource.
/// Terraform reports each error at the nested block, and OpenTofu at the `removed` block.
fn reject_provisioners(block: &mut Reader<'_>) {
    for kind in ["connection", "provisioner"] {
        if block.dialect == Dialect::Terraform {
            let detail = "Provisioner and connection blocks are only allowed when the removed block refers \
                to a managed resource.";
            block.forbid(kind, Block::header, &format!("Invalid {kind} block"), detail);
        } else {
            for _ in block.blocks(kind) {
                let detail = "A removed block that refers to a module cannot contain provisioners.";
                block.error("Invalid \"removed\" block", detail);
            }
        }
    }
}

/// OpenTofu's warning for a `removed` block that may be expected to destroy its objects, but does not.
fn retention_warning(destroy: Option<bool>, provisioners: &[Provisioner]) -> Option<Diag> {
    match (destroy, provisioners) {
        (None, _) => Some(Diag::warning(
            "Missing lifecycle from the removed block",
            "Without a lifecycle block, the objects are removed from the state but not destroyed. Add a \
             lifecycle block that sets destroy to true or false.",
        )),
        (Some(false), [_, ..]) => Some(Diag::warning(
            "Removed block provisioners will not be executed",
            "These provisioners will not run because the objects are only removed from the state. Set \
             destroy = true, or remove the provisioners.",
        )),
        _ => None,
    }
}

/// Decodes an `import` block, and reports it if an earlier one in the module has the same target.
pub(super) fn import(block: &mut Reader<'_>) {
    // The block is read first, so that its own errors are reported in an override file too.
    let decoded = read_import(block);
    if block.builder.overriding {
        return reject_override(block, "import");
    }
    let Some((target, import)) = decoded else { return };

    // A target with a computed key, such as `a.b[each.key]`, can be compared only during planning. `operand` returns
    // `Some` only for such a target, because any other target is a plain traversal.
    let has_computed_key = operand(&import.to).is_some();
    if !has_computed_key && !block.builder.imported.insert(target.clone()) {
        let config = target.resource.config();
        let summary = format!("Duplicate import configuration for \"{config}\"");
        let detail = "Another import block has the same target. Remove one of the blocks.";
        block.builder.error(summary, detail, import.to.span);
    }
    block.builder.module.imports.push(import);
}

/// Returns the address that [`static_target`] finds in `to`, and the decoded block. Returns `None` if `to` is missing or
/// is not the address of a resource, or if the block has an unsupported item.
fn read_import(block: &mut Reader<'_>) -> Option<(ResourceInstance, Import)> {
    // If `to` is missing or names no resource, `target` stays `None`, and the other arguments are still checked.
    let mut target = None;
    if let Some(argument) = block.content.take("to") {
        let to = block
            .diags()
            .take(static_expr::parse_json_string(&argument.expr))?;
        if block.has_errors() {
            return None;
        }

        let instance = block.diags().take(static_target(&to));
        let mode = instance.as_ref().map(|instance| instance.resource.resource.mode);
        if mode != Some(Mode::Managed) {
            let detail = "The to argument must be the address of a managed resource.";
            block
                .builder
                .error("Invalid import address", detail, argument.span);
        }
        target = instance.map(|instance| (instance, to));
    }

    let id = block.expr("id");
    let identity = block.expr("identity");
    if id.is_some() == identity.is_some() {
        let detail = match id {
            Some(_) => "An import block cannot set both id and identity. Remove one of them.",
            None => "An import block must set either id or identity.",
        };
        block.error("Invalid import block", detail);
    }

    let provider_argument = block.content.take("provider");
    let provider_span = provider_argument.as_ref().map(|argument| argument.span);
    let provider = provider_argument.and_then(|argument| provider_ref(block, &argument.expr));

    let (target, to) = target?;
    let config = target.resource.config();
    if !config.module.is_root()
        && let Some(span) = provider_span
    {
        let detail = "The target is in a child module, which determines its provider. Remove the provider \
            argument from the import block.";
        block
            .builder
            .error("Invalid import provider argument", detail, span);
    }

    let import = Import {
        id,
        identity,
        to,
        resource: (config.module, config.resource),
        for_each: block.expr("for_each"),
        provider,
        provider_span,
        header: block.header,
    };
    Some((target, import))
}

/// Returns the address in a `to` argument without its computed keys. For example, `module.a[each.key].b.c["x"]` yields
/// `module.a.b.c["x"]`.
fn static_target(to: &Expr) -> Result<ResourceInstance, Diags> {
    // The parser nests each computed key, and the steps after it, as a *suffix* around the expression to its left.
    // Unwrapping them lists the suffixes from right to left, and ends with the leading traversal (`module.a`).
    let mut suffixes: Vec<_> = successors(Some(to), |expr| operand(expr)).collect();
    let head = suffixes.pop().unwrap_or(to);
    let mut traversal = static_expr::traversal(head)?;
    for suffix in suffixes.iter().rev() {
        if let ExprKind::Relative { steps, .. } = &suffix.kind {
            traversal.steps.extend_from_slice(steps);
        }
    }

    let target = address::parse_endpoint(&traversal)?;
    let detail = "Expected the address of a resource instance, such as TYPE.NAME or module.NAME.TYPE.NAME.";
    let (resource, key) = target
        .resource
        .ok_or_else(|| Diag::error("Invalid address", detail).at(target.span))?;
    Ok(resource
        .within(ModuleInstance(target.module.into()))
        .instance(key))
}
