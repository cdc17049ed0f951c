//! Checks each play of a story in which `app` signs in: its writes, its pending plan and its passwords. Pure.

use std::collections::BTreeSet;

use crate::stories::mixed::event::{Detour, Event, Login, Stack};
use crate::stories::mixed::history::{Facts, Step};
use crate::stories::verdict::Verdict;

const EXPIRED: &str = "A write used an expired password";
const SIGNED_OUT: &str = "A write used a session that had ended";
const FAILED: &str = "A run failed although valid credentials were available";
const MISDIRECTED: &str = "A write reached a host that was not reviewed";
const VOIDED: &str = "Noise replaced a pending plan";
const LEAKED: &str = "A password was published";

type Select = fn(&Step) -> &Facts;
const PLAYS: [Select; 2] = [|step| &step.original, |step| &step.replay];

fn login(steps: &[Step]) -> Option<Login> {
    steps.iter().find_map(|step| match step.line.event {
        Event::Create(options) => options.login,
        _ => None,
    })
}

/// These stories inject no faults, so every run can succeed.
pub(super) fn check_credentials(steps: &[Step], verdict: &mut Verdict) {
    let summary = match login(steps) {
        None => return,
        Some(Login::Session | Login::BlindSession) => SIGNED_OUT,
        Some(_) => EXPIRED,
    };
    for (index, step) in steps.iter().enumerate() {
        for facts in PLAYS.map(|select| select(step)) {
            for write in &facts.writes {
                verdict.require(write.is_accepted, index, summary, &write.object);
            }
            let failure = facts.problems.iter().find(|problem| problem.ends_with("Failed"));
            verdict.require(
                failure.is_none(),
                index,
                FAILED,
                failure.map_or("", String::as_str),
            );
        }
    }
}

/// Under `Manual`, a host receives writes only after the approval of a plan that was created for it.
pub(super) fn check_hosts(steps: &[Step], verdict: &mut Verdict) {
    for select in PLAYS {
        let (mut is_manual, mut reviewed) = (false, BTreeSet::new());
        for (index, step) in steps.iter().enumerate() {
            match step.line.event {
                Event::Manual { stack: Stack::App } => is_manual = true,
                Event::Auto { stack: Stack::App } => is_manual = false,
                _ => {}
            }

            reviewed.extend(&select(step).approved_hosts);
            for write in select(step).writes.iter().filter(|_| is_manual) {
                let detail = format!("{} on {}", write.object, write.host);
                verdict.require(reviewed.contains(&write.host), index, MISDIRECTED, detail);
            }
        }
    }
}

/// Checks, expiries and rotations leave the digest of a plan whose host and changed objects are the same.
pub(super) fn check_digests(steps: &[Step], verdict: &mut Verdict) {
    for (index, (before, step)) in (1..).zip(steps.iter().zip(steps.iter().skip(1))) {
        let is_noise = matches!(
            step.line.event,
            Event::Detour(Detour::Check | Detour::Expire | Detour::Rotate)
        );
        if let Some(digest) = before.replay.stable_digest.as_ref().filter(|_| is_noise) {
            verdict.require(
                step.replay.stable_digest.as_ref() == Some(digest),
                index,
                VOIDED,
                digest,
            );
        }
    }
}

pub(super) fn check_secrets(steps: &[Step], verdict: &mut Verdict) {
    for (index, step) in steps.iter().enumerate().filter(|_| login(steps).is_some()) {
        for facts in PLAYS.map(|select| select(step)) {
            verdict.require(facts.leaks.is_empty(), index, LEAKED, facts.leaks.join("; "));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::mixed::{event::Line, history::Write, judge::judge};
    use crate::stories::verdict::assert;

    /// Each row is a line, and the facts of the replay as words.
    fn verdicts(login: &str, rows: &[(&str, &str)]) -> Vec<Verdict> {
        let create = format!("create --login {login}");
        let step = |(text, words): &(&str, &str)| {
            let mut step = Step::new(Line::parse(text).unwrap());
            words
                .split_whitespace()
                .for_each(|word| add(&mut step.replay, word));
            step
        };
        judge(&Vec::from_iter(
            [(create.as_str(), "")].iter().chain(rows).map(step),
        ))
    }

    fn add(facts: &mut Facts, word: &str) {
        let (kind, value) = word.split_once(':').unwrap();
        match kind {
            "approve" => facts.approved_hosts.push(value.to_owned()),
            "digest" => facts.stable_digest = Some(value.to_owned()),
            "leak" => facts.leaks.push(value.to_owned()),
            "problem" => facts.problems.push(value.to_owned()),
            _ => facts.writes.push(Write {
                object: "app-db".to_owned(),
                host: value.to_owned(),
                is_accepted: kind == "write",
            }),
        }
    }

    #[test]
    fn every_write_has_valid_credentials() {
        assert::kept(&verdicts("data", &[("expire", "write:a")]), 12, "accepted");
        for (login, facts, summary) in [
            ("data", "refused:a", EXPIRED),
            ("session", "refused:a", SIGNED_OUT),
            ("session", "problem:PlanFailed", FAILED),
        ] {
            assert::broken(&verdicts(login, &[("expire", facts)]), 12, summary, facts);
        }
    }

    #[test]
    fn a_manual_write_reaches_the_host_of_an_approved_plan() {
        let story = |facts| {
            verdicts(
                "data",
                &[("resume", "write:a"), ("manual app", ""), ("approve app", facts)],
            )
        };
        assert::kept(&story("approve:b write:b"), 14, "reviewed");
        assert::broken(&story("approve:a write:b"), 14, MISDIRECTED, "moved");
    }

    #[test]
    fn a_check_keeps_the_digest() {
        let story = |facts| {
            verdicts(
                "data",
                &[("resume", "digest:a"), ("check", facts), ("resume", "digest:c")],
            )
        };
        assert::kept(&story("digest:a"), 15, "kept");
        assert::broken(&story("digest:b"), 15, VOIDED, "replaced");
    }

    #[test]
    fn no_password_is_published() {
        assert::kept(&verdicts("data", &[]), 16, "hidden");
        assert::broken(
            &verdicts("data", &[("check", "leak:plans")]),
            16,
            LEAKED,
            "published",
        );
    }
}
