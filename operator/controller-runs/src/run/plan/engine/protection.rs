//! Finds `prevent_destroy` for a destroy that is planned from an earlier configuration. Pure.
//!
//! Adding or removing `prevent_destroy` changes no object and needs no apply. The configuration in the last applied
//! plan can therefore be outdated: a user may since have added the argument, or removed it.

use ashlar_addr::ConfigResource;
use ashlar_config::{Files, Tree};
use ashlar_diag::{Diags, Sources};

/// The address of the first of `resources` that the configuration protects with `prevent_destroy`.
pub(crate) fn protected_resource(
    tree: &Tree,
    mut resources: impl Iterator<Item = ConfigResource>,
) -> Option<String> {
    let found = resources.find(|resource| {
        tree.resource(resource).is_some_and(|config| {
            config.lifecycle.prevent_destroy == Some(true) || config.lifecycle.prevent_destroy_when.is_some()
        })
    });
    found.map(|resource| resource.to_string())
}

/// Whether a file with errors appears to set `prevent_destroy`. An error can keep a block from loading, so this
/// searches the text of the file instead of the loaded configuration.
pub(crate) fn may_hide_protection(files: &Files, errors: &Diags, sources: &Sources) -> bool {
    let places = errors
        .iter()
        .filter(|diag| diag.is_error())
        .filter_map(|diag| sources.resolve(diag.subject?));
    places
        .filter_map(|place| files.iter().find(|(name, _)| *name == place.file))
        .any(|(_, text)| text.lines().any(sets_argument))
}

/// Whether a line of native or JSON syntax sets `prevent_destroy` to anything but `false`.
fn sets_argument(line: &str) -> bool {
    let start = line.trim_start();
    if start.starts_with('#') || start.starts_with("//") {
        return false;
    }

    let mut values = line.split("prevent_destroy").skip(1).filter_map(|after| {
        let value = after
            .trim_start_matches(['"', ' ', '\t'])
            .strip_prefix(['=', ':'])?;
        value.split([',', '}', '#', '/']).next()
    });
    values.any(|value| value.trim() != "false")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_argument_that_may_be_true_counts() {
        for (line, expected) in [
            ("lifecycle { prevent_destroy = true }", true),
            (r#""prevent_destroy": true"#, true),
            ("prevent_destroy = var.keep", true),
            ("prevent_destroy = false", false),
            ("lifecycle { prevent_destroy = false } # for now", false),
            ("prevent_destroy = false || var.keep", true),
            (r#"[{"prevent_destroy":false},{"prevent_destroy":true}]"#, true),
            ("  # prevent_destroy = true", false),
            (r#"description = "see prevent_destroy""#, false),
        ] {
            assert_eq!(sets_argument(line), expected, "{line}");
        }
    }
}
