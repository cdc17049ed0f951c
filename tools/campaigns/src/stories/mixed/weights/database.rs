//! The options and the random events of a story with a database. Pure.
//!
//! A fault matters only if a change meets it, so such an edit is likely right after the fault begins.

use super::Topic::{self, Work};
use crate::stories::generator::{Random, Row, when};
use crate::stories::mixed::event::{Event, Incident, Object, Stack};
use crate::stories::mixed::history::SPLIT_OBSTACLE;
use crate::stories::mixed::manifest::database::DRIFTED_LIMIT;
use crate::stories::mixed::situation::Situation;

const STACKS: &str =
    "|--database=net||--database=app|--database=net|--database=app|--database=net||--database=app|";
const OPTIONS: [&str; 4] = [
    "--generated|",
    "--returning=timestamp|--returning=normalized||",
    "--drift=report|--drift=report|--drift=ignore|--drift=ignore|--drift=ignore-both|||",
    "--unique-names|",
];

/// The options of `create` for a story without a login. They are empty if it has no database either.
pub(super) fn options(random: &mut Random<Topic>) -> String {
    let mut words = vec![random.alternative(STACKS)];
    if !words[0].is_empty() {
        words.extend(OPTIONS.map(|choices| random.alternative(choices)));
    }
    words.join(" ")
}

#[rustfmt::skip]
pub(super) fn rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
    let (options, faults) = (now.setup.options.database, now.setup.faults);
    let Some(stack) = options.stack else {
        return Vec::new();
    };

    let database = &now.original.database;
    let is_first = matches!(last, Event::Create(_));
    let is_incident = matches!(last, Event::Incident(_));
    let awaits_edit = |object| is_incident && faults.failing == Some(object) && !database.has_failed();
    let has_begun = matches!(last, Event::Incident(Incident::FailUpdates { .. }));
    let needs_remedy = faults.is_empty() && database.obstacles.contains(SPLIT_OBSTACLE);
    let is_returning = options.returning.is_some();
    let owner = database.role(Object::Owner);
    let can_drift = options.drift.is_some() && owner.is_some_and(|owner| owner.connection_limit != DRIFTED_LIMIT);
    let can_block = is_returning && stack == Stack::Net;
    let is_checked = *last == Event::Incident(Incident::CheckDrift);
    let is_manual = now.setup.manual.contains(&stack);
    let is_hidden = matches!(last, Event::Incident(Incident::Outage { .. }));
    vec![
        (Work, 12, "fail-updates owner unreachable|unreachable|rolled-back|rename-unanswered|after-rename|after-write"),
        (Work, 3 + when(options.generated, 8), "fail-updates copy unreachable|unreachable|after-write"),
        (Work, 10 + when(has_begun, 30), "outage release|release|release|volume|volume|copy"),
        (Work, 4, "interrupt kill|cancel"),
        (Work, when(!has_begun, 60), "recover"),
        (Work, 3 + when(awaits_edit(Object::Owner), 400), "commit update DATABASE password|password|limit|name|name"),
        (Work, 1 + when(awaits_edit(Object::Copy) || needs_remedy, 400), "commit update DATABASE rotation"),
        (Work, when(now.setup.requests.is_empty(), 3), "open update DATABASE password|limit|name|rotation"),
        (Work, 5, "lose release|volume|copy"),
        (Work, 2 + when(can_drift, 25 + when(is_returning, 60)), "drift limit"),
        (Work, 3 + when(has_begun, 40), "drift comment"),
        (Work, 2, "renew"),
        (Work, 1 + when(is_returning, 8) + when(can_block && is_manual && database.is_ready, 60), "check-drift"),
        (Work, when(is_first, 15 + when(can_block, 80)), "manual DATABASE"),
        (Work, when(can_block && is_checked && !database.is_ready, 200), "commit update app web"),
        (Work, when(is_hidden && stack == Stack::App, 20 + when(is_manual, 80)), "destroy app"),
    ]
}
