//! Checks that a ready Workspace has the configured objects, and that it stops failing when the faults end. Pure.

use clap::ValueEnum as _;

use super::timeline::{Moment, moments};
use crate::stories::mixed::event::{Attribute, Object, Part};
use crate::stories::mixed::history::Step;
use crate::stories::mixed::manifest::database::{COMMENT, DRIFTED_COMMENT, DRIFTED_LIMIT};
use crate::stories::verdict::Verdict;

const LACKS_EDIT: &str = "A ready Workspace lacks an edit";
const LACKS_CORRECTION: &str = "A ready Workspace lacks a correction";
const SPLIT: &str = "A ready Workspace has split a generated password";
const STUCK: &str = "A Workspace still fails after the recovery";

const AFTER_FAILURE: &str = "Ready after a failed run";
const UNCONFIRMED: &str = "A failed rename stayed unconfirmed";

pub(in crate::stories::mixed::judge) fn check_readiness(steps: &[Step], verdict: &mut Verdict) {
    // The version of the rotation and the password of `login` when the Workspace was last ready.
    let mut last_login = None;
    for moment in moments(steps).iter().filter(|moment| moment.is_ready()) {
        let (edits, corrections) = (missing_edits(moment), missing_corrections(moment));
        moment.require(verdict, edits.is_empty(), LACKS_EDIT, &edits.join(", "));
        moment.require(
            verdict,
            corrections.is_empty(),
            LACKS_CORRECTION,
            &corrections.join(", "),
        );

        let password = |object| moment.database.role(object).map(|role| role.password.clone());
        if let Some(login) = password(Object::Login).filter(|_| moment.options.generated) {
            let rotation = moment.setup.version(Part::Rotation);
            let last = last_login.replace((rotation, login.clone()));
            let is_stale = last.is_some_and(|(version, password)| version != rotation && password == login);
            moment.require(verdict, !is_stale, LACKS_EDIT, "the password of login");
        }
    }
}

pub(in crate::stories::mixed::judge) fn check_generated_password(steps: &[Step], verdict: &mut Verdict) {
    for moment in moments(steps)
        .iter()
        .filter(|moment| moment.is_ready() && moment.options.generated)
    {
        if let [Some(login), Some(copy)] =
            [Object::Login, Object::Copy].map(|object| moment.database.role(object))
        {
            moment.require(verdict, login.password == copy.password, SPLIT, "login and copy");
        }
    }
}

/// Without a fault, a failed run has been retried once by the end of its step.
pub(in crate::stories::mixed::judge) fn check_recovery(steps: &[Step], verdict: &mut Verdict) {
    let mut has_failed = false;
    for moment in moments(steps) {
        let (database, memory) = (moment.database, &moment.memory);
        has_failed |= database.has_failed();
        if has_failed && moment.is_ready() {
            verdict.cases.insert(AFTER_FAILURE);
        }

        // An object that the state lacks rightly keeps its name from being created again.
        if !moment.setup.faults.is_empty() || moment.is_suspended() || !memory.excused.is_empty() {
            continue;
        }

        // Any other update can be repeated, because its object keeps its ID.
        let is_stuck = match database.reason.as_str() {
            "UpdateUnconfirmed" if memory.has_failed_rename => {
                verdict.cases.insert(UNCONFIRMED);
                false
            }
            "UpdateUnconfirmed" | "UncertainChanges" | "Cancelled" => true,
            _ => database.has_failed(),
        };
        moment.require(verdict, !is_stuck, STUCK, &database.reason);
    }
}

