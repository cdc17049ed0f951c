//! Sequences of watch events, and the annotations that follow from them.

use std::collections::BTreeSet;

use ashlar_api::{FINALIZER, PlanPolicy};
use ashlar_clock::Instant;
use k8s_openapi::api::core::v1::Namespace;
use kube::runtime::watcher::Event;
use serde_json::{Value, json};

use super::{
    mirror::Changed,
    object::Lenient,
    view::{ProtectionSettings, RELEASE_TIME, View},
    watches::{member, state_facts},
};

const SECRET: &str = "tfstate-default-app";

/// An operator that watches the namespace `team`.
struct Fixture {
    view: View,
    now: Instant,
}

fn object<K: serde::de::DeserializeOwned>(json: &Value) -> Lenient<K> {
    serde_json::from_str(&json.to_string()).unwrap()
}

fn applied(namespace: &str, execution: &str, serial: i64) -> Value {
    let state = json!({"secret": SECRET, "lineage": "l", "serial": serial, "resourceCount": 1, "bytes": 1});
    json!({
        "metadata": {"namespace": namespace, "name": "app", "uid": "uid"},
        "spec": {"source": {}, "deletionPolicy": "Destroy", "execution": {"mode": execution}},
        "status": {"state": state},
    })
}

impl Fixture {
    fn new(metadata: Value) -> Self {
        let mut view = View::default();
        let mut namespace = json!({"metadata": metadata});
        namespace["metadata"]["name"] = json!("team");
        view.namespaces
            .apply(Event::Apply(object::<Namespace>(&namespace)), |object| {
                Some(object.metadata)
            });
        (view.policies.is_listed, view.token_configs.is_listed) = (true, true);
        let contents = view.scopes.entry(None).or_default();
        (contents.workspaces.is_listed, contents.token_configs.is_listed) = (true, true);
        contents.states.is_listed = true;
        Self {
            view,
            now: Instant::now(),
        }
    }

    /// Reports a `Destroy` Workspace with one resource.
    fn workspace(&mut self, namespace: &str, execution: &str, serial: i64) -> Changed {
        self.report(&applied(namespace, execution, serial))
    }

    fn report(&mut self, workspace: &Value) -> Changed {
        let workspaces = &mut self.view.scopes.entry(None).or_default().workspaces;
        workspaces.apply(Event::Apply(object(workspace)), member)
    }

    /// Reports a state Secret with this baseline.
    fn record(&mut self, baseline: Value) {
        let record = json!({"baseline": baseline}).to_string();
        let secret = json!({"metadata": {
            "namespace": "team", "name": SECRET,
            "labels": {"tfstateWorkspace": "default", "tfstateSecretSuffix": "app"},
            "annotations": {"ashlar.dev/record": record},
        }});
        let states = &mut self.view.scopes.entry(None).or_default().states;
        states.apply(Event::Apply(object(&secret)), state_facts);
    }

    /// The annotations to set (`+`) and to remove (`-`).
    fn changes(&mut self) -> Option<String> {
        let settings = ProtectionSettings {
            prefix: "r".to_owned(),
            operator_namespace: "system".to_owned(),
            scopes: vec![None],
            label_selector: None,
            jobs_by_default: false,
        };
        let update = self.view.update(&settings, "team", self.now)?;
        let changes = update.changes.iter();
        let changes = changes.map(|(key, value)| format!("{}{key}", if value.is_some() { '+' } else { '-' }));
        Some(Vec::from_iter(changes).join(" "))
    }
}

#[test]
fn only_workspaces_of_the_namespace_annotate_it() {
    let mut fixture = Fixture::new(json!({}));
    fixture.workspace("team-b", "Job", 1);
    assert_eq!(fixture.changes().unwrap(), "");
    fixture.workspace("team", "InProcess", 1);
    assert_eq!(fixture.changes().unwrap(), "+r/has-workspaces");
    assert!(matches!(
        fixture.workspace("team", "InProcess", 1),
        Changed::Nothing
    ));
    fixture.workspace("team", "Job", 1);
    assert_eq!(
        fixture.changes().unwrap(),
        "+r/deletion-blocked +r/has-workspaces"
    );
}

#[test]
fn restored_annotations_are_removed_but_not_before_the_workspaces_are_listed() {
    let annotations =
        json!({"r/has-workspaces": "true", "r/deletion-blocked": "x", "s/has-workspaces": "true"});
    let mut fixture = Fixture::new(json!({"annotations": annotations}));
    assert_eq!(
        fixture.changes().unwrap(),
        "-r/deletion-blocked -r/has-workspaces"
    );
    let contents = fixture.view.scopes.entry(None).or_default();
    contents.workspaces.apply(Event::Init, member);
    assert_eq!(fixture.changes(), None);
}

