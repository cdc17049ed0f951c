//! Model-checks the approval gate: every interleaving of a user's edits with two replicas that plan, apply and crash.
//!
//! The decisions are those of `decide` and `decide_under_lock`, with all their rules. The model supplies the objects, a watch that can be
//! arbitrarily stale, and the state lock.

use std::collections::HashMap;

use ashlar_api::{ApprovalDecision, ApprovalPolicy, Basis, CheckPhase, Mode, PlanKind, RuleEffect, Standing};
use parking_lot::Mutex;
use stateright::{Checker, Model, Property};

use super::{decide, decide_under_lock, tests::pending};
use crate::workspace::{
    decision::Decision,
    observation::Observation,
    obstacles::tests::{check as set_check, close_window, hold, review, rule},
};

const MAX_EDITS: u8 = 3;
const MAX_APPLIES: u8 = 2;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Policy {
    Auto,
    ApprovedPlan,
    PlanApproval,
}

/// A version of the Workspace's inputs and state. The model identifies a plan by the version that the plan was created
/// from, so a version also serves as the plan's digest.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Version {
    inputs: u8,
    serial: u8,
    applies_begun: u8,
}

impl Version {
    fn digest(self) -> String {
        format!("{}/{}/{}", self.inputs, self.serial, self.applies_begun)
    }

    fn basis(self) -> Basis {
        Basis {
            inputs: self.inputs.to_string(),
            references: None,
            lineage: "l".to_owned(),
            serial: self.serial.into(),
            begun_plan: (self.applies_begun > 0).then(|| self.applies_begun.to_string()),
        }
    }
}

/// A condition that can prevent an apply. The model has at most one at a time.
#[derive(Clone, Copy, Debug, Hash, PartialEq, Eq)]
enum Block {
    Suspend,
    Denial,
    Rejection,
    Freeze,
    Window,
    /// A check must run again, because its files were edited or a user requested a reconcile.
    PendingCheck,
    InconclusiveCheck,
    /// A check passed without seeing a masked value. This block, `Hold` and `StateInUse` only require an approval. The
    /// other blocks also prevent an approved apply.
    MaskedValue,
    Hold,
    /// The plan is a destroy, and another Workspace names the state.
    StateInUse,
}

/// The objects in the API server.
#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq)]
struct Cluster {
    version: Version,
    has_uncertain_change: bool,
    /// The pending plan in the status.
    plan: Option<Version>,
    approved: Option<Version>,
    block: Option<Block>,
    /// The plan of the last apply that began.
    begun: Option<Version>,
}

impl Cluster {
    /// The plan of an interrupted apply, if the pending plan consists of the changes that this apply left. An approval
    /// of the interrupted plan then also covers the pending plan.
    fn continued(&self) -> Option<Version> {
        let (plan, begun) = self.plan.zip(self.begun)?;
        let is_remainder = plan.inputs == begun.inputs && plan.applies_begun > begun.applies_begun;
        (is_remainder && !self.has_uncertain_change).then_some(begun)
    }

    fn is_approved(&self) -> bool {
        self.approved.is_some() && [self.plan, self.continued()].contains(&self.approved)
    }
}

#[derive(Clone, Copy, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
enum Run {
    #[default]
    None,
    /// The replica has created this plan, but has not written it to the status yet.
    Planned(Version),
    /// An apply is waiting for the lock.
    Queued(Version),
    Applying,
}

/// One state of the model: the cluster, the view that the replicas have of it, and the run of each replica.
#[derive(Clone, Debug, Default, Hash, PartialEq)]
struct World {
    cluster: Cluster,
    /// What the watch has delivered.
    cache: Cluster,
    runs: [Run; 2],
    edits: u8,
    /// The plan of the latest apply, and the objects at the moment it was confirmed.
    confirmed: Option<(Version, Cluster)>,
    /// Whether the confirmation under the lock cancelled an apply in the last step.
    has_cancelled: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Edit {
    Inputs,
    Approve(Option<Version>),
    Block(Option<Block>),
    /// A user acknowledges the uncertain change.
    Settle,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Edit(Edit),
    DeliverEvents,
    Reconcile(usize),
    PublishPlan(usize),
    /// Acquire the lock and evaluate the gate again.
    Confirm(usize),
    EndApply {
        replica: usize,
        has_saved: bool,
        is_uncertain: bool,
    },
}

struct GateModel {
    policy: Policy,
    /// Caches the decisions, because many worlds have the same cluster. The `bool` is whether the lock is held.
    decisions: Mutex<HashMap<(Cluster, bool), Decision>>,
}

impl GateModel {
    fn decision(&self, cluster: Cluster, has_lock: bool) -> Decision {
        let decide = if has_lock { decide_under_lock } else { decide };
        let mut decisions = self.decisions.lock();
        let entry = decisions.entry((cluster, has_lock));
        entry.or_insert_with(|| decide(&self.observe(&cluster))).clone()
    }

