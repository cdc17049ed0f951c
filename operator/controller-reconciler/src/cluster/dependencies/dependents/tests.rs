//! The dependents that a destroy waits for.

use serde_json::json;

use super::*;

/// `text` is `NAMESPACE/NAME` and words: `spec:KEY`, `applied:KEY`, `was:KEY`, `share:NAMESPACE`, `reads:SECRET`,
/// `writes:SECRET`, `empty`, `destroyed` and `handed-over`.
fn node(text: &str) -> Node {
    let words = Vec::from_iter(text.split(' '));
    let values = |prefix: &str| {
        BTreeSet::from_iter(
            words
                .iter()
                .filter_map(|word| Some(word.strip_prefix(prefix)?.to_owned())),
        )
    };
    let secrets =
        |prefix: &str| BTreeSet::from_iter(values(prefix).into_iter().map(|name| (InputKind::Secret, name)));
    let (namespace, name) = words[0].split_once('/').unwrap();
    Node {
        key: WorkspaceKey::new(name, None, namespace),
        names: values("was:").into_iter().chain([words[0].to_owned()]).collect(),
        namespaces: values("share:")
            .into_iter()
            .chain([namespace.to_owned()])
            .collect(),
        declared: values("spec:"),
        applied: values("applied:"),
        reads: secrets("reads:"),
        writes: secrets("writes:"),
        may_have_resources: !words.contains(&"empty"),
        is_destroyed: words.contains(&"destroyed"),
        is_ending: false,
        is_handed_over: words.contains(&"handed-over"),
    }
}

#[test]
fn a_workspace_waits_for_the_resources_that_may_use_it() {
    for (texts, expected) in [
        ("a/net, a/app spec:a/new applied:a/net", "a/app"),
        ("a/net, a/app spec:a/net empty", ""),
        ("a/net, a/facts spec:a/net empty, a/app spec:a/facts", "a/app"),
        ("a/net was:a/old, a/app applied:a/old", "a/app"),
        ("a/net, b/app applied:a/net", ""),
        (
            "a/net share:b, b/facts spec:a/net share:c empty, c/app spec:b/facts",
            "b/facts",
        ),
        ("a/net applied:a/app, a/app spec:a/net destroyed", ""),
        ("a/net applied:a/old, a/app was:a/old spec:a/net destroyed", ""),
        ("a/net applied:a/app, a/app spec:a/net", "a/app"),
        ("a/app spec:a/net, a/net applied:a/app destroyed", "a/net"),
        ("a/net writes:out, a/app reads:out, a/web reads:other", "a/app"),
        ("a/net writes:out share:b, b/app reads:out", ""),
        (
            "a/net spec:a/app destroyed, a/app spec:a/net applied:a/net",
            "a/app",
        ),
        (
            "a/net spec:a/app destroyed, a/app spec:a/net applied:a/net destroyed",
            "a/app",
        ),
        ("a/net spec:a/app destroyed, a/app spec:a/net destroyed", ""),
        (
            "a/net spec:a/db destroyed, a/app spec:a/net destroyed, a/db spec:a/app",
            "a/app",
        ),
    ] {
        let nodes = Vec::from_iter(texts.split(", ").map(node));
        let of = |name: &str| Vec::from_iter(nodes.iter().filter(|node| node.key.namespace == name).cloned());
        let namespaces = BTreeMap::from(["a", "b", "c"].map(|name| (name.to_owned(), of(name))));
        let found = find_dependents(&nodes[0], &namespaces).unwrap().workspaces;
        assert_eq!(
            Vec::from_iter(found.iter().map(ToString::to_string)).join(" "),
            expected,
            "{texts}"
        );
    }
}

#[test]
fn a_handed_over_state_is_reported_but_not_waited_for() {
    let own = node("a/net share:b");
    let states = ["b/used applied:a/net handed-over", "b/unrelated handed-over"].map(node);
    let namespaces = BTreeMap::from([("a".to_owned(), Vec::new()), ("b".to_owned(), states.to_vec())]);
    let found = find_dependents(&own, &namespaces).unwrap();
    assert!(found.workspaces.is_empty());
    assert_eq!(found.handed_over, ["b/used"]);
}

#[test]
fn one_of_any_three_workspaces_that_are_destroyed_together_does_not_wait() {
    let names = ["a/x", "a/y", "a/z"];
    // Each of the six possible references is absent, only in the spec, or applied.
    for mut code in 0..3_u32.pow(6) {
        let texts = names.map(|name| {
            let mut text = format!("{name} destroyed");
            for other in names.into_iter().filter(|other| *other != name) {
                match code % 3 {
                    1 => text += &format!(" spec:{other}"),
                    2 => text += &format!(" applied:{other}"),
                    _ => {}
                }
                code /= 3;
            }
            text
        });
        let nodes = Vec::from_iter(texts.iter().map(|text| node(text)));
        let namespaces = BTreeMap::from([("a".to_owned(), nodes.clone())]);
        let is_free = |own: &Node| find_dependents(own, &namespaces).unwrap().workspaces.is_empty();
        assert!(nodes.iter().any(is_free), "{texts:?}");
    }
}

#[test]
fn a_workspace_whose_state_is_elsewhere_may_have_resources() {
    let failure = |reason: &str| json!({"lastFailure": {"reason": reason, "message": "", "inputs": ""}});
    let trial = |count: i64| json!({"backend": {"location": "s3://a/b", "lineage": "l", "serial": 1, "resourceCount": count}});
    let empty = json!({"secret": "s", "lineage": "l", "serial": 1, "resourceCount": 0, "bytes": 1});
    for (status, is_marked, expected) in [
        (json!({}), false, false),
        (failure("PlanFailed"), false, false),
        (failure("StateElsewhere"), false, true),
        (trial(1), false, true),
        (trial(0), false, false),
        (json!(null), true, true),
        (json!({"state": empty}), true, false),
    ] {
        let object = json!({"metadata": {"name": "app"}, "spec": {"source": {}}, "status": status});
        let mut workspace: Workspace = serde_json::from_str(&object.to_string()).unwrap();
        if is_marked {
            let marker = origin::marker(&workspace);
            workspace
                .annotations_mut()
                .insert(ashlar_api::HAS_STATE.to_owned(), marker);
        }
        assert_eq!(Node::of(&workspace).may_have_resources, expected, "{object}");
    }
}
