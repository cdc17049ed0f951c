use std::collections::BTreeMap;

use ashlar_addr::{InstanceKey, Module, Provider, ProviderConfig};
use ashlar_diag::Sources;
use ashlar_plan::{Op, Options, Step};
use ashlar_provenance::{Block, BlockArguments, Origins};
use ashlar_state::State;
use ashlar_store::kube::{OperatorKey, WorkspaceKeys};
use ashlar_value::{Dialect, Value};
use serde_json::json;

use super::*;
use crate::run::plan::plan_without_changes;

const MODULE: &str = r#"
provider "db" {
  url      = local.login.url
  username = local.login.username
  password = local.login.password
  sslmode  = "require"
}
locals {
  login = { url = data.vault_secret.db.url, username = data.vault_secret.db.user, password = data.vault_secret.db.pass }
}
data "vault_secret" "db" {}
"#;

fn keys() -> WorkspaceKeys {
    OperatorKey::new([7; 32]).workspace("uid")
}

fn config() -> ProviderConfig {
    ProviderConfig {
        module: Module::root(),
        provider: Provider::implied("db"),
        alias: None,
        key: InstanceKey::None,
    }
}

/// The arguments with a new login.
fn arguments(host: &str, serial: usize) -> Value {
    Value::object([
        (
            "url",
            Value::string(format!("postgres://:pass-{serial}@{host}/shop")),
        ),
        ("username", Value::string(format!("user-{serial}"))),
        ("password", Value::string(format!("pass-{serial}"))),
        ("sslmode", Value::string("require")),
    ])
}

/// Binds a plan. `hosts` has the host of the plan and those of the further reads, all of which must be needed.
fn bind(hosts: &[&str], earlier: Option<&BoundDestinations>) -> BoundDestinations {
    let files = vec![("main.tf".into(), MODULE.into())];
    let (tree, errors) = ashlar_config::load(
        files,
        Dialect::Terraform,
        &Default::default(),
        &mut (),
        &mut Sources::new(),
    );
    assert!(errors.is_empty(), "{errors}");
    let mut plan = plan_without_changes(Options::default(), State::default());
    plan.steps.push(Step {
        op: Op::Configure(config()),
        after: Vec::new(),
    });
    let read =
        |index: usize| BlockArguments::from([(Block::Provider(config()), arguments(hosts[index], index))]);

    let binder = Binder {
        further_providers: Default::default(),
        keys: &keys(),
        plan: &plan,
        origins: &Origins::find(&tree, &read(0)),
        variables: &Default::default(),
        earlier,
    };
    let mut draft = binder.draft(&read(0));
    for index in 1..hosts.len() {
        assert!(draft.needs_read(), "{hosts:?}");
        draft.add_read(&read(index), &keys());
    }
    assert!(!draft.needs_read(), "{hosts:?}");
    BoundDestinations {
        blocks: draft.blocks,
        ..BoundDestinations::default()
    }
}

fn is_refused(bound: &BoundDestinations, host: &str) -> bool {
    !bound
        .contradictions(&Block::Provider(config()), &arguments(host, 9), &[], &keys())
        .is_empty()
}

#[test]
fn a_stable_host_is_bound_and_the_login_beside_it_is_not() {
    let bound = bind(&["a", "a"], None);

    assert!(!is_refused(&bound, "a"));
    assert!(is_refused(&bound, "b"));
    assert_eq!(bound.unbound_names(), BTreeMap::new());
    let stored = json!(bound).to_string();
    assert!(!stored.contains("pass-") && !stored.contains("shop"), "{stored}");
}

#[test]
fn only_a_setting_that_an_earlier_plan_has_seen_needs_no_further_read() {
    let earlier = bind(&["a", "a"], None);
    let digest = |bound: &BoundDestinations| bound.for_digest(&BTreeMap::new());

    let (same, moved) = (bind(&["a"], Some(&earlier)), bind(&["b", "b"], Some(&earlier)));

    assert_eq!(digest(&same), digest(&earlier));
    assert_ne!(digest(&moved), digest(&earlier));
    assert!(earlier.accepts(&same) && !earlier.accepts(&moved));
}

#[test]
fn a_host_is_unbound_only_if_it_differs_in_all_three_reads() {
    let bound = bind(&["a", "b", "c"], None);

    assert!(!is_refused(&bound, "d"));
    assert_eq!(
        Vec::from_iter(bound.unbound_names().into_keys()),
        [Unbound::Varying]
    );
}

#[test]
fn a_host_that_changes_just_after_the_plan_is_not_used() {
    let bound = bind(&["a", "b", "b"], None);
    let url = |renewed: &str| {
        let combined = bound.combine(
            &Block::Provider(config()),
            &arguments("a", 0),
            arguments(renewed, 9),
            &keys(),
        );
        combined.as_entries().unwrap()["url"]
            .as_str()
            .unwrap()
            .to_string()
    };

    assert_eq!(url("b"), "postgres://:pass-0@a/shop");
    assert_eq!(url("a"), "postgres://:pass-9@a/shop");
    assert!(bind(&["b", "b"], None).has_undetected_change(&bound));
}