    fn observe(&self, cluster: &Cluster) -> Observation {
        let (mut observed, current) = (pending(), cluster.version.basis());
        observed.inputs = Some(Ok(current.inputs));
        observed.state.serial = current.serial;
        observed.state.begun_plan = current.begun_plan;
        observed.state.uncertain = Vec::from_iter(cluster.has_uncertain_change.then(|| "a.b".to_owned()));
        observed.plan = observed.plan.zip(cluster.plan).map(|(mut plan, version)| {
            (plan.digest, plan.basis, plan.standing) = (version.digest(), version.basis(), Standing::Pending);
            plan
        });
        observed.continues = Vec::from_iter(cluster.continued().map(Version::digest));
        match self.policy {
            Policy::Auto => observed.approval.policy = ApprovalPolicy::Auto,
            Policy::ApprovedPlan => observed.approval.approved_plan = cluster.approved.map(Version::digest),
            // A required PlanApproval also overrides `Auto`.
            Policy::PlanApproval => {
                observed.approval.policy = ApprovalPolicy::Auto;
                rule(&mut observed, RuleEffect::RequireApproval, false);
                if cluster.is_approved() {
                    review(&mut observed, "alice", ApprovalDecision::Approve);
                }
            }
        }
        match cluster.block {
            Some(Block::Suspend) => observed.suspended = true,
            Some(Block::Denial) => rule(&mut observed, RuleEffect::Deny, false),
            Some(Block::Rejection) => review(&mut observed, "bob", ApprovalDecision::Reject),
            Some(Block::Freeze) => observed.findings.freezes.push("p".to_owned()),
            Some(Block::Window) => close_window(&mut observed),
            Some(Block::PendingCheck) => set_check(&mut observed, RuleEffect::Warn, CheckPhase::Pending),
            Some(Block::InconclusiveCheck) => {
                set_check(&mut observed, RuleEffect::Deny, CheckPhase::Inconclusive)
            }
            Some(Block::MaskedValue) => set_check(&mut observed, RuleEffect::Deny, CheckPhase::Passed),
            Some(Block::Hold) => hold(&mut observed),
            Some(Block::StateInUse) => {
                (observed.mode, observed.state_sharers) = (Mode::Destroy, vec!["new".to_owned()]);
                if let Some(plan) = &mut observed.plan {
                    plan.kind = PlanKind::Destroy;
                }
            }
            None => {}
        }
        observed
    }

    fn confirm(&self, world: &mut World, plan: Version) -> Run {
        let decision = self.decision(world.cluster, true);
        if !matches!(decision, Decision::Apply { digest, .. } if digest == plan.digest()) {
            world.has_cancelled = true;
            return Run::None;
        }
        world.confirmed = Some((plan, world.cluster));
        world.cluster.version.applies_begun += 1;
        world.cluster.begun = Some(plan);
        Run::Applying
    }
}

impl Model for GateModel {
    type State = World;
    type Action = Action;

    fn init_states(&self) -> Vec<World> {
        vec![World::default()]
    }

    fn actions(&self, world: &World, actions: &mut Vec<Action>) {
        // Stop exploring once the last permitted apply has begun. The properties have already been checked for it.
        if world.cluster.version.applies_begun == MAX_APPLIES {
            return;
        }
        if world.edits < MAX_EDITS {
            use Block::{Denial, Freeze, Hold, Rejection, StateInUse, Suspend, Window};
            let blocks = [Suspend, Denial, Rejection, Freeze, Window, Hold, StateInUse].map(Some);
            // Only the last edit can add a block that comes from a check. This limits the number of states.
            let checks = [Block::PendingCheck, Block::InconclusiveCheck, Block::MaskedValue].map(Some);
            let checks = checks.into_iter().filter(|_| world.edits + 1 == MAX_EDITS);
            let blocks = blocks.into_iter().chain(checks).chain([None]).map(Edit::Block);
            let approvals = [world.cluster.plan, None].map(Edit::Approve);
            let approvals = approvals.into_iter().filter(|_| self.policy != Policy::Auto);
            let edits = [Edit::Inputs, Edit::Settle]
                .into_iter()
                .chain(blocks)
                .chain(approvals);
            actions.extend(edits.map(Action::Edit));
        }
        actions.push(Action::DeliverEvents);
        for (replica, run) in world.runs.iter().enumerate() {
            // Replicas with equal runs lead to the same worlds.
            if replica > 0 && *run == world.runs[0] {
                continue;
            }
            match run {
                Run::None => actions.push(Action::Reconcile(replica)),
                Run::Planned(_) => actions.push(Action::PublishPlan(replica)),
                Run::Queued(_) if world.runs.contains(&Run::Applying) => {}
                Run::Queued(_) => actions.push(Action::Confirm(replica)),
                Run::Applying => {
                    let ends = [(true, false), (false, false), (false, true)];
                    actions.extend(ends.map(|(has_saved, is_uncertain)| Action::EndApply {
                        replica,
                        has_saved,
                        is_uncertain,
                    }));
                }
            }
        }
    }

