//! `moved`, `removed` and `import` blocks.
//!
//! Behavior reference: Terraform `configs/moved.go`, `removed.go`, `import.go`.

use ashlar_addr::{Mode, Module as ModuleAddr, Resource};
use ashlar_diag::{Diag, Diags};
use ashlar_eval::Shape;
use ashlar_syntax::{Block, Expr, ExprKind, Traversal};
use ashlar_value::Dialect;

use super::ModuleBuilder;
use super::common::{constant_bool, duplicate_lifecycle, provider_reference};
use super::provisioner::set_connection;
use crate::model::{Import, Moved, Provisioner, Removed};
use crate::parse::{address, static_expr};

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

impl ModuleBuilder {
    pub(crate) fn moved_block(&mut self, block: Block) {
        let header = block.header();
        let mut diags = Diags::new();
        let mut content = MOVED.content(block.body, Some(block.open), &mut diags);
        let mut endpoint = |name| {
            let attribute = content.take(name)?;
            let parsed = static_expr::traversal(&attribute.expr).and_then(|path| address::endpoint(&path));
            diags.take(parsed.map_err(Diags::from))
        };
        let endpoints = (endpoint("from"), endpoint("to"));
        if let (Some(from), Some(to)) = endpoints {
            if from.resource.is_some() == to.resource.is_some() {
                let moved = Moved { from, to, header };
                if self.overriding {
                    let detail = "An override file cannot contain moved blocks. Move this block to a \
                        regular configuration file.";
                    diags.push(Diag::error("Cannot override 'moved' blocks", detail).at(header));
                } else if !diags.has_errors() {
                    self.module.moved.push(moved);
                }
            } else if !diags.has_errors() {
                let detail = "A resource cannot move to a module address, or a module to a resource \
                    address. Use the same kind of address in from and to.";
                diags.push(Diag::error("Invalid \"moved\" addresses", detail).at(header));
            }
        }
        self.diags.extend(diags);
    }

    pub(crate) fn removed_block(&mut self, block: Block) {
        let header = block.header();
        let is_opentofu = self.module.dialect == Dialect::OpenTofu;
        let mut block_diags = Diags::new();
        let diags = &mut block_diags;
        let shape = if is_opentofu { REMOVED_OPENTOFU } else { REMOVED };
        let mut content = shape.content(block.body, Some(block.open), diags);
        let from = content.take("from").and_then(|attribute| {
            let parsed = static_expr::traversal(&attribute.expr).and_then(|path| address::removed(&path));
            diags.take(parsed.map_err(Diags::from))
        });
        let is_managed = matches!(&from, Some((_, Some(Resource { mode, .. }))) if *mode == Mode::Managed);
        // By default, OpenTofu only removes the objects from the state.
        let mut destroy = !is_opentofu;
        let mut is_destroy_set = false;
        let mut lifecycles = 0;
        let mut connection = None;
        let mut provisioners = Vec::new();
        for inner in content.blocks {
            match &*inner.kind.name {
                "lifecycle" if is_opentofu && lifecycles > 0 => diags.push(duplicate_lifecycle(&inner)),
                "lifecycle" => {
                    lifecycles += 1;
                    let mut lifecycle = REMOVED_LIFECYCLE.content(inner.body, Some(inner.open), diags);
                    let attribute = lifecycle.take("destroy");
                    is_destroy_set |= attribute.is_some();
                    let value = attribute.and_then(|attribute| constant_bool(&attribute.expr, diags));
                    destroy = value.unwrap_or(destroy);
                }
                _ if !is_managed && is_opentofu => {
                    let detail = "A removed block that refers to a module cannot contain provisioners.";
                    diags.push(Diag::error("Invalid \"removed\" block", detail).at(header));
                }
                kind if !is_managed => {
                    let summary = format!("Invalid {kind} block");
                    let detail = "Provisioner and connection blocks are only allowed when the removed \
                        block refers to a managed resource.";
                    diags.push(Diag::error(summary, detail).at(inner.header()));
                }
                "connection" => set_connection(&mut connection, inner, "removed block", diags),
                _ => {
                    let span = inner.header();
                    let Some(provisioner) = Provisioner::read(inner, diags) else {
                        continue;
                    };
                    if !provisioner.on_destroy {
                        let detail = "A provisioner in a removed block must set when = destroy.";
                        let summary = if is_opentofu {
                            "Invalid \"removed.provisioner\" block"
                        } else {
                            "Invalid provisioner block"
                        };
                        diags.push(Diag::error(summary, detail).at(span));
                    }
                    provisioners.push(provisioner);
                }
            }
        }
        if is_opentofu && !diags.has_errors() {
            diags.extend(
                removed_warning(is_destroy_set, destroy, !provisioners.is_empty())
                    .map(|diag| diag.at(header)),
            );
        }
        self.diags.extend(block_diags);
        // Terraform ignores `removed` blocks in override files.
        if let Some((module, resource)) = from.filter(|_| !self.overriding) {
            self.module.removed.push(Removed {
                module,
                resource,
                destroy,
                connection,
                provisioners,
                header,
            });
        }
    }

