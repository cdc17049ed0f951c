//! The templates and weights of the random events of a fleet story. Pure.
//!
//! A story first builds a graph. It then concentrates on a few topics, so that their events interact. In half of
//! the stories, Argo CD delivers the Workspaces.

use super::delivery::Activity;
use super::event::{ArgoEvent, Event, Line};
use super::setup::{Life, Namespace, Stack};
use super::situation::Situation;
use crate::stories::generator::{self, Random, Row, when};

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// Always in focus. It includes the events that end a disruption, so that no story is blocked for long.
    #[default]
    Work,
    Order,
    Rename,
    Prune,
    Keys,
    Backup,
    Eviction,
    /// Has no events, but lets one stack run in Jobs.
    Jobs,
}

/// The alphabet gives no hint of the order of dependencies, because a name is chosen at random.
const NAMES: [&str; 12] = [
    "app", "auth", "cache", "db", "dns", "gateway", "logs", "mail", "net", "queue", "vault", "web",
];

#[rustfmt::skip]
const OPENINGS: [Option<&str>; 8] = [
    Some("argo-cd"), Some("argo-cd"), Some("argo-cd --prune-last"), Some("argo-cd --replace"), None, None, None, None,
];
/// Each wave of a prune takes more than 30 seconds.
const MAX_WAVE: u8 = 3;

#[derive(Default)]
pub(super) struct Weights;

impl generator::Weights for Weights {
    type Event = Event;
    type Situation = Situation;
    type Topic = Topic;

    const TOPICS: &[Topic] = &[
        Topic::Order,
        Topic::Rename,
        Topic::Prune,
        Topic::Keys,
        Topic::Backup,
        Topic::Eviction,
        Topic::Jobs,
    ];
    const TOPIC_DRAWS: usize = 3;
    const FOCUS: usize = 8;
    const ATTEMPTS: Option<usize> = Some(8);

