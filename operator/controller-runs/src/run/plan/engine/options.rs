//! Converts `spec.plan` to the engine's options.

use std::{collections::BTreeSet, str::FromStr};

use ashlar_api::{PlanKind, PlanSettings};
use ashlar_controller_model::run::request::PlanScope;
use ashlar_plan::{Mode, Options, Selection};
use ashlar_value::Dialect;

/// An entry in a list of `spec.plan` that is not a valid address.
#[derive(Debug, thiserror::Error)]
#[error("spec.plan.{field} contains {address:?}, which is not the address of {expected}.")]
pub struct InvalidAddress {
    field: &'static str,
    address: String,
    expected: &'static str,
}

/// The options for a plan of this `scope`. `workspace` is the value of `terraform.workspace`.
pub fn plan_options(
    settings: &PlanSettings,
    scope: &PlanScope,
    workspace: &str,
    dialect: Dialect,
) -> Result<Options, InvalidAddress> {
    const TARGET: &str = "a module or resource, such as module.network or aws_instance.web";

    // The status records the replacements and invocations that were applied. Skip them, so that they are not repeated.
    let mut replace = settings.replace.clone();
    replace.retain(|entry| !scope.replaced.contains(entry));
    let replace = parse(
        "replace",
        "a resource instance, such as aws_instance.web[0]",
        &replace,
    )?;
    let selection = Selection {
        targets: parse("targets", TARGET, &settings.targets)?,
        excludes: parse("exclude", TARGET, &settings.exclude)?,
    };
    let invoke = parse("invoke", "an action, such as action.TYPE.NAME", &settings.invoke)?;

    let requested: BTreeSet<_> = settings.invoke.iter().collect();
    let invoked: BTreeSet<_> = scope.invoked.iter().collect();
    let already_invoked = requested == invoked;

    let base = Options {
        mode: Mode::Normal,
        refresh: settings.refresh,
        replace: Vec::new(),
        parallelism: usize::try_from(settings.parallelism).unwrap_or(1).max(1),
        workspace: workspace.to_owned(),
        dialect,
        invoke: Vec::new(),
        // A Workspace that is being deleted must destroy everything.
        selection: if scope.deleting && scope.kind != PlanKind::Operation {
            Selection::whole()
        } else {
            selection
        },
        allow_deferral: settings.allow_deferral,
    };

    Ok(match scope.kind {
        // A plan that invokes actions does nothing else.
        PlanKind::Apply if !invoke.is_empty() && !already_invoked => Options {
            mode: Mode::RefreshOnly,
            invoke,
            selection: Selection::whole(),
            allow_deferral: false,
            ..base
        },
        PlanKind::Apply => Options { replace, ..base },
        // An Operation calls the planner to read the object that it imports.
        PlanKind::Operation => Options {
            allow_deferral: false,
            ..base
        },
        PlanKind::Destroy => Options {
            mode: Mode::Destroy,
            ..base
        },
        PlanKind::Refresh => Options {
            mode: Mode::RefreshOnly,
            refresh: true,
            ..base
        },
    })
}

fn parse<T: FromStr>(
    field: &'static str,
    expected: &'static str,
    addresses: &[String],
) -> Result<Vec<T>, InvalidAddress> {
    let invalid = |address: &String| InvalidAddress {
        field,
        address: address.clone(),
        expected,
    };
    addresses
        .iter()
        .map(|address| address.parse().map_err(|_| invalid(address)))
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn scope(kind: PlanKind) -> PlanScope {
        PlanScope {
            kind,
            deleting: false,
            invoked: Vec::new(),
            replaced: Vec::new(),
        }
    }

    fn options(settings: &Value, scope: PlanScope) -> Result<Options, InvalidAddress> {
        plan_options(
            &serde_json::from_value(settings.clone()).unwrap(),
            &scope,
            "default",
            Dialect::Terraform,
        )
    }

    #[test]
    fn actions_are_invoked_alone_and_once() {
        let settings = json!({"replace": ["a.b"], "targets": ["a.b"], "invoke": ["action.a.b[0]"]});
        let invoking = options(&settings, scope(PlanKind::Apply)).unwrap();
        assert_eq!((invoking.mode, invoking.invoke.len()), (Mode::RefreshOnly, 1));
        assert!(invoking.replace.is_empty() && invoking.selection.is_whole());
        let invoked = PlanScope {
            invoked: vec!["action.a.b[0]".to_owned()],
            ..scope(PlanKind::Apply)
        };
        let after = options(&settings, invoked).unwrap();
        assert_eq!(
            (after.mode, after.replace.len(), after.invoke.len()),
            (Mode::Normal, 1, 0)
        );
        for kind in [PlanKind::Destroy, PlanKind::Refresh] {
            assert!(options(&settings, scope(kind)).unwrap().invoke.is_empty());
        }
    }

    #[test]
    fn each_kind_of_plan_uses_the_settings_that_apply_to_it() {
        let settings = json!({"refresh": false, "replace": ["a.b"], "targets": ["module.m[0]", "a.b"]});
        let of = |kind, deleting| {
            options(
                &settings,
                PlanScope {
                    deleting,
                    ..scope(kind)
                },
            )
            .unwrap()
        };
        let apply = of(PlanKind::Apply, false);
        assert_eq!((apply.refresh, apply.replace.len()), (false, 1));
        assert_eq!(apply.selection.targets.len(), 2);
        let observe = of(PlanKind::Refresh, false);
        assert_eq!((observe.mode, observe.refresh), (Mode::RefreshOnly, true));
        assert!(observe.replace.is_empty());
        assert!(!of(PlanKind::Destroy, false).selection.is_whole());
        assert!(of(PlanKind::Destroy, true).selection.is_whole());
    }

    #[test]
    fn an_invalid_address_is_reported_with_its_field() {
        for field in ["replace", "targets", "exclude", "invoke"] {
            let error = options(&json!({field: ["a"]}), scope(PlanKind::Apply)).unwrap_err();
            assert!(
                error
                    .to_string()
                    .starts_with(&format!("spec.plan.{field} contains \"a\""))
            );
        }
    }
}
