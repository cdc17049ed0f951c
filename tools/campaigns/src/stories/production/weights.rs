//! The templates of the random events of a production story. Pure.

use super::event::{Event, Line};
use super::situation::Situation;
use crate::stories::generator::{self, Random, Row, when};

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    #[default]
    Changes,
    Hangs,
    Quota,
    Deletion,
    Identity,
}

#[derive(Default)]
pub(super) struct Weights;

impl generator::Weights for Weights {
    type Event = Event;
    type Situation = Situation;
    type Topic = Topic;

    const TOPICS: &[Topic] = &[Topic::Hangs, Topic::Quota, Topic::Deletion, Topic::Identity];
    const TOPIC_DRAWS: usize = 1;
    const FOCUS: usize = 3;
    const ATTEMPTS: Option<usize> = Some(6);

    fn rows(now: &Situation, _: &Event) -> Vec<Row<Topic>> {
        let is_pending = now
            .workspaces
            .values()
            .any(|workspace| workspace.pending.is_some());
        let is_hanging = !now.hanging.is_empty();
        vec![
            (Topic::Changes, 3, "edit a|b|c DISRUPTION --as alice|bob"),
            (Topic::Changes, 2, "edit a b c DISRUPTION --as alice|bob"),
            (
                Topic::Changes,
                when(is_pending, 9),
                "approve a|b|c --as alice|bob|carol",
            ),
            (Topic::Changes, 2, "check DISRUPTION"),
            (Topic::Changes, 2, "check --drift a|b|c DISRUPTION"),
            (Topic::Changes, 1, "restart"),
            (Topic::Changes, when(now.uses_identity, 1), "rotate"),
            (Topic::Identity, when(now.uses_identity, 2), "rotate --inherited"),
            (
                Topic::Identity,
                when(now.uses_identity, 2),
                "switch-identity a|b|c --as alice|bob",
            ),
            (Topic::Hangs, 2, "hang a|b|c"),
            (Topic::Hangs, when(is_hanging, 2), "release"),
            (Topic::Hangs, if is_hanging { 3 } else { 1 }, "kill"),
            (Topic::Quota, if now.has_quota { 1 } else { 3 }, "quota"),
            (Topic::Deletion, 2, "delete a|b|c DISRUPTION --as alice|bob"),
        ]
    }

    fn fill(&mut self, random: &mut Random<Topic>, word: &str, _: &Situation) -> Option<String> {
        if word != "DISRUPTION" {
            return Some(random.alternative(word).to_owned());
        }

        let option = random.alternative("||--kill|--kill|--terminate");
        // Short delays are more likely, because a run in a Job that already exists is short.
        let limit = 100 << random.below(6);
        let delay = random.below(limit);
        Some(if option.is_empty() {
            String::new()
        } else {
            format!("{option} {delay}")
        })
    }

    fn opening(random: &mut Random<Topic>) -> Option<&'static str> {
        (random.below(4) > 0).then_some("apply-identity")
    }

    fn accept(&mut self, _: &mut Random<Topic>, line: Line, now: &Situation) -> Option<Line> {
        now.after(&line).map(|_| line)
    }
}
