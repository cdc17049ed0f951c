//! Model-checks the state lock: every interleaving of three clients, with pauses, lost responses and a wrong clock.
//!
//! The clients decide with the production code in `claim`. The model supplies the API server, the time and the order of
//! requests. A crash needs no action of its own: it is a client that takes no more steps.
//!
//! A real replica also checks that the holder's replica is gone before it takes a lock over. A Job cannot check that,
//! so the model assumes the worst case, in which the holder's replica always appears to be gone.

use std::{
    collections::BTreeMap,
    hash::{Hash, Hasher},
    sync::Arc,
};

use jiff::Timestamp;
use k8s_openapi::{api::coordination::v1::Lease, apimachinery::pkg::apis::meta::v1::MicroTime};
use stateright::{Checker, Model, Property};

use super::{
    claim::{Contender, LeaseStatus, Step, acquired, classify, next_step, released},
    time::{LEASE_DURATION, OBSERVATION_PERIOD, RENEW_INTERVAL},
};
use crate::{LockInfo, kube::names::Slot};

/// The number of ticks that a Lease lasts. One tick is an `OBSERVATION_PERIOD`, the time for which an expired Lease
/// must remain unchanged before it is taken over.
const LIFETIME: u32 = LEASE_DURATION.as_secs().div_ceil(OBSERVATION_PERIOD.as_secs()) as u32;
const IDS: [&str; 3] = ["lock-0", "lock-1", "lock-2"];

struct LockModel {
    /// The replica of each client, or `None` for a CLI command. Clients of the same replica run one after the other.
    replicas: [Option<&'static str>; 3],
    /// True if the CLI commands are `ashlar`, whose locks expire. False if they are Terraform, whose locks do not.
    do_commands_expire: bool,
}

/// A Lease whose renewal time is always the Unix epoch, which keeps the model finite. `World::age` tracks its age.
#[derive(Clone, Debug, PartialEq)]
struct Stored(Arc<Lease>);

impl Stored {
    fn version(&self) -> Option<String> {
        self.0.metadata.resource_version.clone()
    }

    fn holder(&self) -> Option<&str> {
        self.0.spec.as_ref()?.holder_identity.as_deref()
    }

    /// The fencing number, which must increase with each acquisition.
    fn fence(&self) -> Option<i32> {
        self.0.spec.as_ref()?.lease_transitions
    }
}

impl Hash for Stored {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.0.metadata.resource_version, self.holder(), self.fence()).hash(hasher);
    }
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
enum Phase {
    #[default]
    Idle,
    Observing {
        version: Option<String>,
        has_waited: bool,
    },
    Writing(Stored),
    Holding,
    Ended,
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
struct Client {
    phase: Phase,
    /// Ticks since the first write or the last renewal, by the client's monotonic clock.
    age: Option<u32>,
    /// Whether a tick has passed without a renewal since then.
    has_stalled: bool,
}

#[derive(Clone, Debug, Default, Hash, PartialEq)]
struct World {
    lease: Option<Stored>,
    /// Ticks since the Lease was written.
    age: u32,
    clients: [Client; 3],
    /// Whether the wall clock of the last client is ahead by the duration of a Lease.
    has_skew: bool,
    highest_fence: Option<i32>,
    has_reused_fence: bool,
    has_evicted_live_holder: bool,
    has_taken_over: bool,
    has_resumed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Action {
    Read(usize),
    Write {
        client: usize,
        is_response_lost: bool,
    },
    Release(usize),
    /// The run ends without releasing the lock.
    Abandon(usize),
    Tick {
        is_holder_paused: bool,
    },
}

fn time(ticks: u32) -> Timestamp {
    Timestamp::UNIX_EPOCH + OBSERVATION_PERIOD * ticks
}

impl World {
    fn lease(&self) -> Option<&Lease> {
        self.lease.as_ref().map(|stored| &*stored.0)
    }

    fn version(&self) -> Option<String> {
        self.lease.as_ref()?.version()
    }

    fn holder(&self) -> Option<usize> {
        let holder = self.lease.as_ref()?.holder()?;
        IDS.iter().position(|id| *id == holder)
    }

