//! Determines where tofu-controller stores the state of a `Terraform` object.
//!
//! By default, tofu-controller uses the `kubernetes` backend in the object's namespace, with the object's name as the
//! suffix. Ashlar uses the same Secret and Lease, so that state needs no migration.
//!
//! tofu-controller injects any other backend at run time, so the operator would find no trace of that backend in the
//! source. If the object's spec suggests such a backend, the Workspace therefore starts suspended.

use ashlar_api::shell_word;
use ashlar_store::kube::Slot;

use super::{fields::Fields, report::Report};

pub(super) struct StateLocation {
    pub(super) workspace: String,
    pub(super) suffix: String,
    /// Whether the state may be somewhere other than in [`Self::secret`].
    pub(super) is_elsewhere: bool,
}

impl StateLocation {
    pub(super) fn secret(&self) -> String {
        Slot::secret_prefix(&self.workspace) + &self.suffix
    }
}

pub(super) fn locate(
    spec: &mut Fields,
    name: &str,
    namespace: Option<&str>,
    report: &mut Report,
) -> StateLocation {
    let mut location = StateLocation {
        workspace: spec
            .string("workspace", report)
            .unwrap_or_else(|| "default".to_owned()),
        suffix: name.to_owned(),
        is_elsewhere: false,
    };

    // The path of each field that suggests another location, and why it does.
    let mut evidence = Vec::new();
    if spec.raw("cloud").is_some() {
        evidence.push((
            "spec.cloud",
            "the state is in HCP Terraform or Terraform Enterprise",
        ));
    }
    if !spec.objects("backendConfigsFrom", report).is_empty() {
        evidence.push((
            "spec.backendConfigsFrom",
            "these objects can select another state",
        ));
    }
    if let Some(mut backend) = spec.object("backendConfig", report) {
        let suffix = backend.string("secretSuffix", report);
        let is_in_cluster = backend.bool("inClusterConfig", report);
        let has_kubeconfig = backend.string("configPath", report).is_some();
        let is_custom = backend.string("customConfiguration", report).is_some();

        if backend.bool("disable", report) {
            evidence.push(("spec.backendConfig.disable", "the module selects its own backend"));
        } else if is_custom {
            evidence.push((
                "spec.backendConfig.customConfiguration",
                "the state is in a custom backend",
            ));
        } else if suffix.is_none() {
            evidence.push((
                "spec.backendConfig",
                "without secretSuffix, the state Secret is unknown",
            ));
        } else if !is_in_cluster && has_kubeconfig {
            evidence.push((
                "spec.backendConfig.configPath",
                "the state may be in another cluster",
            ));
        } else if !is_in_cluster {
            evidence.push((
                "spec.backendConfig",
                "without inClusterConfig, the state may be in another cluster",
            ));
        }
        location.suffix = suffix.unwrap_or(location.suffix);
        backend.finish(report);
    }

    location.is_elsewhere = !evidence.is_empty();
    for (path, reason) in evidence {
        report.note(path, format!("not mapped: {reason}."));
    }
    if location.is_elsewhere {
        let StateLocation {
            workspace, suffix, ..
        } = &location;
        report.notes.push(format!(
            "The Workspace is SUSPENDED, because a plan against an empty state would create every resource again. \
             Unless the Secret already holds the current state, copy it with `tofu state pull | ashlar state push \
             --namespace {} --workspace {} --suffix {suffix} -`. Then remove spec.suspend.",
            namespace.unwrap_or("NAMESPACE"), shell_word(workspace)
        ));
    }
    location
}