    fn next_state(&self, before: &World, action: Action) -> Option<World> {
        // Events of earlier steps are forgotten, so that they do not multiply the states.
        let mut world = World {
            confirmed: None,
            has_cancelled: false,
            ..before.clone()
        };
        let cluster = &mut world.cluster;
        match action {
            Action::Edit(edit) => {
                match edit {
                    Edit::Inputs => cluster.version.inputs ^= 1,
                    Edit::Approve(plan) => cluster.approved = plan,
                    Edit::Block(block) => cluster.block = block,
                    Edit::Settle => cluster.has_uncertain_change = false,
                }
                if *cluster == before.cluster {
                    return None;
                }
                world.edits += 1;
            }
            Action::DeliverEvents => world.cache = *cluster,
            Action::Reconcile(replica) => {
                world.runs[replica] = match self.decision(world.cache, false) {
                    Decision::Plan { .. } => Run::Planned(Version {
                        inputs: world.cache.version.inputs,
                        ..cluster.version
                    }),
                    Decision::Apply { .. } => Run::Queued(world.cache.plan?),
                    _ => return None,
                };
            }
            Action::PublishPlan(replica) | Action::Confirm(replica) => {
                world.runs[replica] = match before.runs[replica] {
                    Run::Planned(plan) => {
                        cluster.plan = Some(plan);
                        Run::None
                    }
                    Run::Queued(plan) => self.confirm(&mut world, plan),
                    Run::None | Run::Applying => return None,
                };
            }
            // The replica crashes before it updates the status, so the applied plan still appears to be pending.
            Action::EndApply {
                replica,
                has_saved,
                is_uncertain,
            } => {
                cluster.version.serial += u8::from(has_saved);
                cluster.has_uncertain_change |= is_uncertain;
                world.runs[replica] = Run::None;
            }
        }
        // The replicas are interchangeable.
        world.runs.sort();
        Some(world)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::<Self>::always("an apply has a current approval", |model, world| {
                world.confirmed.is_none_or(|(plan, cluster)| {
                    model.policy == Policy::Auto || (cluster.plan == Some(plan) && cluster.is_approved())
                })
            }),
            Property::<Self>::always(
                "a plan is applied once, to the inputs and state that it was created for",
                |_, world| {
                    world
                        .confirmed
                        .is_none_or(|(plan, cluster)| plan == cluster.version)
                },
            ),
            Property::<Self>::always(
                "only an approved plan is applied despite a masked value, a hold or a shared state, and none despite another block",
                |_, world| {
                    world.confirmed.is_none_or(|(_, cluster)| {
                        cluster.block.is_none_or(|block| {
                            matches!(block, Block::MaskedValue | Block::Hold | Block::StateInUse)
                                && cluster.is_approved()
                        })
                    })
                },
            ),
            Property::<Self>::always(
                "an uncertain change prevents an automatic apply",
                |model, world| {
                    world.confirmed.is_none_or(|(_, cluster)| {
                        model.policy != Policy::Auto || !cluster.has_uncertain_change
                    })
                },
            ),
            Property::<Self>::always("only a PlanApproval covers a masked value", |model, world| {
                world.confirmed.is_none_or(|(_, cluster)| {
                    cluster.block != Some(Block::MaskedValue) || model.policy == Policy::PlanApproval
                })
            }),
            Property::<Self>::sometimes("the confirmation cancels an outdated apply", |_, world| {
                world.has_cancelled
            }),
            Property::<Self>::sometimes(
                "an interrupted apply continues without a new approval",
                |_, world| {
                    world.confirmed.is_some_and(|(plan, cluster)| {
                        plan.applies_begun > 0 && cluster.approved != Some(plan)
                    })
                },
            ),
        ]
    }
}

fn check(policy: Policy) {
    let decisions = Mutex::default();
    let checker = GateModel { policy, decisions }.checker().spawn_bfs().join();
    println!("{} states", checker.unique_state_count());
    checker.assert_properties();
}

#[test]
fn auto_applies_only_current_plans() {
    check(Policy::Auto);
}

#[test]
fn an_approved_digest_admits_only_its_plan_and_the_remainder() {
    check(Policy::ApprovedPlan);
}

#[test]
fn a_plan_approval_admits_only_its_plan_and_the_remainder() {
    check(Policy::PlanApproval);
}
