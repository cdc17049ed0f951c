//! Tests of outputs, drift, empty plans, actions and colors.

use std::sync::Arc;

use ashlar_config::TriggerEvent;
use ashlar_state::OutputState;
use ashlar_value::{Type, json};

use super::*;
use crate::{DeferredChange, DeferredReason, Invocation};

fn output(action: Action, before: &str, after: &str, sensitive: (bool, bool)) -> OutputChange {
    let value = |text: &str| json::decode_implied(text.as_bytes()).unwrap();
    OutputChange {
        action,
        before: value(before),
        after: value(after),
        sensitive,
    }
}

#[test]
fn output_changes_are_shown() {
    let mut only_outputs = plan(Vec::new());
    only_outputs.outputs = [
        (
            "added",
            output(
                Action::Create,
                "null",
                r#"{"a": [1, null], "b c": "x"}"#,
                (false, false),
            ),
        ),
        (
            "changed",
            output(
                Action::Update,
                r#"{"a": 1, "b": 2}"#,
                r#"{"a": 1, "b": "two"}"#,
                (false, false),
            ),
        ),
        ("gone", output(Action::Delete, "[1]", "null", (false, false))),
        ("same", output(Action::NoOp, "1", "1", (false, false))),
        (
            "secret",
            output(Action::Update, "\"hush\"", "\"hush, hush\"", (true, true)),
        ),
        (
            "shown",
            output(Action::Update, "\"hush\"", "\"hush\"", (true, false)),
        ),
    ]
    .map(|(name, change)| (Arc::from(name), change))
    .into();
    only_outputs.outputs.insert(
        "unknown".into(),
        OutputChange {
            after: Value::unknown(Type::String),
            ..output(Action::Create, "null", "null", (false, false))
        },
    );
    check(
        &only_outputs,
        expect![[r#"

            Changes to Outputs:
              + added   = {
                  + a     = [
                      + 1,
                      + null,
                    ]
                  + "b c" = "x"
                }
              ~ changed = {
                  ~ b = 2 -> "two"
                    # (1 unchanged attribute hidden)
                }
              - gone    = [
                  - 1,
                ] -> null
              ~ secret  = (sensitive value)
              ~ shown   = (sensitive value)
              + unknown = (known after apply)

            Only outputs change. No resource is affected.
        "#]],
    );
}

#[test]
fn drift_is_shown_only_if_relevant() {
    let drift = change(
        "kiln_pot.a",
        Action::Update,
        r#"{"id": "1", "size": 1}"#,
        r#"{"id": "1", "size": 2}"#,
    );
    let mut empty = plan(Vec::new());
    empty.drift = vec![drift.clone()];
    check(
        &empty,
        expect![[r#"

            No changes. Your infrastructure matches the configuration.

            This plan found nothing to change.
        "#]],
    );
    empty.options.mode = Mode::RefreshOnly;
    empty
        .drift
        .push(change("kiln_pot.b", Action::Delete, r#"{"id": "2"}"#, ""));
    check(
        &empty,
        expect![[r#"

            Note: Objects have changed outside of Ashlar

            Drift found during the refresh:

              # kiln_pot.a has changed
              ~ resource "kiln_pot" "a" {
                    id     = "1"
                  ~ size   = 1 -> 2
                    # (1 unchanged attribute hidden)
                }

              # kiln_pot.b has been deleted
              - resource "kiln_pot" "b" {
                  - id     = "2" -> null
                  - key_wo = (write-only attribute) -> null
                }

            To store the refreshed values, apply this plan. Only the state is written.
        "#]],
    );
    let mut with_changes = plan(vec![change(
        "kiln_pot.a",
        Action::Update,
        r#"{"id": "1", "size": 2}"#,
        r#"{"id": "1", "size": 1}"#,
    )]);
    with_changes.drift = vec![drift];
    let text = render(&with_changes, &schemas(), Style::Plain);
    let note = text.find("Objects have changed outside of Ashlar").unwrap();
    assert!(note < text.find("will be updated in-place").unwrap());
}

#[test]
fn empty_and_failed_plans_have_a_message() {
    let mut destroy = plan(Vec::new());
    destroy.options.mode = Mode::Destroy;
    check(
        &destroy,
        expect![[r#"

            No changes. No objects need to be destroyed.

            The selected part of the state has no managed objects.
        "#]],
    );
    let mut failed = plan(Vec::new());
    failed.errored = true;
    check(
        &failed,
        expect![[r#"

        Planning failed. See the errors for the cause.
    "#]],
    );
}

fn plain(plan: &Plan) -> String {
    render(plan, &schemas(), Style::Plain)
}

fn deleted_pot() -> Change {
    change("kiln_pot.b", Action::Delete, r#"{"id": "2"}"#, "")
}

#[test]
fn drift_advice_depends_on_the_rest_of_the_plan() {
    let mut drifted = plan(Vec::new());
    drifted.drift = vec![deleted_pot()];
    let text = plain(&drifted);
    let advice = "    }\n\nApplying this plan removes these objects from the state.\n\nNo changes. ";
    assert!(text.contains(advice), "{text}");

    drifted.changes = vec![change("kiln_pot.a", Action::Create, "", "{}")];
    let text = plain(&drifted);
    let advice = format!(
        "    }}\n\nThe plan below may revert these changes. To keep them, update the configuration or add the \
         attributes to ignore_changes.\n\n{}\n\nThis plan uses",
        "─".repeat(77)
    );
    assert!(text.contains(&advice), "{text}");
}

#[test]
fn status_prefers_errors_then_drift_then_deferrals() {
    let mut empty = plan(Vec::new());
    empty.options.mode = Mode::RefreshOnly;
    assert_eq!(
        plain(&empty),
        "\nNo changes. Your infrastructure still matches the configuration.\n\n\
         No drift was detected since the last apply.\n"
    );

    empty.deferred = vec![DeferredChange {
        reason: DeferredReason::DeferredPrereq,
        change: change("kiln_pot.a", Action::Create, "", FULL),
    }];
    let deferred = "\nNote: This is a partial plan. Deferred until a later plan:\n\n  \
                    # kiln_pot.a is deferred: it depends on another deferred change\n";
    assert_eq!(
        plain(&empty),
        format!("\nNo changes can be made yet.\n{deferred}")
    );

    empty.drift = vec![deleted_pot()];
    let text = plain(&empty);
    assert!(
        text.ends_with(&format!("Only the state is written.\n{deferred}")),
        "{text}"
    );

    empty.errored = true;
    let text = plain(&empty);
    assert!(
        text.ends_with(&format!("See the errors for the cause.\n{deferred}")),
        "{text}"
    );
}

#[test]
fn outputs_have_no_remark_after_a_legend_or_an_error() {
    let mut failed = plan(Vec::new());
    failed.errored = true;
    for mut plan in [failed, plan(vec![deleted_pot()])] {
        let added = output(Action::Create, "null", "1", (false, false));
        plan.outputs.insert("a".into(), added);
        let text = plain(&plan);
        assert!(text.ends_with("\nChanges to Outputs:\n  + a = 1\n"), "{text}");
        assert!(!text.contains("Planning failed"), "{text}");
    }
}

#[test]
fn color_depends_only_on_the_style() {
    let plan = plan(vec![change("kiln_pot.a", Action::Create, "", FULL)]);
    let colored = render(&plan, &schemas(), Style::Colour);
    assert!(colored.contains("\u{1b}[32m+\u{1b}[0m"), "{colored}");
    let mut plain = String::new();
    let mut rest = &*colored;
    while let Some(at) = rest.find('\u{1b}') {
        plain.push_str(&rest[..at]);
        rest = rest[at..].split_once('m').unwrap().1;
    }
    plain.push_str(rest);
    assert_eq!(plain, render(&plan, &schemas(), Style::Plain));
}

#[test]
fn sensitive_outputs_are_hidden() {
    let output = |value: Value, sensitive| OutputState { value, sensitive };
    let mut state = State::default();
    assert_eq!(outputs(&state, Style::Plain), "");
    state.outputs = [
        (
            "list",
            output(Value::list(Type::String, vec![Value::string("x")]), false),
        ),
        ("secret", output(Value::string("hush"), true)),
        (
            "text",
            output(object(r#"{"name": "n"}"#).attr("name").unwrap(), false),
        ),
    ]
    .map(|(name, output)| (Arc::from(name), output))
    .into();
    expect![[r#"
        Outputs:

        list = tolist([
          "x",
        ])
        secret = <sensitive>
        text = "n"
    "#]]
    .assert_eq(&outputs(&state, Style::Plain));
}

#[test]
fn triggered_actions_follow_their_change_and_direct_ones_are_separate() {
    let invocation = |name: &str, event: Option<TriggerEvent>, config: &str| Invocation {
        action: format!("action.kiln_fire.{name}").parse().unwrap(),
        trigger: event.map(|event| crate::Trigger {
            resource: "kiln_pot.a".parse().unwrap(),
            block: 0,
            at: 0,
            event,
        }),
        provider: "provider[\"registry.terraform.io/hashicorp/kiln\"]"
            .parse()
            .unwrap(),
        config: if config.is_empty() {
            Value::null(super::super::sample::block().ty())
        } else {
            object(config)
        },
    };
    let mut triggered = plan(vec![change("kiln_pot.a", Action::Create, "", r#"{"name": "a"}"#)]);
    let config = r#"{"note": "?", "secret": "hush", "rule": [{"port": 80}]}"#;
    triggered.invocations = vec![
        invocation("f", Some(TriggerEvent::BeforeCreate), config),
        invocation("f", Some(TriggerEvent::AfterCreate), r#"{"size": 2}"#),
        invocation("g", Some(TriggerEvent::AfterCreate), ""),
    ];
    check(
        &triggered,
        expect![[r#"

            This plan uses the following symbols:
              + create

            Ashlar will perform the following actions:

              # kiln_pot.a will be created
              + resource "kiln_pot" "a" {
                  + key_wo = (write-only attribute)
                  + name   = "a"
                }

                # These actions run one by one before the change:
                action "kiln_fire" "f" {
                    config {
                        key_wo = (write-only attribute)
                        note   = (known after apply)
                        secret = (sensitive value)

                        rule {
                            port = 80
                        }
                    }
                }

                # These actions run one by one after the change:
                action "kiln_fire" "f" {
                    config {
                        key_wo = (write-only attribute)
                        size   = 2
                    }
                }
                action "kiln_fire" "g" {
                }

            Plan: 1 to add, 0 to change, 0 to destroy. Actions: 3 to invoke.
        "#]],
    );
    let mut direct = plan(Vec::new());
    direct.options.mode = Mode::RefreshOnly;
    direct.invocations = vec![invocation("f", None, r#"{"size": 2}"#)];
    assert!(direct.is_applyable());
    check(
        &direct,
        expect![[r#"

        Ashlar will perform the following actions:

          # action.kiln_fire.f will be invoked
            action "kiln_fire" "f" {
                config {
                    key_wo = (write-only attribute)
                    size   = 2
                }
            }

        Plan: 0 to add, 0 to change, 0 to destroy. Actions: 1 to invoke.
    "#]],
    );
}
