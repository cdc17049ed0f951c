//! The life of a pull request, one behaviour in each test.

use std::time::Duration;

use ashlar_api::{CheckPhase, PreviewPhase, PreviewResult, PullRequestState};
use ashlar_githost::StatusState::{self, Failure, Pending, Success};
use ashlar_report::basis::Caveat;

use super::{
    executor::{Effect, Mishap},
    judge::{DEPENDENT, UPSTREAM},
    simulation::Simulation,
};

/// Pull request 1 into `main`, whose previews have started.
fn started(workspaces: &[&str]) -> Simulation {
    let mut simulation = Simulation::new(workspaces);
    simulation.host.open(1, "a", "main");
    simulation.poll();
    simulation.step();
    simulation
}

/// Pull request 1 into `main`, which has succeeded.
fn previewed(workspaces: &[&str]) -> Simulation {
    let mut simulation = started(workspaces);
    assert_eq!(settled(&mut simulation, 1), Some(Success));
    simulation
}

fn settled(simulation: &mut Simulation, number: i64) -> Option<StatusState> {
    simulation.settle();
    simulation.host.required_status(number)
}

fn phases(simulation: &Simulation, number: i64) -> Vec<PreviewPhase> {
    simulation
        .status(number)
        .workspaces
        .iter()
        .map(|entry| entry.phase)
        .collect()
}

#[test]
fn quick_previews_are_reported_only_by_their_result() {
    let mut simulation = started(&["db"]);
    assert_eq!(simulation.host.required_status(1), None);

    simulation.executor.finish(0, None);
    simulation.step();
    assert_eq!(simulation.host.required_status(1), Some(Success));
    assert!(simulation.host.comments[&1].contains("db"));
}

#[test]
fn slow_previews_get_a_pending_status_but_no_comment() {
    let mut simulation = started(&["db"]);
    simulation.pass_time(Duration::from_secs(5));
    simulation.step();
    assert_eq!(simulation.host.required_status(1), Some(Pending));
    assert!(simulation.host.comments.is_empty());
}

#[test]
fn an_unaffected_pull_request_succeeds_without_a_comment() {
    let mut simulation = Simulation::new(&["db"]);
    simulation.effects = Box::new(|_, _, _| Effect::Nothing);
    simulation.host.open(1, "a", "main");
    assert_eq!(settled(&mut simulation, 1), Some(Success));
    assert!(simulation.host.comments.is_empty());
}

#[test]
fn a_push_cancels_its_predecessor_and_waits_for_it() {
    let mut simulation = started(&["db"]);
    simulation.host.request(1).head_commit = "b".to_owned();
    simulation.poll();
    simulation.step();
    assert!(simulation.executor.running[0].is_cancelled);
    assert_eq!(simulation.executor.started_count, 1);

    simulation.executor.finish(0, None);
    simulation.step();
    assert_eq!(phases(&simulation, 1), [PreviewPhase::Pending]);
    assert_eq!(simulation.executor.running[0].subject.head, "b");
}

#[test]
fn a_restart_repeats_no_finished_preview() {
    let mut simulation = previewed(&[UPSTREAM, DEPENDENT]);
    let before = simulation.status(1).clone();
    simulation.restart();
    simulation.settle();
    assert_eq!(
        (simulation.executor.started_count, simulation.status(1)),
        (2, &before)
    );
}

#[test]
fn a_success_is_withdrawn_immediately_when_its_plan_is_outdated() {
    let mut simulation = previewed(&["db"]);
    simulation.cluster.policy_edits += 1;
    simulation.step();
    assert_eq!(simulation.host.required_status(1), Some(Pending));
    assert_eq!(settled(&mut simulation, 1), Some(Success));
}

#[test]
fn a_success_counts_only_for_its_target() {
    let mut simulation = Simulation::new(&["db"]);
    simulation.effects = Box::new(|_, _, _| Effect::Denied);
    simulation.host.open(1, "a", "other");
    assert_eq!(settled(&mut simulation, 1), None);
    assert_eq!(simulation.host.status("a", "ashlar/team/other"), Some(Success));

    simulation.host.request(1).target_branch = "main".to_owned();
    assert_eq!(settled(&mut simulation, 1), Some(Failure));
}

#[test]
fn pull_requests_with_one_head_share_the_worse_result() {
    let mut simulation = previewed(&["db"]);
    simulation.put_workspace("qa", "staging", 0);
    simulation.effects = Box::new(|_, name, _| {
        if name == "qa" {
            Effect::Invalid
        } else {
            Effect::Changes
        }
    });
    simulation.host.open(2, "a", "staging");
    assert_eq!(settled(&mut simulation, 1), Some(Failure));

    simulation.host.request(2).state = PullRequestState::Closed;
    assert_eq!(settled(&mut simulation, 1), Some(Success));
}

