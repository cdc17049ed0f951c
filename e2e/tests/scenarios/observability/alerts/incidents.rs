//! Ways in which an installation breaks, each with the alerts that it must raise and its repair.

use anyhow::Result;
use serde_json::json;

use super::site::{ATTENTION, POT, Site, source};
use crate::s3_stack::credentials;

/// Gets the name of the incident, which is also that of its object.
type Step = fn(&Site, &str) -> Result<()>;

pub(super) struct Incident {
    pub(super) name: &'static str,
    pub(super) kind: &'static str,
    /// The reason that `AshlarNeedsAttention` gives.
    pub(super) reason: &'static str,
    pub(super) alerts: &'static [&'static str],
    /// Whether its plans reach the provider, which can then hold them.
    pub(super) has_slow_plans: bool,
    /// Creates what works at first.
    pub(super) prepare: Step,
    pub(super) cause: Step,
    pub(super) repair: Step,
}

const WORKSPACE: Incident = Incident {
    name: "",
    kind: "Workspace",
    reason: "",
    alerts: &[ATTENTION],
    has_slow_plans: false,
    prepare: |_, _| Ok(()),
    cause: |site, name| site.create(name, json!({})),
    repair: |site, name| site.world(name)?.release(),
};

/// Two Workspaces depend on this one. No Workspace whose name starts with `dependent-` may raise an alert.
pub(super) const REFUSED_CREATE: Incident = Incident {
    name: "refused-create",
    reason: "ApplyFailed",
    cause: |site, name| {
        site.refuse(name, "create")?;
        site.create(name, json!({}))?;
        site.namespace.wait_reason(name, "ApplyFailed")?;
        site.create("dependent-direct", json!({"dependsOn": [{"name": name}]}))?;
        site.create(
            "dependent-indirect",
            json!({"dependsOn": [{"name": "dependent-direct"}]}),
        )
    },
    ..WORKSPACE
};

