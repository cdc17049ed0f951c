//! Plays random orders of events. `ASHLAR_TEST_SEED=N` plays other ones.
//!
//! The simulation judges every success on the way. When the events end, the task must come to rest, and the host must
//! then show a success exactly for the pull requests that deserve one.

use std::{
    hash::{DefaultHasher, Hash, Hasher},
    panic::{AssertUnwindSafe, catch_unwind},
    time::Duration,
};

use ashlar_api::{CheckPhase, PullRequestState};
use ashlar_githost::{Request, StatusState};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};

use super::{
    executor::{Effect, Mishap},
    judge::{DEPENDENT, UPSTREAM},
    simulation::Simulation,
};

const STORIES: u64 = 300;
const EVENTS_PER_STORY: usize = 120;

// The sets are small, so that commits and targets return, and pull requests share a head.
const WORKSPACES: [&str; 3] = ["db", UPSTREAM, DEPENDENT];
const COMMITS: [&str; 3] = ["a", "b", "c"];
const TARGETS: [&str; 4] = ["main", "main", "staging", "unfollowed"];

#[derive(Clone, Copy, Debug)]
enum Event {
    Step,
    Poll,
    PreviewEnds,
    TimePasses,
    Push,
    Retarget,
    NewMergeBase,
    ToggleDraft,
    Close,
    Merge,
    AllowFork,
    PutWorkspace,
    DeleteWorkspace,
    Apply,
    EditPolicy,
    EditCheckFiles,
    ChangeCheckPhase,
    Restart,
    ToggleOutage,
    ToggleComparisons,
    LoseResponse,
    FailWrite,
}

const WEIGHTS: [(Event, u32); 22] = [
    (Event::Step, 60),
    (Event::Poll, 24),
    (Event::PreviewEnds, 50),
    (Event::TimePasses, 12),
    (Event::Push, 7),
    (Event::Retarget, 3),
    (Event::NewMergeBase, 1),
    (Event::ToggleDraft, 1),
    (Event::Close, 1),
    (Event::Merge, 1),
    (Event::AllowFork, 3),
    (Event::PutWorkspace, 4),
    (Event::DeleteWorkspace, 1),
    (Event::Apply, 2),
    (Event::EditPolicy, 2),
    (Event::EditCheckFiles, 1),
    (Event::ChangeCheckPhase, 2),
    (Event::Restart, 3),
    (Event::ToggleOutage, 3),
    (Event::ToggleComparisons, 2),
    (Event::LoseResponse, 2),
    (Event::FailWrite, 2),
];

struct Story {
    simulation: Simulation,
    rng: StdRng,
    /// Makes every version of a Workspace unique.
    edits: u32,
}

impl Story {
    fn new(seed: u64) -> Self {
        let mut rng = StdRng::seed_from_u64(seed);
        let mut simulation = Simulation::new(&WORKSPACES);
        simulation.effects =
            Box::new(move |head, workspace, edits| effect_of((seed, head, workspace, edits)));
        simulation.cluster.has_check_rule = rng.random_bool(0.3);
        simulation.repository.spec.pull_requests.max_open = *[1, 20, 20].choose(&mut rng).unwrap();
        simulation.host.open(1, "a", "main");
        Self {
            simulation,
            rng,
            edits: 0,
        }
    }

    fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        *items.choose(&mut self.rng).unwrap()
    }

    fn play(&mut self, event: Event) {
        let number = self.pick(&[1, 1, 2, 3]);
        let commit = self.pick(&COMMITS);
        let target = self.pick(&TARGETS);
        let name = self.pick(&WORKSPACES);
        let is_rare = self.rng.random_bool(0.2);
        let mishap = self.pick(&[Mishap::Interrupted, Mishap::Locked, Mishap::SourceFailed]);
        let seconds = self.pick(&[1, 6, 70]);
        let check_phase = self.pick(&[
            CheckPhase::Passed,
            CheckPhase::Passed,
            CheckPhase::Pending,
            CheckPhase::Inconclusive,
            CheckPhase::Matched,
        ]);

        let simulation = &mut self.simulation;
        let host = &mut simulation.host;
        let cluster = &mut simulation.cluster;
        let is_new = !host.requests.contains_key(&number);
        let request = host
            .requests
            .get_mut(&number)
            .filter(|request| request.state != PullRequestState::Merged);

        match (event, request) {
            (Event::Step, _) => drop(simulation.step()),
            (Event::Poll, _) => simulation.poll(),
            (Event::PreviewEnds, _) if !simulation.executor.running.is_empty() => {
                let index = self.rng.random_range(0..simulation.executor.running.len());
                simulation.executor.finish(index, is_rare.then_some(mishap));
            }
            (Event::TimePasses, _) => simulation.pass_time(Duration::from_secs(seconds)),

            (Event::Push, Some(request)) => {
                request.head_commit = commit.to_owned();
                request.state = PullRequestState::Open;
            }
            (Event::Push, None) if is_new => host.open(number, commit, target).fork = is_rare,
            (Event::Retarget, Some(request)) => request.target_branch = target.to_owned(),
            (Event::NewMergeBase, Some(request)) => request.merge_base = Some(format!("base-{commit}")),
            (Event::ToggleDraft, Some(request)) => request.draft = !request.draft,
            (Event::Close, Some(request)) => request.state = PullRequestState::Closed,
            (Event::Merge, Some(request)) => request.state = PullRequestState::Merged,
            (Event::AllowFork, _) => drop(simulation.allowed_commits.insert(commit.to_owned())),

            (Event::PutWorkspace, _) => {
                self.edits += 1;
                simulation.put_workspace(name, if is_rare { "staging" } else { "main" }, self.edits);
            }
            (Event::DeleteWorkspace, _) => drop(cluster.workspaces.remove(name)),
            (Event::Apply, _) => {
                cluster
                    .workspaces
                    .entry(name.to_owned())
                    .and_modify(|workspace| workspace.applies += 1);
            }
            (Event::EditPolicy, _) => {
                cluster.policy_edits += 1;
                cluster.has_check_rule ^= is_rare;
            }
            (Event::EditCheckFiles, _) => cluster.check_edits += 1,
            (Event::ChangeCheckPhase, _) => simulation.check_phase = check_phase,

            (Event::Restart, _) => simulation.restart(),
            (Event::ToggleOutage, _) => host.is_down = !host.is_down,
            (Event::ToggleComparisons, _) => host.fails_comparisons = !host.fails_comparisons,
            (Event::LoseResponse, _) => host.loses_next_response = true,
            (Event::FailWrite, _) => simulation.fails_next_write = true,
            _ => {}
        }
    }

    /// Ends every failure, lets the task rest, and compares the host with the truth.
    fn conclude(&mut self) {
        let simulation = &mut self.simulation;
        simulation.host.is_down = false;
        simulation.host.fails_comparisons = false;
        simulation.allowed_commits.extend(COMMITS.map(str::to_owned));
        simulation.check_phase = CheckPhase::Passed;
        // A matched check is final until its files change.
        simulation.cluster.check_edits += 1;
        // This ends every backoff.
        simulation.pass_time(Duration::from_secs(3600));
        simulation.settle();

        let open = simulation
            .host
            .requests
            .values()
            .filter(|request| request.state == PullRequestState::Open);
        let tracked: Vec<&Request> = open
            .filter(|request| simulation.stored.contains_key(&request.number))
            .collect();
        for request in &tracked {
            let is_green = simulation.host.required_status(request.number) == Some(StatusState::Success);
            let sharing = tracked
                .iter()
                .filter(|other| other.head_commit == request.head_commit);
            let gated: Vec<_> = sharing
                .filter(|other| simulation.cluster.gates(&other.target_branch))
                .collect();
            let deserves_green =
                !gated.is_empty() && gated.iter().all(|other| is_acceptable(simulation, other));

            assert!(
                !is_green || deserves_green,
                "pull request {} is left with a success",
                request.number
            );
            // With one place, the others wait until its holder is merged.
            let may_wait = simulation.repository.spec.pull_requests.max_open == 1 && tracked.len() > 1;
            assert!(
                is_green || !deserves_green || may_wait,
                "pull request {} never succeeds: {:#?}",
                request.number,
                simulation.status(request.number)
            );
        }
    }
}

fn effect_of(subject: impl Hash) -> Effect {
    let mut hasher = DefaultHasher::new();
    subject.hash(&mut hasher);
    match hasher.finish() % 24 {
        0 => Effect::Denied,
        1 => Effect::Invalid,
        2 => Effect::HiddenByConflict,
        3 => Effect::PlannedWithConflict,
        4..=5 => Effect::EmptyPlan,
        6..=10 => Effect::Changes,
        11..=16 => Effect::ChangesOutputs,
        _ => Effect::Nothing,
    }
}

/// Whether complete previews of the pull request would find nothing wrong.
fn is_acceptable(simulation: &Simulation, request: &Request) -> bool {
    let cluster = &simulation.cluster;
    let is_harmless = |name: &str| {
        let effect = (simulation.effects)(&request.head_commit, name, cluster.workspaces[name].edits);
        matches!(
            effect,
            Effect::Nothing | Effect::EmptyPlan | Effect::Changes | Effect::ChangesOutputs
        )
    };
    !request.draft
        && cluster
            .followers(&request.target_branch)
            .into_iter()
            .all(is_harmless)
}

#[test]
fn no_order_of_events_gives_a_success_without_its_previews() {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    let mut successes_during_events = 0;

    for seed in first..first + STORIES {
        let mut story = Story::new(seed);
        let mut events = Vec::new();
        let result = catch_unwind(AssertUnwindSafe(|| {
            for _ in 0..EVENTS_PER_STORY {
                let (event, _) = WEIGHTS
                    .choose_weighted(&mut story.rng, |(_, weight)| *weight)
                    .unwrap();
                events.push(*event);
                story.play(*event);
            }
            successes_during_events += story.simulation.posted_successes;
            story.conclude();
        }));
        assert!(
            result.is_ok(),
            "ASHLAR_TEST_SEED={seed} fails first, after {events:?}"
        );
    }

    assert!(
        successes_during_events >= STORIES as usize,
        "only {successes_during_events} successes were judged"
    );
}