/// The settings on the default branch that the real objects do not have.
pub(super) fn missing_edits(moment: &Moment<'_>) -> Vec<&'static str> {
    let version = |part| moment.setup.version(part);
    let mut settings = Vec::new();

    if let Some(owner) = moment.database.role(Object::Owner) {
        let has_drift = owner.connection_limit == DRIFTED_LIMIT;
        let has_limit = match has_drift {
            // Without a rule that spares it, this is a missing correction.
            true => moment.memory.drifted.contains(&Attribute::Limit) || moment.options.drift.is_none(),
            false => usize::try_from(owner.connection_limit) == Ok(version(Part::Limit)),
        };
        settings.extend([
            (
                "the name of owner",
                owner.name == format!("owner-{}", version(Part::Name)),
            ),
            (
                "the password of owner",
                owner.password == format!("password-{}", version(Part::Password)),
            ),
            ("the limit of owner", has_limit),
        ]);
    }

    if !moment.options.generated {
        let stored = format!("stored-shared-{}", version(Part::Rotation));
        let has_password = |object| {
            moment
                .database
                .role(object)
                .is_none_or(|role| role.password == stored)
        };
        settings.extend([
            ("the password of login", has_password(Object::Login)),
            ("the password of copy", has_password(Object::Copy)),
        ]);
    }
    unmet(settings)
}

/// The outside changes and renewals that the Workspace should have acted on.
fn missing_corrections(moment: &Moment<'_>) -> Vec<String> {
    let (database, options) = (moment.database, moment.options);
    let mut corrections = vec![(
        "cert".to_owned(),
        !database.is_cert_due || options.reports_drift(),
    )];

    for &object in Object::value_variants() {
        let is_reported = options.reports_drift() && moment.memory.lost.contains(&object);
        corrections.push((object.name(), database.count(object) > 0 || is_reported));
    }

    if let Some(owner) = database.role(Object::Owner) {
        let has_limit = owner.connection_limit != DRIFTED_LIMIT || options.spares(Attribute::Limit);
        let is_spared = owner.comment == DRIFTED_COMMENT && options.spares(Attribute::Comment);
        corrections.push((
            "owner".to_owned(),
            has_limit && (owner.comment == COMMENT || is_spared),
        ));
    }
    unmet(corrections)
}

fn unmet<T>(requirements: Vec<(T, bool)>) -> Vec<T> {
    let unmet = requirements.into_iter().filter(|(_, is_met)| !is_met);
    unmet.map(|(subject, _)| subject).collect()
}

#[cfg(test)]
mod tests {
    use super::super::script::{check, kept};
    use super::*;

    #[test]
    fn a_failed_update_is_not_ready() {
        for (part, written) in [
            ("password", "password=1"),
            ("limit", "limit=1"),
            ("name", "name=1"),
        ] {
            let story =
                format!("fail-updates owner unreachable; commit update app {part}: is=ApplyFailed; recover");
            check(34, LACKS_EDIT, "", &format!("{story}: {written}"), &story);
        }
    }

    #[test]
    fn drift_does_not_excuse_a_failed_edit() {
        let drift = "drift limit: limit=999";
        let edit = format!("{drift}; commit update app limit");
        for options in ["--drift report", "--drift ignore"] {
            check(34, LACKS_EDIT, options, drift, &edit);
        }
    }

    #[test]
    fn a_rotation_reaches_both_roles() {
        let story = |facts| format!("commit update app rotation: {facts}");
        let stored = story("login=stored-shared-1 copy=stored-shared-1");
        check(34, LACKS_EDIT, "", &stored, &story("login=stored-shared-1"));
        check(
            34,
            LACKS_EDIT,
            "--generated",
            &story("login=b copy=b"),
            &story(""),
        );
        check(
            36,
            SPLIT,
            "--generated",
            &story("login=b is=AwaitingApproval"),
            &story("login=b copy=c"),
        );
    }

    #[test]
    fn drift_and_renewals_are_corrected_unless_they_are_reported() {
        for story in [
            "lose release: -release",
            "renew: due",
            "drift comment: comment=outside",
        ] {
            let event = story.split(':').next().unwrap();
            check(34, LACKS_CORRECTION, "--drift ignore", event, story);
            kept(34, "--drift report", story);
        }
        check(34, LACKS_CORRECTION, "", "drift limit", "drift limit: limit=999");
    }

    #[test]
    fn a_recovery_ends_the_failures() {
        let story = "outage release: is=ApplyFailed; recover";
        check(12, STUCK, "", story, &format!("{story}: is=ApplyFailed"));
    }

    #[test]
    fn only_a_rename_may_stay_unconfirmed() {
        let story = |part| {
            format!(
                "fail-updates owner rolled-back; commit update app {part}: is=ApplyFailed fail=owner; \
                 recover: is=UpdateUnconfirmed"
            )
        };
        check(12, STUCK, "", &story("name"), &story("password"));
    }
}