    /// Writes the Lease. Its new resource version is the lowest that no client remembers, which keeps the model finite.
    fn store(&mut self, mut lease: Lease) {
        let remembered = self.clients.each_ref().map(|client| match &client.phase {
            Phase::Observing { version, .. } => version.clone(),
            Phase::Writing(desired) => desired.version(),
            _ => None,
        });
        let mut versions = (0..=IDS.len()).map(|number| Some(number.to_string()));
        lease.metadata.resource_version = versions.find(|version| !remembered.contains(version)).unwrap();
        (self.lease, self.age) = (Some(Stored(Arc::new(lease))), 0);
    }

    fn tick(&mut self, is_holder_paused: bool) {
        self.age = LIFETIME.min(self.age + 1);
        for client in &mut self.clients {
            client.age = client.age.map(|age| LIFETIME.min(age + 1));
            client.has_stalled = client.age.is_some();
            if let Phase::Observing { has_waited, .. } = &mut client.phase {
                *has_waited = true;
            }
        }
        let holder = self
            .holder()
            .filter(|index| self.clients[*index].phase == Phase::Holding);
        if let Some(index) = holder.filter(|_| !is_holder_paused && RENEW_INTERVAL < OBSERVATION_PERIOD) {
            self.store(self.lease().unwrap().clone());
            (self.clients[index].age, self.clients[index].has_stalled) = (Some(0), false);
        }
    }

    /// The number of clients that believe that they hold an unexpired lock, and would therefore write the state.
    fn confident_holders(&self) -> usize {
        let is_confident = |client: &&Client| client.phase == Phase::Holding && client.age < Some(LIFETIME);
        self.clients.iter().filter(is_confident).count()
    }
}

impl LockModel {
    fn can_expire(&self, index: usize) -> bool {
        self.replicas[index].is_some() || self.do_commands_expire
    }

    fn read(&self, world: &mut World, index: usize) {
        let skew = if world.has_skew && index == IDS.len() - 1 {
            LIFETIME
        } else {
            0
        };
        let status = classify(world.lease(), IDS[index], time(world.age + skew));
        let contender = Contender {
            replica: self.replicas[index],
            is_holder_gone: true,
            is_unchanged: match &world.clients[index].phase {
                Phase::Observing { version, .. } => Some(*version == world.version()),
                _ => None,
            },
        };
        world.clients[index].phase = match next_step(status, contender) {
            Step::Yield(_) => Phase::Idle,
            Step::Observe(_) => Phase::Observing {
                version: world.version(),
                has_waited: false,
            },
            Step::Resume => {
                world.has_resumed = true;
                Phase::Holding
            }
            Step::Take(_) => {
                world.clients[index].age.get_or_insert(0);
                Phase::Writing(self.acquired(world, index))
            }
        };
    }

    fn acquired(&self, world: &World, index: usize) -> Stored {
        let slot = Slot::new("ns", "default", "model", BTreeMap::new()).unwrap();
        let mut info = LockInfo {
            id: IDS[index].to_owned(),
            ..LockInfo::default()
        };
        if self.replicas[index].is_none() && self.do_commands_expire {
            info = info.expiring();
        }
        let mut lease = acquired(world.lease().cloned(), &slot, self.replicas[index], &info, 0);
        let spec = lease.spec.as_mut().unwrap();
        (spec.acquire_time, spec.renew_time) = (None, Some(MicroTime(time(0))));
        Stored(Arc::new(lease))
    }

    fn write(&self, world: &mut World, index: usize, is_response_lost: bool) -> Option<()> {
        let Phase::Writing(desired) = std::mem::take(&mut world.clients[index].phase) else {
            return None;
        };
        if desired.version() != world.version() {
            return Some(());
        }
        if let Some(previous) = world.holder() {
            let client = &world.clients[previous];
            let is_live = client.phase != Phase::Ended && !client.has_stalled;
            world.has_evicted_live_holder |= is_live || !self.can_expire(previous);
            world.has_taken_over = true;
        }
        world.has_reused_fence |= desired.fence() <= world.highest_fence;
        world.highest_fence = desired.fence();
        world.store((*desired.0).clone());
        if !is_response_lost {
            world.clients[index].phase = Phase::Holding;
        }
        Some(())
    }