    pub(crate) fn import_block(&mut self, block: Block) {
        let header = block.header();
        let mut diags = Diags::new();
        let import = read_import(block, self.module.dialect, &mut diags);
        self.diags.extend(diags);
        if self.overriding {
            let detail = "An override file cannot contain import blocks. Move this block to a regular \
                configuration file.";
            return self.error("Cannot override 'import' blocks", detail, header);
        }
        let Some(import) = import else { return };
        if constant_target(&import.to).is_some_and(|endpoint| !self.imported.insert(endpoint)) {
            let (module, resource) = &import.resource;
            let dot = if module.is_root() { "" } else { "." };
            let summary = format!("Duplicate import configuration for \"{module}{dot}{resource}\"");
            let detail = "Another import block has the same target. Remove one of the blocks.";
            self.error(summary, detail, import.to.span);
        }
        self.module.imports.push(import);
    }
}

/// OpenTofu's warnings for a `removed` block that does not destroy its objects.
fn removed_warning(is_destroy_set: bool, destroy: bool, has_provisioners: bool) -> Option<Diag> {
    if !is_destroy_set {
        let detail = "Without a lifecycle block, the objects are removed from the state but not \
            destroyed. Add a lifecycle block that sets destroy to true or false.";
        return Some(Diag::warning("Missing lifecycle from the removed block", detail));
    }
    (!destroy && has_provisioners).then(|| {
        let detail = "These provisioners will not run because the objects are only removed from the \
            state. Set destroy = true, or remove the provisioners.";
        Diag::warning("Removed block provisioners will not be executed", detail)
    })
}

fn read_import(block: Block, dialect: Dialect, diags: &mut Diags) -> Option<Import> {
    let header = block.header();
    let mut content = IMPORT.content(block.body, Some(block.open), diags);
    let id = content.take_expr("id");
    let identity = content.take_expr("identity");
    let mut target = None;
    if let Some(attribute) = content.take("to") {
        let to = diags.take(static_expr::parse_json_string(&attribute.expr));
        let to = to.filter(|_| !diags.has_errors())?;
        let parsed = without_computed_keys(&to).and_then(|traversal| address::target(&traversal));
        let parsed = diags.take(parsed.map_err(Diags::from));
        if parsed
            .as_ref()
            .is_none_or(|(_, resource)| resource.mode != Mode::Managed)
        {
            let detail = "The to argument must be the address of a managed resource.";
            diags.push(Diag::error("Invalid import address", detail).at(attribute.span));
        }
        target = parsed.map(|parsed| (to, parsed));
    }
    let for_each = content.take_expr("for_each");
    let mut provider_span = None;
    let provider = content.take("provider").and_then(|attribute| {
        provider_span = Some(attribute.span);
        let in_module = target
            .as_ref()
            .is_some_and(|(_, (module, _)): &(Expr, (ModuleAddr, Resource))| !module.is_root());
        if in_module {
            let detail = "The target is in a child module, which determines its provider. Remove the \
                provider argument from the import block.";
            diags.push(Diag::error("Invalid import provider argument", detail).at(attribute.span));
        }
        provider_reference(&attribute.expr, dialect, diags)
    });
    let detail = match (&id, &identity) {
        (None, None) => Some("An import block must set either id or identity."),
        (Some(_), Some(_)) => Some("An import block cannot set both id and identity. Remove one of them."),
        _ => None,
    };
    if let Some(detail) = detail {
        diags.push(Diag::error("Invalid import block", detail).at(header));
    }
    let (to, resource) = target?;
    Some(Import {
        id,
        identity,
        to,
        resource,
        for_each,
        provider,
        provider_span,
        header,
    })
}

/// Converts an address to a traversal, omitting computed keys.
fn without_computed_keys(expr: &Expr) -> Result<Traversal, Diag> {
    match &expr.kind {
        ExprKind::Index { collection, .. } => without_computed_keys(collection),
        ExprKind::Relative { source, steps } => {
            let mut traversal = without_computed_keys(source)?;
            traversal.steps.extend(steps.iter().cloned());
            Ok(traversal)
        }
        _ => static_expr::traversal(expr),
    }
}

/// The address of an import target, if all its keys are constants.
fn constant_target(expr: &Expr) -> Option<String> {
    let traversal = expr.as_traversal()?;
    let endpoint = address::endpoint(&traversal).ok()?;
    let calls = endpoint
        .module
        .iter()
        .map(|(name, key)| format!("module.{name}{key}."));
    let (resource, key) = endpoint.resource.as_ref()?;
    Some(format!("{}{resource}{key}", calls.collect::<String>()))
}