    #[rustfmt::skip]
    fn rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
        use Topic::{Backup, Eviction, Keys, Order, Prune, Rename, Work};
        let setup = &now.setup;
        let count = setup.declared().count();
        let is_committed = matches!(last, Event::Commit { .. });
        let is_pruned = matches!(last, Event::Prune { .. } | Event::PruneKey { .. });
        let is_rotated = matches!(last, Event::RotateKey { .. });
        let is_deleting = now.workspaces.iter().any(|workspace| workspace.is_deleting);
        let has_account = setup.stacks.values().any(|stack| stack.options.account);
        let has_graph = now.objects.len() > 1;
        let is_minimal = setup.minimal_refresh == Some(true);
        let mut rows = vec![
            (Work, 3 + when(count < 2, 300) + when(count == 2, 50), "add NEW USES OPTIONS"),
            (Work, 5, "commit SOME"),
            (Order, 8, "commit ALL"),
            (Work, 1 + when(is_committed && !is_minimal, 90), "reconcile DEPENDENT"),
            (Work, when(is_committed, 15), "reconcile STACK|"),
            (Work, when(setup.minimal_refresh.is_some(), 2 + when(!is_minimal, 15)), "minimal-refresh"),
            (Work, when(is_minimal && !is_committed, 15), "commit SOME|ALL"),
            (Work, when(is_minimal && is_committed, 120), "poll DEPENDENT|"),
            (Work, 2, "retry"),
            (Work, 22, "approve STACK"),
            (Work, 2, "use STACK USES"),
            (Order, 6, "use DEPENDENT USES"),
            (Order, 8, "replace USED NEW"),
            (Order, 3, "destroy SOME"),
            (Work, 3, "manage STACK"),
            (Work, 3, "confirm-destroys"),

            (Work, 3 + when(is_pruned, 30) + when(is_rotated, 10), "delete SOME"),
            (Order, 3, "delete USED"),
            (Work, 1, "retain STACK"),
            (Rename, 10 + when(is_rotated, 10), "rename STACK"),
            (Rename, 4, "delete RETAINED"),
            (Rename, 14, "recreate STACK --new-name|--new-name|"),
            (Work, 40, "adopt STACK"),

            (Prune, 5 + when(is_pruned || is_deleting, 12), "prune credentials"),
            (Prune, when(has_account, 8) + when(has_account && (is_pruned || is_deleting), 30), "prune service-account|role|role-binding"),
            (Prune, 4 + when(is_pruned || is_deleting, 12), "prune-key STACK"),
            (Keys, 5, "prune-key STACK"),
            (Work, when(!is_pruned, 12), "apply-inputs"),
            (Keys, 6, "encrypt STACK"),
            (Keys, 14, "rotate-key STACK add|replace|replace|overwrite"),

            (Backup, when(has_graph, 10), "backup"),
            (Work, 70, "restore --workspaces-first|"),
            (Work, 25, "restore-secrets"),
            (Eviction, when(has_graph && *last != Event::DeleteNamespace, 9), "delete-namespace"),
            (Work, 40, "create-namespace"),

            (Work, 3, "stop"),
            (Work, 25 + when(setup.namespace == Namespace::Deleted, 50), "start"),
        ];
        rows.extend(argo_rows(now, last));
        rows
    }

    fn fill(&mut self, random: &mut Random<Topic>, word: &str, now: &Situation) -> Option<String> {
        let setup = &now.setup;
        let select = |suits: &dyn Fn(&String, &Stack) -> bool| {
            let stacks = setup.declared().filter(|&(name, stack)| suits(name, stack));
            Vec::from_iter(stacks.map(|(name, _)| name.clone()))
        };
        let declared = select(&|_, _| true);
        match random.alternative(word) {
            "STACK" => random.choose(&Vec::from_iter(setup.stacks.keys().cloned())),
            "DEPENDENT" => random.choose(&select(&|_, stack| !stack.uses.is_empty())),
            "RETAINED" => random.choose(&select(&|_, stack| stack.options.retain)),
            "USED" => random.choose(&select(&|name, _| {
                setup.declared().any(|(_, other)| other.uses.contains(name))
            })),
            "NEW" => {
                let free = NAMES.into_iter().filter(|name| !setup.stacks.contains_key(*name));
                random.choose(&Vec::from_iter(free.map(str::to_owned)))
            }
            "ALL" => (!declared.is_empty()).then(|| declared.join(" ")),
            "SOME" => {
                let count = random.choose(&[1_usize, 1, 2, 3, 5])?;
                (!declared.is_empty()).then(|| sample(random, declared, count))
            }
            "USES" => {
                // A dependency on a dependent makes a chain.
                let dependents = select(&|_, stack| !stack.uses.is_empty());
                let is_chain = !dependents.is_empty() && random.below(2) == 0;
                let count = random.choose(&[0_usize, 1, 1, 1, 1, 1, 2, 2])?;
                Some(sample(
                    random,
                    if is_chain { dependents } else { declared },
                    count,
                ))
            }
            "OPTIONS" => Some(flags(random, now)),
            literal => Some(literal.to_owned()),
        }
    }

    fn accept(&mut self, random: &mut Random<Topic>, line: Line, now: &Situation) -> Option<Line> {
        now.after(&line.event)?;
        match &line.event {
            Event::Add { uses, .. } if now.setup.argo.is_some() => {
                Line::parse(&format!("{} {}", line.text, argo_flags(random, uses, now))).ok()
            }
            _ => Some(line),
        }
    }

    fn opening(random: &mut Random<Topic>) -> Option<&'static str> {
        random.choose(&OPENINGS).flatten()
    }
}

/// The additional events of a story with Argo CD, which are always in focus.
#[rustfmt::skip]
fn argo_rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
    let is_suspending = matches!(last, Event::Argo(ArgoEvent::Suspend { .. }));
    let rows = [
        // Only an opening.
        (0, "argo-cd"),
        (4, "rename SOME ||--two-commits"),
        (3, "rename ALL |||--two-commits"),
        (6, "move STACK |||--new-first|--late"),
        (2, "revert-prune STACK"),
        (3, "replace USED NEW"),
        (2, "sync first|second --replace --force"),
        (1 + when(is_suspending, 25), "sync first|second --replace"),
        (1, "delete-application first|second"),
        (3, "suspend STACK"),
        (when(!is_suspending, 3) + when(!now.is_delivered(), 15), "resume STACK"),
        (40, "follow STACK"),
        (40, "terminate first|second"),
        (when(now.has_activity(Activity::Failed), 40), "sync first|second"),
    ];
    let has_argo = now.setup.argo.is_some();
    Vec::from_iter(rows.map(|(weight, template)| (Topic::Work, when(has_argo, weight), template)))
}