    /// Whether a new replica gets the lock once all clients have crashed and the Lease has expired.
    fn can_be_acquired(world: &World) -> bool {
        let step = |is_unchanged| {
            let contender = Contender {
                replica: Some("new"),
                is_holder_gone: true,
                is_unchanged,
            };
            next_step(classify(world.lease(), "new", time(LIFETIME)), contender)
        };
        match step(None) {
            Step::Observe(_) => matches!(step(Some(true)), Step::Take(_)),
            first => matches!(first, Step::Take(_)),
        }
    }
}

impl Model for LockModel {
    type State = World;
    type Action = Action;

    fn init_states(&self) -> Vec<World> {
        let world = |has_skew| World {
            has_skew,
            ..World::default()
        };
        vec![world(false), world(true)]
    }

    fn actions(&self, world: &World, actions: &mut Vec<Action>) {
        actions.extend([true, false].map(|is_holder_paused| Action::Tick { is_holder_paused }));
        for (client, Client { phase, age, .. }) in world.clients.iter().enumerate() {
            let replica = self.replicas[client];
            let is_running = |other: usize| {
                replica.is_some()
                    && self.replicas[other] == replica
                    && world.clients[other].phase != Phase::Ended
            };
            match phase {
                _ if (0..client).any(is_running) => {}
                // A client whose write has failed gives up if the lock is not its own.
                Phase::Idle if age.is_some() && world.holder() != Some(client) => {
                    actions.push(Action::Abandon(client))
                }
                Phase::Idle | Phase::Observing { has_waited: true, .. } => actions.push(Action::Read(client)),
                Phase::Writing(_) => {
                    actions.extend([true, false].map(|is_response_lost| Action::Write {
                        client,
                        is_response_lost,
                    }));
                }
                Phase::Holding => actions.extend([Action::Release(client), Action::Abandon(client)]),
                Phase::Observing { .. } | Phase::Ended => {}
            }
        }
    }

    fn next_state(&self, world: &World, action: Action) -> Option<World> {
        let mut world = world.clone();
        match action {
            Action::Tick { is_holder_paused } => world.tick(is_holder_paused),
            Action::Read(index) => self.read(&mut world, index),
            Action::Write {
                client,
                is_response_lost,
            } => self.write(&mut world, client, is_response_lost)?,
            Action::Release(index) | Action::Abandon(index) => {
                if action == Action::Release(index)
                    && classify(world.lease(), IDS[index], time(0)) == LeaseStatus::HeldBySelf
                {
                    world.store(released(world.lease()?.clone()));
                }
                world.clients[index] = Client {
                    phase: Phase::Ended,
                    ..Client::default()
                };
            }
        }
        Some(world)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::<Self>::always("with correct clocks, one client holds the lock", |_, world| {
                world.has_skew || world.confident_holders() <= 1
            }),
            Property::<Self>::always("each holder has a higher fencing number", |_, world| {
                !world.has_reused_fence
            }),
            Property::<Self>::always("Terraform or a renewing holder keeps the lock", |_, world| {
                !world.has_evicted_live_holder
            }),
            Property::<Self>::always("only Terraform's lock can be stuck", |model, world| {
                world.holder().is_some_and(|index| !model.can_expire(index)) || Self::can_be_acquired(world)
            }),
            Property::<Self>::sometimes("a lock is taken over", |_, world| world.has_taken_over),
            Property::<Self>::sometimes("a lost response is recognized", |_, world| world.has_resumed),
            Property::<Self>::sometimes("a wrong clock makes fencing necessary", |_, world| {
                world.confident_holders() > 1
            }),
        ]
    }
}

fn check(replicas: [Option<&'static str>; 3], do_commands_expire: bool) {
    let model = LockModel {
        replicas,
        do_commands_expire,
    };
    let checker = model.checker().spawn_bfs().join();
    println!("{} states", checker.unique_state_count());
    checker.assert_properties();
}

#[test]
fn terraform_and_two_replicas_share_the_lock() {
    check([None, Some("a"), Some("b")], false);
}

#[test]
fn a_replica_and_two_ashlar_commands_share_the_lock() {
    check([Some("a"), None, None], true);
}

#[test]
fn a_replica_acquires_the_lock_again() {
    check([Some("a"), Some("a"), Some("b")], false);
}
