//! The comments above an object's diff, which give the action and its reason.

use std::fmt::Write as _;

use ashlar_addr::{InstanceKey, Mode as ResourceMode, ResourceInstance};

use super::painter::Painter;
use ashlar_value::Mark;

use crate::{Action, Change, Importing, Reason};

/// Whether a change is planned, or was detected as drift.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Planned,
    Drift,
}

/// Returns the comment lines, each ending with a newline.
pub(super) fn heading(change: &Change, origin: Origin, painter: Painter) -> String {
    let address = match change.deposed {
        Some(key) => format!("{} (deposed object {key})", change.address),
        None => change.address.to_string(),
    };
    let address = painter.bold(&address);
    let moved = change.previous_address.as_ref();
    let replaced = painter.bold_red("replaced");
    let mut out = match (change.action, origin, change.reason, moved) {
        (Action::NoOp, _, _, Some(from)) => {
            return format!("  # {} has moved to {address}\n", painter.bold(&from.to_string()));
        }
        (Action::NoOp, ..) if change.importing.is_some() => {
            format!("  # {address} will be {}\n", painter.bold("imported"))
        }
        (Action::NoOp, ..) => format!("  # {address} is unchanged\n"),
        (Action::Create, ..) => format!("  # {address} will be created\n"),
        (Action::Read, ..) => format!("  # {address} will be read during apply\n"),
        (Action::Update, Origin::Planned, ..) => format!("  # {address} will be updated in-place\n"),
        (Action::Update, Origin::Drift, ..) => format!("  # {address} has changed\n"),
        (Action::Delete, Origin::Planned, ..) => {
            format!("  # {address} will be {}\n", painter.bold_red("destroyed"))
        }
        (Action::Forget, ..) => {
            let not = painter.bold("not");
            return format!(
                "  # {address} will no longer be managed, but will {not} be destroyed\n  # {}\n",
                forget_reason(change)
            );
        }
        (Action::ForgetThenCreate, ..) => {
            let not = painter.bold("not");
            format!(
                "  # {address} must be {replaced}; the existing object will no longer be managed, but \
                 will {not} be destroyed\n  # {}\n",
                forget_reason(change)
            )
        }
        (Action::Delete, Origin::Drift, ..) => format!("  # {address} has been deleted\n"),
        (Action::DeleteThenCreate | Action::CreateThenDelete, _, reason, _) => match reason {
            Some(Reason::ReplaceBecauseTainted) => {
                format!("  # {address} is tainted, so must be {replaced}\n")
            }
            Some(Reason::ReplaceByRequest) => format!("  # {address} will be {replaced}, as requested\n"),
            Some(Reason::ReplaceByTriggers) => {
                format!("  # {address} will be {replaced} due to changes in replace_triggered_by\n")
            }
            _ => format!("  # {address} must be {replaced}\n"),
        },
    };
    if let Some(explanation) = change.reason.and_then(|reason| explanation(change, reason)) {
        let _ = writeln!(out, "  # ({explanation})");
    }
    if change.deposed.is_some() && change.action == Action::Delete {
        out.push_str("  # (deposed by an earlier replacement that did not complete)\n");
    }
    match &change.importing {
        Some(Importing::Id(id)) if !id.marks().contains(Mark::Sensitive) => {
            let id = id.as_str().map_or("", |id| &**id);
            let _ = writeln!(out, "  # (imported from {id:?})");
        }
        Some(_) => out.push_str("  # (imported)\n"),
        None => {}
    }
    if change.importing.is_some() && change.action.is_replace() {
        let _ = writeln!(
            out,
            "  # {}",
            painter.bold_red("Warning: the imported object will be destroyed")
        );
    }
    if let Some(from) = moved {
        let _ = writeln!(out, "  # (moved from {from})");
    }
    out
}

/// Explains the reason for a change, unless the heading already does.
fn explanation(change: &Change, reason: Reason) -> Option<String> {
    let key = &change.address.key;
    let key_text = key.to_string();
    Some(match reason {
        Reason::ReplaceBecauseTainted
        | Reason::ReplaceBecauseCannotUpdate
        | Reason::ReplaceByRequest
        | Reason::ReplaceByTriggers
        | Reason::ForgotBecauseLifecycleDestroyInConfig
        | Reason::ForgotBecauseLifecycleDestroyInState => return None,
        Reason::DeleteBecauseNoResourceConfig => {
            format!(
                "because {} is no longer declared",
                change.address.resource.resource
            )
        }
        Reason::DeleteBecauseNoMoveTarget => format!(
            "because {} moves to the undeclared address {}",
            change.previous_address.as_ref().unwrap_or(&change.address),
            change.address
        ),
        Reason::DeleteBecauseEnabledFalse => "because enabled is false".to_owned(),
        Reason::DeleteBecauseWrongRepetition => match key {
            InstanceKey::None | InstanceKey::Wildcard => "because count or for_each was added".to_owned(),
            InstanceKey::Int(_) => "because count was removed".to_owned(),
            InstanceKey::String(_) => "because for_each was removed".to_owned(),
        },
        Reason::DeleteBecauseCountIndex => format!("because count no longer includes {key_text}"),
        Reason::DeleteBecauseEachKey => format!("because for_each no longer includes {key_text}"),
        Reason::DeleteBecauseNoModule => {
            format!("because {} is no longer declared", change.address.resource.module)
        }
        Reason::ReadBecauseConfigUnknown => "some arguments are unknown until apply".to_owned(),
        Reason::ReadBecauseCheckNested => "its check block reads it again after the changes".to_owned(),
        Reason::ReadBecauseDependencyPending => "its dependencies must be applied first".to_owned(),
    })
}

/// The header of an instance's block, such as `resource "type" "name"`.
pub(super) fn block_header(address: &ResourceInstance) -> String {
    let resource = &address.resource.resource;
    let keyword = match resource.mode {
        ResourceMode::Managed => "resource",
        ResourceMode::Data => "data",
        ResourceMode::Ephemeral => "ephemeral",
        ResourceMode::List => "list",
    };
    format!("{keyword} \"{}\" \"{}\"", resource.kind, resource.name)
}

/// Explains why an object is forgotten instead of destroyed.
fn forget_reason(change: &Change) -> &'static str {
    match change.reason {
        Some(Reason::ForgotBecauseLifecycleDestroyInState) => {
            "(the last applied configuration set destroy = false)"
        }
        _ => "(the configuration sets destroy = false)",
    }
}
