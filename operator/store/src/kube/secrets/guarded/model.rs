//! Model-checks fencing and the journal: every interleaving of the requests of successive lock holders.
//!
//! Each *run* acquires the state lock with a higher *fencing number*. It *claims* the journal Secret and the state
//! Secret by writing that number to them, which *fences* earlier runs: they must stop writing. The run then performs
//! its *script*, which lists the writes and provider calls of one apply.
//!
//! The production code in `fencing`, `recovery` and `Journal` takes the decisions. The model supplies the API server,
//! the provider and the network. The lock can be taken over at any time. An earlier holder never notices that its lock
//! has expired, as if its process and its clock had been paused. A crash is modelled as a run that takes no more steps.

mod script;

use std::{
    hash::{Hash, Hasher},
    sync::Arc,
};

use k8s_openapi::api::core::v1::Secret;
use stateright::{Checker, HasDiscoveries, Model, Property};

use self::script::{JOURNAL, Operation, STATE, Summary, script, summarize};
use super::{
    Claimant, fence_of,
    fencing::{self, FailedWrite, Rejection, Writer},
};

struct JournalModel {
    /// The maximum number of runs.
    runs: u64,
    /// The addresses of the resources. Every run creates the resources that the state and the journal lack.
    resources: &'static [&'static str],
    /// The maximum number of failed requests in one interleaving.
    network_faults: u8,
}

#[derive(Clone, Debug, Default, PartialEq)]
struct Stored(Arc<Secret>);

fn hash_secret(secret: &Secret, hasher: &mut impl Hasher) {
    (&secret.metadata.resource_version, &secret.metadata.annotations).hash(hasher);
    secret
        .data
        .iter()
        .flatten()
        .for_each(|(_, bytes)| bytes.0.hash(hasher));
}

impl Hash for Stored {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hash_secret(&self.0, hasher);
    }
}

impl Hash for Writer {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hash_secret(&self.last, hasher);
        self.unconfirmed.hash(hasher);
    }
}

#[derive(Clone, Debug, Hash, PartialEq)]
enum Phase {
    /// Read the next Secret to claim. Holds the number of the attempt.
    Read(usize),
    /// Write the claim. Holds the number of the attempt, and the Secret to write.
    Claim(usize, Stored),
    /// Perform the operation with this index in the script.
    Perform(usize),
    /// The write of the operation with this index has failed. Read the Secret to learn whether the write was stored.
    Resolve(usize),
    Finished,
    Stopped {
        is_fenced: bool,
    },
}

#[derive(Clone, Debug, Hash, PartialEq)]
struct Run {
    fence: u64,
    phase: Phase,
    /// One for each Secret that has been claimed.
    writers: Vec<Arc<Writer>>,
    script: Arc<[Operation]>,
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
struct World {
    /// The journal Secret and the state Secret. A Secret without a resource version does not exist.
    secrets: [Stored; 2],
    /// What a reader of the Secrets finds.
    summary: Summary,
    runs: Vec<Run>,
    /// A write that has timed out and can still reach the API server, with the index of its Secret.
    delayed: Option<(usize, Stored)>,
    /// The number of network failures so far.
    network_faults: u8,
    /// The provider's objects.
    objects: Vec<&'static str>,
    /// Whether a write has replaced a Secret that had a higher fencing number.
    has_stale_write: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Network {
    Reliable,
    LosesResponse,
    /// The request fails, and arrives later or never.
    Delays,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    AcquireLock,
    Step(usize, Network),
    DeliverDelayed,
}

impl World {
    fn get(&self, index: usize) -> Option<Secret> {
        let secret = &*self.secrets[index].0;
        secret.metadata.resource_version.is_some().then(|| secret.clone())
    }
}

impl JournalModel {
    /// A conditional write. Returns the response, unless the client sees an error.
    fn put(&self, world: &mut World, index: usize, desired: &Secret, network: Network) -> Option<Secret> {
        if network == Network::Delays {
            world.delayed = Some((index, Stored(Arc::new(desired.clone()))));
            return None;
        }
        let current = &world.secrets[index].0;
        let version = &current.metadata.resource_version;
        if desired.metadata.resource_version != *version {
            return None;
        }
        world.has_stale_write |= fence_of(desired) < fence_of(current);
        let (mut written, has_new_data) = (desired.clone(), desired.data != current.data);
        // As in Kubernetes, a write that changes nothing keeps the version.
        if *desired != **current {
            let number = version.as_ref().map_or(0, |version| version.parse().unwrap());
            written.metadata.resource_version = Some((number + 1_u32).to_string());
        }
        world.secrets[index] = Stored(Arc::new(written.clone()));
        if has_new_data {
            world.summary = summarize(world.secrets.each_ref().map(|stored| &*stored.0), self.resources);
        }
        (network == Network::Reliable).then_some(written)
    }

