//! The templates and weights of the random events of a mixed story. Pure.
//!
//! A detour can only lose a restriction that exists, so detours are likelier after a rejection, a denial or a deletion.

mod database;

use super::event::{Detour, Event, Line, Stack};
use super::situation::Situation;
use crate::stories::generator::{self, Random, Row, when};

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// Always in focus. It includes the detours, and the events that end a restriction.
    #[default]
    Work,
    Approvals,
    Rejections,
    Denials,
    Windows,
    Deletions,
    Logins,
}

const CREATE: &str = "create --github|||| --no-ref| --far||| --uncovered=app|--uncovered=net|||||||||||| FILE LOGIN --retain|||||";
const LOGINS: &str = "--login=data|--login=data --noisy|--login=per-second|--login=per-second --noisy|--login=ephemeral|\
    --login=ephemeral --noisy|--login=secret|--login=session|--login=session|--login=blind-session";
const FILES: &str = "--file=app|--file=app|--file=net|--file=app --committed||||||";
const EDITS: &str = "remove app db|remove app db|remove app db|remove app web|remove net db|remove net db|remove far db|\
    update app web|update net web|update far web|update net link|update app server|update net server|\
    add app db|add app db|add app web|add net db|add far db";

#[derive(Default)]
pub(super) struct Weights;

impl generator::Weights for Weights {
    type Event = Event;
    type Situation = Situation;
    type Topic = Topic;

    const TOPICS: &[Topic] = &[
        Topic::Approvals,
        Topic::Rejections,
        Topic::Rejections,
        Topic::Denials,
        Topic::Windows,
        Topic::Deletions,
        Topic::Logins,
        Topic::Logins,
    ];
    const TOPIC_DRAWS: usize = 2;
    const FOCUS: usize = 8;
    const ATTEMPTS: Option<usize> = Some(8);

