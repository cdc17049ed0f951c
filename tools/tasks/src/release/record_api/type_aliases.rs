//! Expands the type aliases that no path exports, such as the `Result` of an internal crate.
//!
//! Another crate cannot name such an alias, but it can name the type behind it.

use anyhow::{Result, bail};
use rustdoc_types::{GenericArg, GenericArgs, GenericParamDefKind, ItemEnum, Path};

use super::paths::Unexported;
use super::syntax::Printer;

/// Prints the type behind `path`, which is not exported. Fails with [`Unexported`] unless the path names a type alias.
pub(super) fn expand(printer: Printer<'_, '_>, path: &Path) -> Result<String> {
    let definition = printer.api.definition(printer.owner, path.id);
    let Some((owner, ItemEnum::TypeAlias(alias))) = definition.map(|found| (found.owner, &found.item.inner))
    else {
        bail!(Unexported(path.path.clone()));
    };
    let arguments = match path.args.as_deref() {
        Some(GenericArgs::AngleBracketed { args, .. }) => args.as_slice(),
        _ => &[],
    };

    let mut substitutions = Vec::new();
    for (index, parameter) in alias.generics.params.iter().enumerate() {
        let in_alias = Printer {
            owner,
            substitutions: &substitutions,
            ..printer
        };
        let value = match (arguments.get(index), &parameter.kind) {
            (Some(GenericArg::Type(ty)), _) => printer.ty(ty)?,
            (Some(GenericArg::Lifetime(name)), _) => printer.lifetime(name),
            (
                None,
                GenericParamDefKind::Type {
                    default: Some(ty), ..
                },
            ) => in_alias.ty(ty)?,
            _ => bail!(
                "unsupported argument for {} of the alias {}",
                parameter.name,
                path.path
            ),
        };
        substitutions.push((parameter.name.as_str(), value));
    }

    let in_alias = Printer {
        owner,
        substitutions: &substitutions,
        ..printer
    };
    in_alias.ty(&alias.type_)
}
