//! The holds in `kubectl ashlar explain`.
//!
//! A rejection, cancellation or state edit leaves a *hold* on its changes, so that later plans with those changes need approval.
//! A hold is an obstacle only while the pending plan has one of its changes, so `explain` lists the holds separately.

use std::collections::BTreeSet;

use ashlar_api::{Hold, Mode, Reason, Standing, Workspace, escape_line, plugin_command};
use ashlar_client::{plan, workspace::key};

/// How many changes of each hold are named.
const MAX_NAMED: usize = 10;

/// One paragraph for each hold that the gate enforces, after an empty line.
pub(super) fn describe(workspace: &Workspace) -> String {
    let safeguards = workspace.spec.approval.safeguards.unwrap_or_default();
    let holds = workspace.status.iter().flat_map(|status| &status.holds);

    let mut text = String::new();
    for hold in holds.filter(|hold| hold.is_enforced(safeguards)) {
        let lines = [
            String::new(),
            format!("Hold: {}", hold.reason),
            format!("  Origin: {}", origin(hold)),
            format!("  Held:   {}", changes(hold)),
            format!("  Remedy: {}", remedy(workspace, hold)),
        ];
        text.extend(lines.map(|line| escape_line(&line) + "\n"));
    }
    text
}

/// The names of the PullRequests whose rejected previews caused the hold, each once.
fn pull_requests(hold: &Hold) -> Vec<&str> {
    let names: BTreeSet<_> = hold.rejected_previews().map(|(name, _)| name).collect();
    names.into_iter().collect()
}

fn origin(hold: &Hold) -> String {
    let mut parts = vec![hold.since.0.to_string()];
    if let Some(user) = &hold.user {
        parts.push(format!("by {user}"));
    }
    for name in pull_requests(hold) {
        parts.push(format!("on PullRequest {name}"));
    }
    parts.join(", ")
}

fn changes(hold: &Hold) -> String {
    let mut all = Vec::new();
    for (action, addresses) in &hold.changes {
        all.extend(addresses.iter().map(|address| format!("{action} {address}")));
    }

    match all.len().saturating_sub(MAX_NAMED) {
        0 => all.join(", "),
        omitted => format!(
            "{} and {omitted} more in status.holds",
            all[..MAX_NAMED].join(", ")
        ),
    }
}

/// Explains how to end the hold. A command that ends it lets the changes skip their review. The command therefore
/// appears within the sentence, because a line of its own would invite copying.
fn remedy(workspace: &Workspace, hold: &Hold) -> String {
    let run = |verb: &str, arguments: &[&str]| {
        format!("run `{}`", plugin_command(verb, &key(workspace), arguments))
    };
    // The latest plan has nothing to apply, but it did not read every object. Ending the hold takes a full plan.
    let awaits_full_plan = workspace.spec.mode == Mode::Manage
        && plan::current(workspace)
            .is_ok_and(|plan| plan.minimal_refresh && plan.standing != Standing::Pending);

    let end = match Reason::parse(&hold.reason) {
        _ if hold.is_of_preview() => match pull_requests(hold)[..] {
            // The name of a PullRequest ends in its number.
            [name] => run(
                "dismiss",
                &["--pull-request", name.rsplit('-').next().unwrap_or(name)],
            ),
            _ => run("dismiss", &[]),
        },
        Some(Reason::Cancelled) => run("reconcile", &[]),
        Some(Reason::BackendChanged) => {
            format!(
                "stop the other tool, set spec.state.replica to {{}} and {}",
                run("recover", &[])
            )
        }
        Some(Reason::StateRecovered) => {
            "change the configuration so that a complete plan is empty".to_owned()
        }
        Some(Reason::FollowsMissingObject) => {
            format!("{} once the missing object is back", run("reconcile", &[]))
        }
        Some(Reason::GeneratedValueSplit) => {
            "increase the *_wo_version argument of every resource that uses the value".to_owned()
        }
        Some(Reason::ObjectsRetained) => {
            "check spec.dialect, or set destroy = false for these objects in the configuration".to_owned()
        }
        _ if awaits_full_plan => format!(
            "{} or wait for the next check. The latest plan lacks them, but it did not read every object",
            run("reconcile", &[])
        ),
        Some(Reason::ApprovalRejected) if workspace.spec.plan.minimal_refresh => format!(
            "make sure that a complete plan in Manage mode lacks them, and then {} or wait for the next check",
            run("reconcile", &[])
        ),
        _ => "change the configuration so that a complete plan in Manage mode lacks them".to_owned(),
    };
    format!("Approve a plan that has these changes. To end the hold without that, {end}.")
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Describes one hold on the deletion of `addresses`, in a Workspace without a plan.
    fn describe_one(mut hold: Value, addresses: &[String], safeguards: &str) -> String {
        hold["since"] = json!("2026-01-01T00:00:00Z");
        hold["changes"] = json!({"delete": addresses});
        let workspace = json!({
            "metadata": {"name": "app", "namespace": "team"},
            "spec": {"source": {}, "approval": {"safeguards": safeguards}},
            "status": {"holds": [hold]},
        });
        describe(&serde_json::from_value(workspace).unwrap())
    }

    #[test]
    fn a_rejected_preview_is_shown_with_the_command_that_ends_it() {
        let requests = [Hold::preview_request("infra-7", "rejection")];
        let hold = json!({"reason": "ApprovalRejected", "user": "bob", "earlierRequests": requests});
        let expected = "
Hold: ApprovalRejected
  Origin: 2026-01-01T00:00:00Z, by bob, on PullRequest infra-7
  Held:   delete a.db
  Remedy: Approve a plan that has these changes. To end the hold without that, run `kubectl ashlar dismiss app --pull-request 7 -n team`.
";
        assert_eq!(describe_one(hold, &["a.db".to_owned()], "Disabled"), expected);
    }

    #[test]
    fn a_hold_is_shown_only_if_it_is_enforced_and_cannot_imitate_a_command() {
        let hold = json!({"reason": "Cancelled", "user": "bob\n  kubectl delete ns team"});
        let addresses = Vec::from_iter((0..12).map(|index| format!("a.b[{index}]")));
        assert_eq!(describe_one(hold.clone(), &addresses, "Disabled"), "");
        let text = describe_one(hold, &addresses, "Enabled");
        assert!(
            text.contains("and 2 more") && text.contains("ashlar reconcile app"),
            "{text}"
        );
        assert!(!text.contains("\n  kubectl"), "{text}");
    }
}