#[test]
fn without_the_host_nothing_starts_and_the_plans_remain() {
    let mut simulation = previewed(&["db"]);
    simulation.host.is_down = true;
    simulation.put_workspace("db", "main", 1);
    simulation.settle();
    assert_eq!(simulation.status(1).result, PreviewResult::Pending);
    assert_eq!(
        (phases(&simulation, 1), simulation.executor.started_count),
        (vec![PreviewPhase::Planned], 1)
    );

    simulation.host.is_down = false;
    assert_eq!(settled(&mut simulation, 1), Some(Success));
    assert_eq!(simulation.executor.started_count, 2);
}

#[test]
fn only_a_current_comparison_gives_a_success() {
    let mut simulation = previewed(&["db"]);
    simulation.host.fails_comparisons = true;
    assert_eq!(settled(&mut simulation, 1), Some(Pending));

    simulation.host.fails_comparisons = false;
    assert_eq!(settled(&mut simulation, 1), Some(Success));
    assert_eq!(simulation.executor.started_count, 1);
}

#[test]
fn a_mishap_is_retried_after_a_delay() {
    for mishap in [Mishap::Interrupted, Mishap::Locked, Mishap::SourceFailed] {
        let mut simulation = started(&["db"]);
        simulation.executor.finish(0, Some(mishap));
        simulation.step();
        assert!(simulation.executor.running.is_empty(), "{mishap:?}");
        assert_eq!(settled(&mut simulation, 1), Some(Success), "{mishap:?}");
    }
}

#[test]
fn each_commit_of_a_fork_needs_permission() {
    let mut simulation = Simulation::new(&["db"]);
    simulation.host.open(1, "a", "main").fork = true;
    assert_eq!(settled(&mut simulation, 1), Some(Pending));

    simulation.allowed_commits.insert("a".to_owned());
    assert_eq!(settled(&mut simulation, 1), Some(Success));

    simulation.host.request(1).head_commit = "b".to_owned();
    assert_eq!(settled(&mut simulation, 1), Some(Pending));
}

#[test]
fn a_dependent_gets_the_outputs_of_its_upstream_even_after_a_restart() {
    let mut simulation = Simulation::new(&[UPSTREAM, DEPENDENT]);
    simulation.effects = Box::new(|_, name, _| {
        if name == UPSTREAM {
            Effect::ChangesOutputs
        } else {
            Effect::Nothing
        }
    });
    simulation.host.open(1, "a", "main");
    simulation.poll();
    simulation.step();
    simulation.executor.finish(0, None);
    simulation.step();
    assert_eq!(simulation.executor.running[0].subject.upstream_outputs.len(), 1);

    simulation.restart();
    assert_eq!(settled(&mut simulation, 1), Some(Success));
    assert_eq!(phases(&simulation, 1), [PreviewPhase::Planned; 2]);
}

#[test]
fn a_check_delays_the_result_and_runs_again_after_an_edit() {
    let mut simulation = Simulation::new(&["db"]);
    simulation.cluster.has_check_rule = true;
    simulation.host.open(1, "a", "main");

    for (phase, expected) in [
        (CheckPhase::Pending, Pending),
        (CheckPhase::Passed, Success),
        (CheckPhase::Matched, Failure),
    ] {
        simulation.check_phase = phase;
        simulation.cluster.check_edits += 1;
        assert_eq!(settled(&mut simulation, 1), Some(expected), "{phase:?}");
    }
    assert_eq!(simulation.executor.started_count, 1);
}

/// Pull request 2 waits for the only place, which pull request 1 has.
fn queued() -> Simulation {
    let mut simulation = previewed(&["db"]);
    simulation.repository.spec.pull_requests.max_open = 1;
    simulation.host.open(2, "b", "main");
    assert_eq!(settled(&mut simulation, 2), Some(Pending));
    simulation
}

#[test]
fn a_queued_pull_request_is_planned_when_a_place_is_free() {
    let mut simulation = queued();
    simulation.restart();
    assert_eq!(settled(&mut simulation, 2), Some(Pending));

    simulation.host.request(1).state = PullRequestState::Closed;
    assert_eq!(settled(&mut simulation, 2), Some(Success));
}

#[test]
fn a_pull_request_that_a_released_operator_queued_is_planned_too() {
    let mut simulation = queued();
    let entry = &mut simulation
        .stored
        .get_mut(&2)
        .unwrap()
        .status
        .as_mut()
        .unwrap()
        .workspaces[0];
    Caveat::Queued.remove_from(entry);
    entry.message = Some(
        "Waiting for a preview, because other pull requests use the Repository's spec.pullRequests.maxOpen."
            .to_owned(),
    );
    simulation.restart();

    simulation.host.request(1).state = PullRequestState::Closed;
    assert_eq!(settled(&mut simulation, 2), Some(Success));
}

#[test]
fn a_closed_pull_request_stops_its_previews_and_expires() {
    let mut simulation = previewed(&["db"]);
    simulation.cluster.policy_edits += 1;
    simulation.step();
    simulation.host.request(1).state = PullRequestState::Closed;
    simulation.poll();
    simulation.step();
    assert!(simulation.executor.running[0].is_cancelled);

    simulation.settle();
    assert_eq!(simulation.status(1).state, PullRequestState::Closed);
    simulation.pass_time(Duration::from_secs(24 * 3600));
    simulation.settle();
    assert!(simulation.stored.is_empty());
}
