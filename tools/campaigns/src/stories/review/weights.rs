//! The templates and weights of the random events of a review story. Pure.
//!
//! A story is short, so it mostly moves pull requests towards their merge, and concentrates on two kinds of disruption.

use super::event::{Event, Line};
use super::setup::State;
use super::situation::Situation;
use crate::stories::generator::{self, Random, Row, when};

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// Always in focus. It includes the events that end a disruption, so that no story is blocked for long.
    #[default]
    Work,
    Host,
    Git,
    Receiver,
    Provider,
    Gate,
    Operator,
}

const APPROVAL_POLICIES: [Option<&str>; 6] = [
    None,
    Some("manual app"),
    Some("manual app"),
    Some("manual app net"),
    Some("manual app --reviews"),
    Some("manual app net --reviews"),
];
const EDITS: &str = "module|module|readme|update app|update app|update net|remove app|remove net|add app|add app|add net|add net";

#[derive(Default)]
pub(super) struct Weights;

impl generator::Weights for Weights {
    type Event = Event;
    type Situation = Situation;
    type Topic = Topic;

    const TOPICS: &[Topic] = &[
        Topic::Host,
        Topic::Host,
        Topic::Git,
        Topic::Receiver,
        Topic::Provider,
        Topic::Gate,
        Topic::Operator,
    ];
    const TOPIC_DRAWS: usize = 2;
    const FOCUS: usize = 8;
    const ATTEMPTS: Option<usize> = Some(6);

    #[rustfmt::skip]
    fn rows(now: &Situation, last: &Event) -> Vec<Row<Topic>> {
        use Topic::{Gate, Git, Host, Operator, Provider, Receiver, Work};
        let setup = &now.setup;
        let open = setup.requests.values().filter(|request| request.state == State::Open).count();
        let has_conflict = setup.requests.keys().any(|number| setup.has_conflict(*number));
        let is_previewed = matches!(last, Event::Open { .. } | Event::Push { .. } | Event::Rebase { .. });
        let needs_decision = is_previewed && !setup.manual.is_empty();
        let is_decided = matches!(last, Event::ApprovePreview { .. } | Event::Review { .. } | Event::RejectPreview { .. });
        let has_spares = setup.minimal_refresh.is_some();
        let is_linked = setup.dependency.is_some();
        vec![
            // This applies only at the start, where about half of the stories choose it.
            (Work, when(setup.changes == 0, 110), "depend known|known|unknown"),
            (Work, when(is_linked, 4 + when(!setup.uses_planned_outputs, 12)), "upstream-outputs"),
            (Work, when(is_linked && open == 0, 90), "open update|update|update|update|remove|add net"),
            (Work, when(is_linked, 6), "push NUMBER update|update|remove|add net"),
            (Work, when(is_linked && open > 0, 6), "reconcile app"),
            (Work, when(setup.main.lacks_output(), 25), "commit add net"),

            // Each open pull request is previewed again after every apply, so there are at most two.
            (Work, when(open == 0, 60) + when(open == 1, 6), "open EDIT"),
            (Work, 8, "push NUMBER EDIT"),
            (Work, 2 + when(has_conflict, 25), "rebase NUMBER"),
            (Work, 3 + when(is_decided, 10), "close NUMBER"),
            (Work, when(open < 2, 2) + when(matches!(last, Event::Close { .. }), 90), "reopen NUMBER"),
            (Work, 18 + when(is_decided, 35), "merge NUMBER --squash|"),
            (Work, 5, "commit EDIT"),

            (Work, when(!is_decided, 6) + when(needs_decision, 45), "approve-preview NUMBER app|||"),
            (Work, when(!is_decided, 8) + when(needs_decision, 70), "review NUMBER"),
            (Gate, 6, "reject-preview NUMBER app|net"),
            (Work, 14, "approve app|net"),

            (Work, 2 + when(is_decided, 6), "drift app|app|net"),
            (Work, 1 + when(matches!(last, Event::Drift { .. } | Event::Fail { .. }), 20), "reconcile app|net"),
            (Work, when(has_spares, 2 + when(is_decided, 10) + when(setup.minimal_refresh == Some(false), 15)), "minimal-refresh"),
            (Work, when(has_spares, 6 + when(is_decided, 15)), "wait app|app|net"),
            (Gate, 9, "deny"),
            (Work, 5, "allow"),
            (Gate, 4, "suspend app|net"),
            (Work, 12, "resume app|net"),
            (Provider, 10, "fail plan|apply"),
            (Work, 12, "repair"),

            (Host, 10, "host-down 503|rate-limit"),
            (Work, 18, "host-up"),
            (Host, when(*last != Event::LoseResponse, 4), "lose-response"),
            (Git, 10, "git-down"),
            (Work, 20, "git-up"),
            (Receiver, 14, "receiver-down 500|410|drop"),
            (Work, 8, "receiver-up"),
            (Operator, 5, "restart"),
            (Operator, 5, "kill"),
        ]
    }

    fn fill(&mut self, random: &mut Random<Topic>, word: &str, now: &Situation) -> Option<String> {
        match word {
            "NUMBER" => {
                let mut numbers = Vec::from_iter(now.setup.requests.keys().copied());
                numbers.retain(|number| now.setup.state(*number) != Some(State::Merged));
                (!numbers.is_empty()).then(|| numbers[random.below(numbers.len())].to_string())
            }
            "EDIT" => Some(random.alternative(EDITS).to_owned()),
            _ => Some(random.alternative(word).to_owned()),
        }
    }

    fn accept(&mut self, _: &mut Random<Topic>, line: Line, now: &Situation) -> Option<Line> {
        now.after(&line.event).map(|_| line)
    }

    /// Sets the approval policies, unless both Workspaces stay under `Auto`.
    fn opening(random: &mut Random<Topic>) -> Option<&'static str> {
        random.choose(&APPROVAL_POLICIES).flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stories::generator::kinds_without_template;

    #[test]
    fn every_kind_of_event_after_the_opening_has_a_template() {
        let mut now = Situation::default();
        for text in ["create gitlab", "open module"] {
            now = now.after(&Line::parse(text).unwrap().event).unwrap();
        }
        assert_eq!(
            kinds_without_template::<Weights>(&now, &Event::Begin),
            ["create", "manual"]
        );
    }
}