    #[rustfmt::skip]
    fn rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
        use Topic::{Approvals, Deletions, Denials, Logins, Rejections, Windows, Work};
        let setup = &now.setup;
        if setup.main.is_empty() {
            return vec![(Work, 1, CREATE)];
        }
        let open = setup.requests.len();
        let is_first = matches!(last, Event::Create(_));
        let is_previewed = matches!(last, Event::Open { .. } | Event::Push { .. } | Event::Unstack { .. });
        let is_detour = matches!(last, Event::Detour(_));
        let has_rejection = setup.requests.values().any(|request| request.is_rejected);
        let is_restricted = open > 0 && (has_rejection || setup.denies_deletions);
        let boost = when(is_restricted && !is_detour, 24);
        let is_waiting = now.original.reasons.get(&Stack::Net).is_some_and(|reason| reason == "DependentsExist");
        let is_suspended = matches!(last, Event::Detour(Detour::Suspend { .. }));
        let repeats = when(setup.reverted.is_some() && !setup.manual.is_empty(), 40);
        let has_login = setup.options.login.is_some();
        let is_pending = now.original.plans.contains_key(&(Stack::App, None));
        // Time passes between a plan and its approval.
        let delay = when(is_pending && !is_detour && *last != Event::MoveHost, 70);
        let mut rows = vec![
            // Each open pull request is previewed again after every apply, so there are at most two.
            (Work, when(open == 0, 45) + when(open == 1, 4), "open EDIT --stacked||||||"),
            (Work, 4, "push NUMBER EDIT"),
            (Work, 8, "unstack NUMBER"),
            (Work, 16 + when(is_detour && has_rejection, 70) + when(is_suspended, 20), "merge NUMBER --squash|"),
            (Work, 6 + repeats, "commit EDIT"),

            (Approvals, 3 + when(is_first, 90), "manual app|app|app|net|far"),
            (Work, 1, "auto STACK"),
            (Work, 30, "approve STACK"),
            (Work, when(!setup.manual.is_empty(), 4 + when(is_previewed, 30)), "approve STACK NUMBER"),
            (Rejections, 8, "reject STACK"),
            (Rejections, when(!has_rejection, 8 + when(is_previewed, 120)), "reject STACK NUMBER"),
            (Denials, 6 + when(is_first, 90), "deny"),
            (Work, 2, "allow"),
            (Windows, 18, "close-window STACK"),
            (Work, 8, "open-window STACK"),
            (Deletions, when(!is_first, 6), "delete net|net|app|far"),
            (Deletions, 6, "destroy net|net|app|far"),
            (Work, 5, "manage STACK"),

            (Logins, when(has_login, 1 + when(is_first, 600)), "manual app"),
            (Logins, when(has_login && !is_pending, 90), "commit remove|add|update app db|web"),
            (Logins, when(has_login && is_pending && delay == 0, 150), "approve app"),
            (Logins, 2 + delay, "move-host"),
            (Logins, 3 + delay, "expire"),
            (Logins, 2 + delay, "check"),
            (Logins, 2 + delay, "rotate"),

            (Work, 3 + when(!setup.manual.is_empty() && setup.reverted.is_none(), 30), "revert EDIT --approve|--approve|--approve| WAIT"),
            (Work, 1 + when(!setup.manual.is_empty(), 3), "revert EDIT --approve|--approve| --queued"),
            (Work, 3 + boost, "retarget NUMBER WAIT"),
            (Work, 3 + boost, "reroute NUMBER WAIT"),
            (Work, 3 + boost, "reopen NUMBER --wait=2d|--wait=2d|--wait=100d|"),
            (Work, 2 + boost, "rename-branch"),
            (Work, 7 + boost, "rename STACK --first=plan-only|--first=observe||||"),
            (Work, 1 + when(is_waiting && !is_detour, 50), "cycle"),
            (Work, when(setup.suspended.is_empty(), 5 + boost / 2), "suspend STACK"),
            (Work, 6 + when(now.is_behind(), 40), "resume"),
            (Work, 3, "reconcile STACK"),
            (Work, 14 + boost / 2 + delay / 4, "submit EDIT --form=variable|--form=destroy|--form=twin|| --abandon|||||"),
            (Work, 2 + boost / 4, "restart"),
            (Work, 2 + boost / 4, "wait 2h|2d|100d"),
        ];
        rows.extend(database::rows(now, last));
        rows
    }

    fn fill(&mut self, random: &mut Random<Topic>, word: &str, now: &Situation) -> Option<String> {
        let choices = match (word, now.setup.reverted) {
            ("NUMBER", _) => {
                let numbers = Vec::from_iter(now.setup.requests.keys());
                return random.choose(&numbers).map(ToString::to_string);
            }
            // A reverted change often returns later.
            ("EDIT", Some(edit)) if random.below(4) > 0 => {
                return Some(format!("{:?} {:?} {:?}", edit.verb, edit.stack, edit.part).to_lowercase());
            }
            ("EDIT", _) => EDITS,
            ("STACK", _) => "app|app|net|far",
            ("FILE", _) => FILES,
            ("LOGIN", _) if random.is_in_focus(Topic::Logins) => LOGINS,
            ("LOGIN", _) => return Some(database::options(random)),
            ("DATABASE", _) => return now.setup.options.database.stack.map(Stack::name),
            ("WAIT", _) => "--wait=2h|--wait=2d|--wait=100d|||",
            _ => word,
        };
        Some(random.alternative(choices).to_owned())
    }

    fn accept(&mut self, _: &mut Random<Topic>, line: Line, now: &Situation) -> Option<Line> {
        now.after(&line.event).map(|_| line)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::generator::kinds_without_template;

    #[test]
    fn every_kind_of_event_has_a_template() {
        let mut now = Situation::default();
        assert!(!kinds_without_template::<Weights>(&now, &Event::Begin).contains(&"create".to_owned()));
        for text in [
            "create --database app",
            "open remove app db",
            "revert update app web",
        ] {
            now.setup = now.setup.after(&Line::parse(text).unwrap().event).unwrap();
        }
        assert_eq!(kinds_without_template::<Weights>(&now, &Event::Begin), ["create"]);
    }
}