#[test]
fn a_release_expires_and_does_not_apply_in_a_terminating_namespace() {
    for (deleted, expected) in [(None, "-r/has-workspaces"), (Some("2020-01-01T00:00:00Z"), "")] {
        let metadata = json!({"annotations": {"r/has-workspaces": "true"}, "deletionTimestamp": deleted});
        let mut fixture = Fixture::new(metadata);
        fixture.workspace("team", "InProcess", 1);
        fixture.view.release("uid", fixture.now);
        assert_eq!(fixture.changes().unwrap(), expected);
        fixture.now += RELEASE_TIME;
        assert_eq!(fixture.changes().unwrap(), "");
    }
}

#[test]
fn a_rule_with_types_counts_until_the_state_shows_that_it_cannot_match() {
    let mut fixture = Fixture::new(json!({"annotations": {"r/has-workspaces": "true"}}));
    let now = fixture.now;
    fixture.workspace("team", "InProcess", 1);
    assert_eq!(fixture.changes().unwrap(), "");
    assert!(fixture.view.take_unread(now).is_none());

    let rule = json!({"name": "r", "effect": "RequireApproval", "changes": {"types": ["aws_db_*"]}});
    let policy = object::<PlanPolicy>(&json!({"metadata": {"name": "p"}, "spec": {"rules": [rule]}}));
    fixture
        .view
        .policies
        .apply(Event::Apply(policy), |policy| Some(policy.decoded?.spec));
    assert_eq!(fixture.changes().unwrap(), "+r/deletion-blocked");
    for (serial, name, expected) in [
        (1, Some("aws_vpc"), ""),
        (2, Some("aws_db_instance"), "+r/deletion-blocked"),
        (3, Some("aws_vpc"), ""),
        (4, None, "+r/deletion-blocked"),
    ] {
        fixture.workspace("team", "InProcess", serial);
        fixture.changes();
        let destroy = fixture.view.take_unread(now).unwrap();
        let types = name.map(|name| BTreeSet::from([name.to_owned()]));
        fixture.view.set_types(destroy, types, now);
        assert_eq!(fixture.changes().unwrap(), expected, "{serial}");
        assert!(fixture.view.take_unread(now).is_none());
    }
}

#[test]
fn prevent_destroy_counts_while_the_state_records_it() {
    let mut fixture = Fixture::new(json!({"annotations": {"r/has-workspaces": "true"}}));
    fixture.workspace("team", "InProcess", 1);
    for (baseline, expected) in [
        (json!({"protected": "a.b"}), "+r/deletion-blocked"),
        (json!({}), ""),
    ] {
        fixture.record(baseline);
        assert_eq!(fixture.changes().unwrap(), expected);
    }
}

#[test]
fn a_dependent_counts_if_it_has_resources_and_outlives_the_namespace() {
    for (namespace, resources, deleted, expected) in [
        ("shared", 1, None, "+r/deletion-blocked"),
        ("shared", 0, None, ""),
        ("shared", 1, Some("2020-01-01T00:00:00Z"), ""),
        ("unshared", 1, None, ""),
        ("team", 1, None, ""),
    ] {
        let mut fixture = Fixture::new(json!({"annotations": {"r/has-workspaces": "true"}}));
        let mut own = applied("team", "InProcess", 1);
        own["spec"]["outputs"] = json!({"shareWith": ["shared", "team"]});
        fixture.report(&own);
        let mut dependent = applied(namespace, "InProcess", 1);
        dependent["metadata"] = json!({
            "namespace": namespace, "name": "user", "deletionTimestamp": deleted, "finalizers": [FINALIZER],
        });
        dependent["status"]["dependencies"] = json!(["team/app"]);
        dependent["status"]["state"]["resourceCount"] = json!(resources);
        fixture.report(&dependent);
        assert_eq!(fixture.changes().unwrap(), expected, "{dependent}");

        fixture.view.schedule_with_dependencies(namespace, fixture.now);
        let due = fixture.view.take_due(fixture.now);
        assert_eq!(due.contains(&"team".to_owned()), namespace != "unshared");
    }
}

#[test]
fn a_rule_about_actions_counts_while_the_state_may_have_destroy_events() {
    let mut fixture = Fixture::new(json!({"annotations": {"r/has-workspaces": "true"}}));
    fixture.workspace("team", "InProcess", 1);
    let changes = json!({"types": ["aws_lambda_invoke"], "actions": ["invoke"]});
    let rule = json!({"name": "r", "effect": "Deny", "changes": changes});
    let policy = object::<PlanPolicy>(&json!({"metadata": {"name": "p"}, "spec": {"rules": [rule]}}));
    let policies = &mut fixture.view.policies;
    policies.apply(Event::Apply(policy), |policy| Some(policy.decoded?.spec));
    assert_eq!(fixture.changes().unwrap(), "");

    fixture.record(json!({"destroy_settings": ["0123abcd"]}));
    assert_eq!(fixture.changes().unwrap(), "+r/deletion-blocked");

    // The types in the state say nothing about actions.
    let destroy = fixture.view.take_unread(fixture.now).unwrap();
    let types = BTreeSet::from(["aws_vpc".to_owned()]);
    fixture.view.set_types(destroy, Some(types), fixture.now);
    assert_eq!(fixture.changes().unwrap(), "+r/deletion-blocked");
}