    /// Records a claimed Secret, and returns the next phase. Once both Secrets are claimed, the run starts its script.
    fn finish_claim(&self, run: &mut Run, secret: Secret) -> Phase {
        run.writers.push(Arc::new(Writer::new(run.fence, secret)));
        if run.writers.len() <= STATE {
            return Phase::Read(0);
        }
        let secrets = [JOURNAL, STATE].map(|index| &run.writers[index].last);
        run.script = script(secrets, self.resources, run.fence);
        Phase::Perform(0)
    }

    /// Performs one request or provider call, and returns the run's next phase. The requests have the same order as in
    /// `GuardedSecret::claim` and `GuardedSecret::update`.
    fn step(&self, world: &mut World, run: &mut Run, network: Network) -> Result<Phase, Rejection> {
        let position = match run.phase.clone() {
            Phase::Read(attempt) => {
                let Some(current) = world.get(run.writers.len()) else {
                    return Ok(self.finish_claim(run, Secret::default()));
                };
                let claimant = Claimant {
                    fence: run.fence,
                    is_new: true,
                };
                let desired = fencing::claim(current, claimant, attempt)?;
                return Ok(Phase::Claim(attempt, Stored(Arc::new(desired))));
            }
            Phase::Claim(attempt, desired) => {
                return Ok(match self.put(world, run.writers.len(), &desired.0, network) {
                    Some(written) => self.finish_claim(run, written),
                    None => Phase::Read(attempt + 1),
                });
            }
            Phase::Perform(position) | Phase::Resolve(position) => position,
            ended => return Ok(ended),
        };
        let next = if position + 1 < run.script.len() {
            Phase::Perform(position + 1)
        } else {
            Phase::Finished
        };
        let operation = &run.script[position];
        if let Operation::Create(address) = operation {
            world.objects.push(address);
            return Ok(next);
        }
        let index = operation.secret();
        let writer = Arc::make_mut(&mut run.writers[index]);
        let desired = writer.prepare(|secret| operation.change(secret));
        if run.phase == Phase::Resolve(position) {
            let is_complete = network == Network::Reliable
                && writer.resolve(world.get(index), &desired)? == FailedWrite::Stored;
            return Ok(if is_complete {
                next
            } else {
                Phase::Perform(position)
            });
        }
        Ok(match self.put(world, index, &desired, network) {
            Some(written) => {
                writer.record_success(written);
                next
            }
            None => {
                writer.record_failure(&desired);
                Phase::Resolve(position)
            }
        })
    }
}

impl Model for JournalModel {
    type State = World;
    type Action = Action;

    fn init_states(&self) -> Vec<World> {
        vec![World::default()]
    }

