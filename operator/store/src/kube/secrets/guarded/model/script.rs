//! The *script* of one apply in the model checker: its writes and provider calls, in order. It is computed with the
//! production code for journals and recovery.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_port::{Intent, Outcome, Record, Subject};
use ashlar_state::{Journal, Object, Status, encode_journal_object, replay};
use k8s_openapi::{ByteString, api::core::v1::Secret};

use crate::{
    Recovered,
    kube::{
        names::{COVERED, STARTED_PLAN, Slot},
        secrets::guarded::annotate,
        states::state,
    },
    lock_info::TERRAFORM_VERSION,
    recovery::{Checkpoint, digest, recover},
};

/// The indexes of the two Secrets, in the order in which a run *claims* them by writing its fencing number.
pub(super) const JOURNAL: usize = 0;
pub(super) const STATE: usize = 1;
const KEY: &str = "data";

#[derive(Debug, Hash, PartialEq)]
pub(super) enum Operation {
    /// Consume the approval. This creates the state Secret if necessary.
    Begin,
    WriteJournal(Vec<u8>),
    /// Save the state. `covered` is the number of the last journal record that the state includes.
    Save {
        bytes: Vec<u8>,
        covered: u64,
    },
    /// Call the provider.
    Create(&'static str),
}

impl Operation {
    pub(super) fn secret(&self) -> usize {
        if matches!(self, Self::WriteJournal(_)) {
            JOURNAL
        } else {
            STATE
        }
    }

    pub(super) fn change(&self, secret: &mut Secret) {
        if let Self::WriteJournal(bytes) | Self::Save { bytes, .. } = self {
            secret.data = Some([(KEY.to_owned(), ByteString(bytes.clone()))].into());
        }
        match self {
            Self::Begin => annotate(secret, STARTED_PLAN, "plan"),
            Self::Save { bytes, covered } => {
                annotate(secret, COVERED, format!("{covered} {}", digest(bytes)))
            }
            Self::WriteJournal(_) | Self::Create(_) => {}
        }
    }
}

fn data(secret: &Secret) -> &[u8] {
    secret.data.as_ref().map_or(&[], |data| &data[KEY].0)
}

fn checkpoint(secret: &Secret) -> Option<Checkpoint> {
    state::checkpoint(
        &Slot::new("ns", "default", "model", BTreeMap::new()).unwrap(),
        secret,
    )
}

fn read(secrets: [&Secret; 2]) -> (Journal, Recovered) {
    let journal = Journal::read(data(secrets[JOURNAL])).unwrap().0;
    let checkpoint = checkpoint(secrets[STATE]);
    let recovered = recover(Some(data(secrets[STATE])), &journal, checkpoint.as_ref()).unwrap();
    (journal, recovered)
}

fn subject(address: &str) -> Subject {
    Subject::Object(address.parse().unwrap(), None)
}

/// Whether the resource is in the state or is reported as uncertain.
fn is_known(recovered: &Recovered, address: &str) -> bool {
    recovered.state.object(&address.parse().unwrap(), None).is_some()
        || recovered
            .uncertain
            .iter()
            .any(|intent| intent.subject == subject(address))
}

/// What a reader of the Secrets finds.
#[derive(Clone, Debug, Default, Hash, PartialEq)]
pub(super) struct Summary {
    pub(super) known: Vec<&'static str>,
    pub(super) has_uncertain_change: bool,
    pub(super) needs_journal: bool,
}

pub(super) fn summarize(secrets: [&Secret; 2], resources: &[&'static str]) -> Summary {
    let recovered = read(secrets).1;
    Summary {
        known: Vec::from_iter(
            resources
                .iter()
                .copied()
                .filter(|address| is_known(&recovered, address)),
        ),
        has_uncertain_change: !recovered.uncertain.is_empty(),
        needs_journal: recovered.changed,
    }
}

/// The script that creates `resources`, in the steps of `KubeStore`: recover, begin, journal each create, save, and
/// compact the journal. It skips a resource that is in the state, or whose earlier create has an unknown outcome.
///
/// `fence` is the run's fencing number, which also serves as the ID of each new object.
pub(super) fn script(secrets: [&Secret; 2], resources: &[&'static str], fence: u64) -> Arc<[Operation]> {
    let (mut journal, mut recovered) = read(secrets);
    recovered.state.lineage = "lineage".to_owned();
    let covered = checkpoint(secrets[STATE])
        .map_or(0, |checkpoint| checkpoint.covered)
        .max(journal.last());
    let (mut script, mut stored) = (Vec::new(), digest(data(secrets[STATE])));
    if let Some(bytes) = recovered.take_unsaved().unwrap() {
        stored = digest(&bytes);
        script.push(Operation::Save { bytes, covered });
    }
    journal.rebase(&stored, &recovered.uncertain, covered);
    script.push(Operation::Begin);

    let mut state = recovered.state.clone();
    for &address in resources.iter().filter(|address| !is_known(&recovered, address)) {
        journal.push(vec![Record::Intent(Intent {
            subject: subject(address),
            action: "create".to_owned(),
        })]);
        script.extend([
            Operation::WriteJournal(journal.bytes().unwrap()),
            Operation::Create(address),
        ]);
        let outcome = vec![outcome(address, fence)];
        state = replay(state, &outcome).unwrap().0;
        journal.push(outcome);
        script.push(Operation::WriteJournal(journal.bytes().unwrap()));
    }

    state.serial += 1;
    let (bytes, covered) = (
        ashlar_state::write(&state, TERRAFORM_VERSION).unwrap(),
        journal.last(),
    );
    journal.drop_covered(&digest(&bytes), covered);
    script.extend([
        Operation::Save { bytes, covered },
        Operation::WriteJournal(journal.bytes().unwrap()),
    ]);
    script.into()
}

fn outcome(address: &str, id: u64) -> Record {
    let object = Object {
        schema_version: 0,
        attributes: format!(r#"{{"id":{id}}}"#).into_bytes().into(),
        sensitive: Vec::new(),
        private: Arc::default(),
        status: Status::Ready,
        dependencies: Arc::default(),
        create_before_destroy: false,
        skip_destroy: false,
        is_flat: false,
        identity: None,
    };
    let provider = r#"provider["h.example/n/t"]"#.parse().unwrap();
    Record::Outcome(Outcome {
        subject: subject(address),
        object: Some(encode_journal_object(&address.parse().unwrap(), None, &provider, &object).unwrap()),
    })
}
