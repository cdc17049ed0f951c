//! Renders the change of one object, below comments that explain it.

use ashlar_addr::{InstanceKey, Mode, Resource, ResourceInstance};
use ashlar_eval::quote;

use super::{
    layout::{self, View},
    node::Node,
    painter::Painter,
};
use crate::{Action, Change, Importing, Reason};

/// Whether a change is planned or has happened outside of Ashlar.
#[derive(Clone, Copy)]
pub(super) enum Origin {
    Plan,
    Drift,
}

/// Renders a change, with a leading and a trailing newline. `content` is `None` if there is no schema.
pub(super) fn render(change: &Change, content: Option<&Node>, origin: Origin, painter: Painter) -> String {
    let view = if change.importing.is_some() {
        View::Import
    } else {
        View::Change
    };
    let value = match content {
        Some(node) => layout::print(node, view, painter),
        None => {
            "{\n    # (the provider's schema is unavailable, so the content is not shown)\n    }".to_owned()
        }
    };

    let headings = headings(change, origin, painter).join("\n  # ");
    let symbol = painter.action(change.action);
    let header = header(&change.address);
    [
        "\n  # ", &headings, "\n", &symbol, " ", &header, " ", &value, "\n",
    ]
    .concat()
}

/// The keyword and the labels of the block that declares an instance.
pub(super) fn header(address: &ResourceInstance) -> String {
    let Resource { mode, kind, name } = &address.resource.resource;
    let keyword = if *mode == Mode::Managed {
        "resource"
    } else {
        mode.as_str()
    };
    [keyword, &quote(kind), &quote(name)].join(" ")
}

/// The comment lines above a change.
fn headings(change: &Change, origin: Origin, painter: Painter) -> Vec<String> {
    let action = change.action;
    let address = painter.bold(&match change.deposed {
        Some(key) => format!("{} (deposed object {key})", change.address),
        None => change.address.to_string(),
    });
    if action == Action::NoOp
        && let Some(from) = &change.previous_address
    {
        let from = painter.bold(&from.to_string());
        return vec![format!("{from} has moved to {address}")];
    }

    let mut lines = vec![format!("{address} {}", painter.markup(outcome(change, origin)))];
    if matches!(action, Action::Forget | Action::ForgetThenCreate) {
        let setting = match change.reason {
            Some(Reason::ForgotBecauseLifecycleDestroyInState) => {
                "(the last applied configuration set destroy = false)"
            }
            _ => "(the configuration sets destroy = false)",
        };
        lines.push(setting.to_owned());
    }
    if action == Action::Forget {
        return lines;
    }

    if let Some(cause) = cause(change) {
        lines.push(format!("({cause})"));
    }
    if action == Action::Delete && change.deposed.is_some() {
        lines.push("(deposed by an earlier replacement that did not complete)".to_owned());
    }
    if let Some(importing) = &change.importing {
        lines.push(import_note(importing));
        if action.is_replace() {
            lines.push(painter.bold_red("Warning: the imported object will be destroyed"));
        }
    }
    if let Some(from) = &change.previous_address {
        lines.push(format!("(moved from {from})"));
    }
    lines
}

/// Names the import ID, unless it is sensitive.
fn import_note(importing: &Importing) -> String {
    match importing {
        Importing::Id(id) if id.marks().is_empty() => {
            format!("(imported from {:?})", id.as_str().map_or("", |id| id))
        }
        _ => "(imported)".to_owned(),
    }
}

/// What happens to the object, in the notation of [`Painter::markup`].
fn outcome(change: &Change, origin: Origin) -> &'static str {
    match (change.action, origin) {
        (Action::Create, _) => "will be created",
        (Action::CreateThenDelete | Action::DeleteThenCreate, _) => match change.reason {
            Some(Reason::ReplaceByRequest) => "will be !replaced!, as requested",
            Some(Reason::ReplaceByTriggers) => "will be !replaced! due to changes in replace_triggered_by",
            Some(Reason::ReplaceBecauseTainted) => "is tainted, so must be !replaced!",
            _ => "must be !replaced!",
        },
        (Action::Delete, Origin::Drift) => "has been deleted",
        (Action::Delete, Origin::Plan) => "will be !destroyed!",
        (Action::Forget, _) => "will no longer be managed, but will *not* be destroyed",
        (Action::ForgetThenCreate, _) => {
            "must be !replaced!; the existing object will no longer be managed, but will *not* be destroyed"
        }
        (Action::NoOp, _) if change.importing.is_some() => "will be *imported*",
        (Action::NoOp, _) => "is unchanged",
        (Action::Read, _) => "will be read during apply",
        (Action::Update, Origin::Drift) => "has changed",
        (Action::Update, Origin::Plan) => "will be updated in-place",
    }
}

/// Explains why an object is deleted, or read during apply.
fn cause(change: &Change) -> Option<String> {
    let address @ ResourceInstance { resource, key } = &change.address;
    Some(match change.reason? {
        Reason::DeleteBecauseCountIndex => format!("because count no longer includes {key}"),
        Reason::DeleteBecauseEachKey => format!("because for_each no longer includes {key}"),
        Reason::DeleteBecauseEnabledFalse => "because enabled is false".into(),
        Reason::DeleteBecauseNoModule => format!("because {} is no longer declared", resource.module),
        Reason::DeleteBecauseNoMoveTarget => {
            let previous = change.previous_address.as_ref().unwrap_or(address);
            format!("because {previous} moves to the undeclared address {address}")
        }
        Reason::DeleteBecauseNoResourceConfig => {
            format!("because {} is no longer declared", resource.resource)
        }
        Reason::DeleteBecauseWrongRepetition => match key {
            InstanceKey::Int(_) => "because count was removed".into(),
            InstanceKey::String(_) => "because for_each was removed".into(),
            _ => "because count or for_each was added".into(),
        },
        Reason::ReadBecauseCheckNested => "its check block reads it again after the changes".into(),
        Reason::ReadBecauseConfigUnknown => "some arguments are unknown until apply".into(),
        Reason::ReadBecauseDependencyPending => "its dependencies must be applied first".into(),
        _ => return None,
    })
}