pub(super) const DENIED: Incident = Incident {
    name: "denied",
    reason: "PolicyDenied",
    alerts: &[ATTENTION, "AshlarStalled"],
    has_slow_plans: true,
    prepare: |site, _| {
        site.create_policy(
            json!({"rules": [{"name": "no-jars", "effect": "Deny", "changes": {"types": ["kiln_jar"]}}]}),
        )
    },
    cause: |site, name| {
        site.create(
            name,
            json!({"source": source(r#"resource "kiln_jar" "a" { name = "a" }"#)}),
        )
    },
    repair: |site, name| {
        site.namespace
            .patch(name, &json!({"spec": {"source": source(POT)}}))
    },
    ..WORKSPACE
};

pub(super) const NOTIFIER: Incident = Incident {
    name: "notifier",
    kind: "Notifier",
    reason: "InputMissing",
    cause: |site, name| {
        site.create_custom(
            "Notifier",
            name,
            json!({"type": "Slack", "secretRef": {"name": name}}),
        )
    },
    repair: |site, name| site.create_secret(name, json!({"url": site.receiver.url("/hook")})),
    ..WORKSPACE
};

pub(super) const ALL: &[Incident] = &[
    REFUSED_CREATE,
    DENIED,
    NOTIFIER,
    Incident {
        name: "expired-credentials",
        reason: "PlanFailed",
        prepare: |site, name| site.create_ready(name, json!({})),
        cause: |site, name| site.refuse(name, "read"),
        ..WORKSPACE
    },
    Incident {
        name: "refused-destroy",
        reason: "ApplyFailed",
        prepare: |site, name| site.create_ready(name, json!({"deletionPolicy": "Destroy"})),
        cause: |site, name| {
            site.refuse(name, "delete")?;
            site.delete("workspace", name)
        },
        ..WORKSPACE
    },
    Incident {
        name: "blocked-deletion",
        reason: "DependentsExist",
        prepare: |site, name| {
            site.create_ready(name, json!({"deletionPolicy": "Destroy"}))?;
            site.create_ready("dependent-staying", json!({"dependsOn": [{"name": name}]}))
        },
        cause: |site, name| site.delete("workspace", name),
        repair: |site, _| site.delete("workspace", "dependent-staying"),
        ..WORKSPACE
    },
    Incident {
        name: "missing-secret",
        reason: "InputMissing",
        cause: |site, name| site.create(name, json!({"variablesFrom": [{"kind": "Secret", "name": name}]})),
        repair: |site, name| site.create_secret(name, json!({})),
        ..WORKSPACE
    },
    Incident {
        name: "missing-dependency",
        reason: "DependencyNotReady",
        cause: |site, name| site.create(name, json!({"dependsOn": [{"name": "late"}]})),
        repair: |site, _| site.create("late", json!({})),
        ..WORKSPACE
    },
    Incident {
        name: "outputs",
        reason: "OutputsFailed",
        prepare: |site, name| site.create_secret(name, json!({"unrelated": "data"})),
        cause: |site, name| site.create(name, json!({"outputs": {"secretRef": {"name": name}}})),
        repair: |site, name| site.delete("secret", name),
        ..WORKSPACE
    },
    Incident {
        name: "deleted-state",
        reason: "Unreadable",
        prepare: |site, name| {
            let module = format!("{POT}\noutput \"id\" {{ value = kiln_pot.a.id }}");
            site.create_ready(name, json!({"source": source(&module)}))?;

            let variables =
                json!([{"name": "id", "valueFrom": {"outputRef": {"name": name, "output": "id"}}}]);
            site.create_ready(
                "dependent-reader",
                json!({"source": source("variable \"id\" {}"), "variables": variables}),
            )
        },
        cause: |site, name| site.delete("secret", &format!("tfstate-default-{name}")),
        repair: |site, name| {
            let lineage = site.namespace.workspace(name)?["status"]["state"]["lineage"].take();
            let annotations = json!({"ashlar.dev/state-lost": lineage});
            site.namespace
                .patch(name, &json!({"metadata": {"annotations": annotations}}))
        },
        ..WORKSPACE
    },
    Incident {
        name: "dead-source",
        reason: "SourceFailed",
        prepare: |site, name| {
            site.hosts
                .commit(name, &[("main.tf", r#"resource "terraform_data" "a" {}"#)])?;
            let url = format!("http://{}/git/{name}.git", site.hosts.address("http"));
            site.create_ready(name, json!({"source": {"git": {"url": url, "interval": "30s"}}}))
        },
        cause: |site, name| site.hosts.write(&format!("git/{name}.git/outage"), "down"),
        repair: |site, name| site.hosts.write(&format!("git/{name}.git/outage"), ""),
        ..WORKSPACE
    },
    Incident {
        name: "dead-replica",
        reason: "ReplicaUnreachable",
        prepare: create_replicated,
        cause: |site, _| {
            site.objects.set_unavailable(true);
            Ok(())
        },
        repair: |site, _| {
            site.objects.set_unavailable(false);
            Ok(())
        },
        ..WORKSPACE
    },
    Incident {
        name: "repository",
        kind: "Repository",
        reason: "InputMissing",
        cause: |site, name| {
            let url = format!("http://{}/team/infra", site.hosts.address("http"));
            let spec = json!({"provider": "Gitea", "url": url, "webhook": {"secretRef": {"name": name}}});
            site.create_custom("Repository", name, spec)
        },
        repair: |site, name| site.create_secret(name, json!({"token": "a token of sufficient length"})),
        ..WORKSPACE
    },
    Incident {
        name: "approval",
        alerts: &["AshlarApprovalOverdue"],
        has_slow_plans: true,
        cause: |site, name| site.create(name, json!({"approval": {"policy": "Manual"}})),
        repair: approve,
        ..WORKSPACE
    },
    Incident {
        name: "drift",
        alerts: &["AshlarDrifted"],
        prepare: |site, name| site.create_ready(name, json!({"driftDetection": {"mode": "Report"}})),
        cause: |site, name| site.world(name)?.break_pot("pot-a-1"),
        repair: approve,
        ..WORKSPACE
    },
    Incident {
        name: "uncertain",
        reason: "UncertainChanges",
        alerts: &[ATTENTION, "AshlarUncertainResources"],
        cause: |site, name| {
            site.world(name)?
                .faults(&json!([{"op": "create", "crash": true}]))?;
            site.create(name, json!({}))
        },
        repair: |site, name| {
            site.world(name)?.release()?;
            let annotations = json!({"ashlar.dev/settled": "kiln_pot.a"});
            site.namespace
                .patch(name, &json!({"metadata": {"annotations": annotations}}))
        },
        ..WORKSPACE
    },
    Incident {
        name: "lock",
        reason: "LockHeld",
        alerts: &[ATTENTION, "AshlarLockOrphaned"],
        prepare: |site, name| {
            let lease = json!({
                "apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
                "metadata": {"name": format!("lock-tfstate-default-{name}")}, "spec": {"holderIdentity": "left-behind"},
            });
            site.namespace.apply(&lease.to_string())
        },
        repair: |site, name| site.delete("lease", &format!("lock-tfstate-default-{name}")),
        ..WORKSPACE
    },
];

fn approve(site: &Site, name: &str) -> Result<()> {
    let digest = site.namespace.workspace(name)?["status"]["plan"]["digest"].take();
    site.namespace.approve(name, digest.as_str().unwrap_or_default())
}

fn create_replicated(site: &Site, name: &str) -> Result<()> {
    let module = json!({
        "terraform": {"backend": {"s3": {
            "bucket": "states", "key": name, "region": "eu-west-1", "endpoints": {"s3": site.objects.url()},
            "use_path_style": true, "max_retries": 0,
        }}},
        "resource": {"terraform_data": {"a": {}}},
    });
    let spec = json!({
        "source": {"inline": {"files": {"main.tf.json": module.to_string()}}},
        "env": credentials(),
        "state": {"replica": {}, "ignoreExternal": true},
    });

    site.create(name, spec)?;
    site.namespace.wait_for(name, "Replicated", "True").map(drop)
}
