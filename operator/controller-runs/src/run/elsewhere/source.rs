//! Finds a state file or a backend block in the root module.
//!
//! Either suggests that the resources are already recorded in another state, so that a Workspace with an empty state
//! would create them again. The functions return the explanation for the user. `slot` is the location of the
//! Workspace's own state in the cluster.

use ashlar_api::BackendSettings;
use ashlar_config::{Module, read_root};
use ashlar_controller_model::{
    sources::{bundle::Bundle, path::prefix},
    states::state::adoption,
};
use ashlar_diag::Sources;
use ashlar_eval::evaluate_constant;
use ashlar_store::kube::Slot;
use ashlar_value::Dialect;

/// Explains how to copy a state into `slot` by hand.
fn migration(slot: &Slot) -> String {
    format!(
        "To migrate that state, stop applying against it, export it with `terraform state pull > FILE` (or tofu), and run \
         `ashlar state push --namespace {} {} --suffix {} FILE`",
        slot.namespace(),
        slot.workspace_option(),
        slot.suffix()
    )
}

/// Describes a state file or a backend in the root module, and how to adopt its state.
pub(super) fn in_source(bundle: &Bundle, dialect: Dialect, slot: &Slot) -> Option<String> {
    state_file_in_source(bundle, slot).or_else(|| backend_in_source(bundle, dialect, slot))
}

fn state_file_in_source(bundle: &Bundle, slot: &Slot) -> Option<String> {
    let directory = prefix(&bundle.root);
    let state_file = match slot.workspace() {
        "default" => format!("{directory}terraform.tfstate"),
        name => format!("{directory}terraform.tfstate.d/{name}/terraform.tfstate"),
    };

    let bytes = bundle.files.get(&state_file)?;
    let is_empty =
        bytes.is_empty() || ashlar_state::read(bytes).is_ok_and(|state| state.objects().next().is_none());
    if is_empty {
        return None;
    }

    let remedy = migration(slot);
    Some(format!(
        "the source contains the state file {state_file:?}. {remedy}"
    ))
}

fn backend_in_source(bundle: &Bundle, dialect: Dialect, slot: &Slot) -> Option<String> {
    let mut sources = Sources::new();
    // Only the OpenTofu loader retains the arguments of a backend. The run itself reports errors in these files.
    let (root, _) = read_root(&bundle.root_files(dialect), Dialect::OpenTofu, &mut sources);
    let (kind, span) = match root.cloud {
        Some(span) => ("cloud", span),
        None => ("backend", root.backend?),
    };
    // A local backend without arguments is the same as no backend block.
    if root.local_backend.is_some() && root.backend_arguments.is_empty() {
        return None;
    }

    let remedy = match suffix_in_namespace(&root, slot.namespace()) {
        Some(suffix) if suffix == slot.suffix() => return None,
        Some(suffix) => adoption(&suffix),
        None => migration(slot),
    };
    let place = sources
        .resolve(span)
        .map(|place| format!(" in {} line {}", place.file, place.start.line));
    Some(format!(
        "the {kind} block{} stores state elsewhere. {remedy}",
        place.unwrap_or_default()
    ))
}

/// Describes a backend that only the spec declares, and in which no state was found. A state may exist nevertheless,
/// because an argument of the backend could be mistyped.
pub(super) fn in_spec(settings: &BackendSettings) -> Option<String> {
    Some(format!(
        "spec.state.backend.type declares the backend {:?}, in which no state was found. Check spec.state.backend and \
         spec.terraformWorkspace",
        settings.ty?.as_str()
    ))
}

/// The arguments with which a kubernetes backend selects a cluster.
pub(in crate::run) const CLUSTER_ARGUMENTS: [&str; 3] = ["host", "config_context", "config_context_cluster"];

/// The `secret_suffix` of a kubernetes backend that names this namespace and no particular cluster.
fn suffix_in_namespace(root: &Module, namespace: &str) -> Option<String> {
    let arguments = &root.backend_arguments;
    let argument = |name: &str| arguments.iter().find(|argument| &*argument.name.name == name);
    let text = |name: &str| Some(evaluate_constant(&argument(name)?.expr).0.as_str()?.to_string());

    let names_cluster = CLUSTER_ARGUMENTS.into_iter().any(|name| argument(name).is_some());
    let backend_namespace = match argument("namespace") {
        Some(_) => text("namespace")?,
        None => "default".to_owned(),
    };
    if root.cloud.is_some() || names_cluster || backend_namespace != namespace {
        return None;
    }
    text("secret_suffix")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn evidence(name: &str, text: &str) -> String {
        let bundle = Bundle::of_texts([("main.tf".into(), String::new()), (name.into(), text.into())].into());
        let slot = Slot::new("team", "default", "app", Default::default()).unwrap();
        in_source(&bundle, Dialect::Terraform, &slot).unwrap_or_else(|| "no evidence".to_owned())
    }

    #[test]
    fn a_backend_is_evidence_unless_it_names_the_workspaces_own_state() {
        let kubernetes = r#"backend "kubernetes""#;
        for (block, body, want) in [
            (r#"backend "s3""#, "", "backend block in b.tf line 2"),
            ("cloud", "", "cloud block"),
            (r#"backend "local""#, "", "no evidence"),
            (r#"backend "local""#, "path = '../x'", "state push"),
            (kubernetes, "", "state push"),
            (
                kubernetes,
                "secret_suffix = 'app'\nnamespace = 'team'",
                "no evidence",
            ),
            (
                kubernetes,
                "secret_suffix = 'old'\nnamespace = 'team'",
                "secretSuffix: \"old\"",
            ),
            (
                kubernetes,
                "secret_suffix = 'app'\nnamespace = 'other'",
                "state push",
            ),
            (
                kubernetes,
                "secret_suffix = 'app'\nnamespace = 'team'\nhost = 'h'",
                "state push",
            ),
        ] {
            let got = evidence(
                "b.tf",
                &format!("terraform {{\n{block} {{\n{body}\n}}\n}}\n").replace('\'', "\""),
            );
            assert!(got.contains(want), "{block} {body}: {got}");
        }
    }

    #[test]
    fn a_kubernetes_backend_defaults_to_the_default_namespace() {
        let text = "terraform {\n  backend \"kubernetes\" { secret_suffix = \"old\" }\n}\n";
        let bundle = Bundle::of_texts([("main.tf".into(), text.into())].into());
        for (namespace, want) in [("default", "To adopt"), ("team", "To migrate")] {
            let slot = Slot::new(namespace, "default", "app", Default::default()).unwrap();
            let got = in_source(&bundle, Dialect::Terraform, &slot).unwrap();
            assert!(got.contains(want), "{namespace}: {got}");
        }
    }

    #[test]
    fn only_files_of_the_root_module_are_evidence() {
        let backend = r#"{"terraform": {"backend": {"gcs": {}}}}"#;
        for (name, text, want) in [
            ("b.tf.json", backend, "backend block"),
            ("override.tf.json", backend, "backend block"),
            ("m/b.tf.json", backend, "no evidence"),
            ("terraform.tfstate", r#"{"encrypted_data": "x"}"#, "state file"),
            ("terraform.tfstate", "", "no evidence"),
            ("m/terraform.tfstate", "x", "no evidence"),
        ] {
            let got = evidence(name, text);
            assert!(got.contains(want), "{name}: {got}");
        }
    }
}