    fn actions(&self, world: &World, actions: &mut Vec<Action>) {
        actions.extend(((world.runs.len() as u64) < self.runs).then_some(Action::AcquireLock));
        actions.extend(world.delayed.as_ref().map(|_| Action::DeliverDelayed));
        for (index, run) in world.runs.iter().enumerate() {
            let faults: &[Network] = match run.phase {
                Phase::Finished | Phase::Stopped { .. } => continue,
                _ if world.network_faults == self.network_faults => &[],
                Phase::Read(_) => &[],
                Phase::Perform(position) if matches!(run.script[position], Operation::Create(_)) => &[],
                Phase::Resolve(_) => &[Network::LosesResponse],
                Phase::Claim(..) | Phase::Perform(_) => &[Network::LosesResponse, Network::Delays],
            };
            let networks = [Network::Reliable].iter().chain(faults);
            actions.extend(networks.map(|network| Action::Step(index, *network)));
        }
    }

    fn next_state(&self, world: &World, action: Action) -> Option<World> {
        let mut world = world.clone();
        match action {
            Action::AcquireLock => world.runs.push(Run {
                fence: world.runs.len() as u64 + 1,
                phase: Phase::Read(0),
                writers: Vec::new(),
                script: Arc::default(),
            }),
            Action::DeliverDelayed => {
                let (index, desired) = world.delayed.take()?;
                self.put(&mut world, index, &desired.0, Network::Reliable);
            }
            Action::Step(index, network) => {
                let mut run = world.runs[index].clone();
                world.network_faults += u8::from(network != Network::Reliable);
                run.phase = self
                    .step(&mut world, &mut run, network)
                    .unwrap_or_else(|rejection| Phase::Stopped {
                        is_fenced: rejection == Rejection::Fenced,
                    });
                if matches!(run.phase, Phase::Finished | Phase::Stopped { .. }) {
                    (run.writers, run.script) = Default::default();
                }
                world.runs[index] = run;
            }
        }
        Some(world)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::<Self>::always("no object is created twice", |_, World { objects, .. }| {
                (0..objects.len()).all(|index| !objects[..index].contains(&objects[index]))
            }),
            Property::<Self>::always("each object is in the state or is reported", |_, world| {
                world
                    .objects
                    .iter()
                    .all(|address| world.summary.known.contains(address))
            }),
            Property::<Self>::always("no holder writes after a later one", |_, world| {
                !world.has_stale_write
            }),
            Property::<Self>::always("the last holder is not fenced", |_, world| {
                world
                    .runs
                    .last()
                    .is_none_or(|run| run.phase != Phase::Stopped { is_fenced: true })
            }),
            Property::<Self>::sometimes("an earlier holder is fenced", |_, world| {
                world
                    .runs
                    .iter()
                    .any(|run| run.phase == Phase::Stopped { is_fenced: true })
            }),
            Property::<Self>::sometimes("an object is only in the journal", |_, world| {
                world.summary.needs_journal
            }),
            Property::<Self>::sometimes("an uncertain change survives a complete run", |_, world| {
                world.summary.has_uncertain_change
                    && world.runs.last().is_some_and(|run| run.phase == Phase::Finished)
            }),
            Property::<Self>::sometimes("a successor completes the apply", |model, world| {
                let is_interrupted = |run: &Run| run.phase != Phase::Finished;
                world.objects.len() == model.resources.len()
                    && !world.summary.has_uncertain_change
                    && world.runs.first().is_some_and(is_interrupted)
                    && !world.runs.iter().all(is_interrupted)
            }),
        ]
    }
}

fn check(model: JournalModel) {
    let checker = model
        .checker()
        .finish_when(HasDiscoveries::AnyFailures)
        .spawn_bfs()
        .join();
    println!("{} states", checker.unique_state_count());
    checker.assert_properties();
}

#[test]
fn two_holders_create_each_object_once_despite_network_faults() {
    check(JournalModel {
        runs: 2,
        resources: &["t.a", "t.b"],
        network_faults: 1,
    });
}

#[test]
fn three_holders_create_an_object_once() {
    check(JournalModel {
        runs: 3,
        resources: &["t.a"],
        network_faults: 0,
    });
}