/// The options of a new stack under Argo CD. It is usually in a later wave than its dependencies, and rarely in an earlier one.
fn argo_flags(random: &mut Random<Topic>, uses: &[String], now: &Situation) -> String {
    let waves = match uses.iter().map(|used| now.setup.stacks[used].options.wave).max() {
        None => [0, 0, 0, 0, 1, 1],
        Some(wave) => [wave + 1, wave + 1, wave + 1, wave, wave, wave.saturating_sub(1)],
    };
    let wave = random.choose(&waves).unwrap_or_default().min(MAX_WAVE);
    let application = random.alternative("--second-application||||");
    format!(
        "--wave {wave} {application} {}",
        random.alternative("--suspend-false|||")
    )
}

/// The options of a new stack.
fn flags(random: &mut Random<Topic>, now: &Situation) -> String {
    let percent = |topic: Topic, in_focus: usize, otherwise: usize| {
        if random.is_in_focus(topic) {
            in_focus
        } else {
            otherwise
        }
    };
    let setup = &now.setup;
    // A run in a Job costs several times as much as one in the operator.
    let has_job = setup
        .stacks
        .values()
        .any(|stack| stack.options.job && stack.life == Life::Declared);
    let has_root = setup.declared().count() > 0;
    let probabilities = [
        ("--manual", 35),
        (
            "--retain",
            percent(Topic::Eviction, 50, percent(Topic::Rename, 40, 15)),
        ),
        (
            "--no-resources",
            if has_root {
                percent(Topic::Order, 35, 15)
            } else {
                0
            },
        ),
        (
            "--encrypted",
            percent(Topic::Keys, 60, percent(Topic::Prune, 40, 15)),
        ),
        ("--other-repository", 12),
        ("--no-ref", 30),
        ("--job", if has_job { 0 } else { percent(Topic::Jobs, 40, 0) }),
        ("--account", percent(Topic::Prune, 55, 10)),
    ];
    let mut flags: Vec<&str> = Vec::new();
    for (flag, probability) in probabilities {
        if random.below(100) < probability && !flags.contains(&"--job") {
            flags.push(flag);
        }
    }
    flags.join(" ")
}

/// At most `count` of the names, in random order.
fn sample(random: &mut Random<Topic>, mut names: Vec<String>, count: usize) -> String {
    let mut chosen = Vec::new();
    while chosen.len() < count && !names.is_empty() {
        chosen.push(names.swap_remove(random.below(names.len())));
    }
    chosen.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::generator::{Generator, kinds_without_template};

    #[test]
    fn every_kind_of_event_has_a_template() {
        let missing = kinds_without_template::<Weights>(&Situation::default(), &Event::Begin);
        assert!(missing.is_empty(), "{missing:?}");
    }

    #[test]
    fn the_seed_determines_the_events() {
        let events = |seed: u64, excluded: &[String]| {
            let (mut generator, mut now) = (Generator::<Weights>::new(seed, excluded), Situation::default());
            let mut texts = Vec::new();
            for _ in 0..40 {
                let line = generator.next(&now, &Event::Begin).unwrap();
                now.setup = now.after(&line.event).unwrap();
                texts.push(line.text);
            }
            texts
        };
        let first = events(2, &[]);
        assert_eq!(first, events(2, &[]));
        assert_ne!(first, events(4, &[]));
        let commits = |texts: Vec<String>| texts.iter().any(|text| text.starts_with("commit "));
        assert!(commits(first) && !commits(events(2, &["commit".to_owned()])));
    }
}
