//! The *basis* of an entry, which records what its preview was computed from. Pure.
//!
//! An *entry* is the preview of one proposed change for one Workspace, in the change's status. It is outdated if the
//! hashes in its basis differ from those of the current inputs. The basis also has a few facts about the result for
//! which `WorkspacePreview` has no field.
//!
//! The status stores it as one string, because an older CRD would prune separate fields and so invalidate the status's
//! MAC. Only this module reads or writes that string. Released versions have stored this format, so it must stay
//! readable:
//!
//! ```text
//! CHANGE[UPSTREAMS]FILES{0|1}.PLAN.COMMIT[.all[.DRIFT]][;FACT]...
//! ```
//!
//! `CHANGE`, `UPSTREAMS`, `FILES` and the digit are the fields of [`Selection`]. `.all` stands for
//! [`PreviewBasis::is_complete`], and `DRIFT` has the three flags of [`DriftKind`]. A `FACT` is the name of a
//! [`Caveat`], `outputs=FLAGS:HASH` for [`ChangedOutputs`], or `retained=FLAGS` for [`RetainedDeletions`].

use std::{collections::BTreeSet, fmt};

use ashlar_api::{ChangeSet, DriftStatus, PreviewPhase, WorkspacePreview};
use serde_json::Value;
use sha2::{Digest, Sha256};

const COMPLETE: &str = ".all";
const OUTPUTS: &str = "outputs=";
const RETAINED: &str = "retained=";
/// The action of a deletion in a plan's changes.
const DELETE: &str = "delete";
const FACT_SEPARATOR: char = ';';

#[derive(Clone, Debug, Default, PartialEq)]
pub struct PreviewBasis {
    pub selection: Selection,
    /// A hash of the Workspace's state and of the policies, which determine the plan for given files.
    pub plan: ShortHash,
    /// A prefix of the ID of the commit that the Workspace has fetched.
    pub commit: String,
    /// Whether the entry records everything that can stop its plan. Earlier releases omitted `drift` and some rule results.
    pub is_complete: bool,
    pub drift: Option<DriftKind>,
    /// Set if the plan changes an output that a *dependent* reads. That is another Workspace that depends on this one.
    pub outputs: Option<ChangedOutputs>,
    pub caveats: BTreeSet<Caveat>,
    /// Set if the plan destroys an object that the state marks as retained.
    pub retained: Option<RetainedDeletions>,
}

/// The inputs that determine whether the change affects the Workspace at all.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Selection {
    /// A hash of the proposed change.
    pub change: ShortHash,
    /// A hash of the planned outputs that the Workspace receives and supplies. `None` if it does neither.
    pub upstreams: Option<ShortHash>,
    /// A hash of the Workspace's spec, inputs and files.
    pub files: ShortHash,
    /// Whether a user has allowed the preview of an untrusted change.
    pub is_allowed: bool,
}

/// The part of a plan's `DriftStatus` that the gate depends on.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DriftKind {
    explains_plan: bool,
    accompanies_edit: bool,
    reverts_ignored: bool,
}

/// How a previewed plan changes the outputs that dependents read.
#[derive(Clone, Debug, PartialEq)]
pub struct ChangedOutputs {
    /// For each output that dependents read, in the order of the names, whether it changes. The names are not stored.
    /// They need not be: other names give another `Selection::upstreams`, which makes the entry outdated.
    pub flags: Vec<bool>,
    /// Derived from a keyed hash of the planned values.
    pub values: ShortHash,
}

/// For each address that the entry's plan deletes, in the order of its `changes`, whether the state marks an object
/// there as retained.
#[derive(Clone, Debug, PartialEq)]
pub struct RetainedDeletions(Vec<bool>);

/// What limits the result of a preview. Caveats are stored in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Caveat {
    /// The preview uses the current outputs of its dependencies instead of the planned ones, because the change affects
    /// too many dependents.
    OverLimit,
    /// The preview cannot start, because the preview of a dependency has no planned outputs to pass on.
    NotPlanned,
    /// The merge of a file could not be computed, so the planned files may differ from the result of the merge.
    Conflict,
    /// The plan defers changes.
    Deferred,
    /// The change removes the root module.
    Removed,
    /// The Workspace is affected, but is not planned while too many other changes are previewed.
    Queued,
}

/// The first eight bytes of a SHA-256 hash, written in hexadecimal.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct ShortHash([u8; 8]);

impl PreviewBasis {
    /// Returns `None` if the entry has no basis, or one that a later release wrote.
    pub fn of(entry: &WorkspacePreview) -> Option<Self> {
        Self::parse(&entry.basis)
    }

    /// Changes the entry's basis. An entry without one gets a basis whose hashes are zero, so it remains outdated.
    pub fn edit(entry: &mut WorkspacePreview, change: impl FnOnce(&mut Self)) {
        let mut basis = Self::of(entry).unwrap_or_default();
        change(&mut basis);
        entry.basis = basis.to_string();
    }

    /// Removes the entry's basis, so that its preview is repeated.
    pub fn invalidate(entry: &mut WorkspacePreview) {
        entry.basis.clear();
    }

    /// Whether the entry was computed from this basis. Only the parts that can change its result are compared.
    pub fn is_met_by(&self, entry: &WorkspacePreview) -> bool {
        let Some(recorded) = Self::of(entry).filter(|recorded| recorded.selection == self.selection) else {
            return false;
        };

        // A new commit matters only if the preview failed, or used files that the Workspace does not use yet. Changes
        // to the Workspace's own files are already part of the selection.
        let depends_on_commit = entry.phase == PreviewPhase::Failed || entry.uses_other_files;
        match entry.phase {
            PreviewPhase::Skipped => false,
            PreviewPhase::Unaffected => true,
            _ => recorded.plan == self.plan && (!depends_on_commit || recorded.commit == self.commit),
        }
    }

    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split(FACT_SEPARATOR);
        let (selection, rest) = parts.next()?.split_once('.')?;
        let (plan, rest) = rest.split_once('.')?;

        let mut basis = Self {
            selection: Selection::parse(selection)?,
            plan: ShortHash::parse(plan)?,
            commit: rest.to_owned(),
            ..Self::default()
        };
        if let Some((commit, drift)) = rest.split_once(COMPLETE) {
            basis.commit.truncate(commit.len());
            basis.is_complete = true;
            if !drift.is_empty() {
                basis.drift = Some(DriftKind::parse(drift.strip_prefix('.')?)?);
            }
        }

        for fact in parts {
            if let Some(outputs) = fact.strip_prefix(OUTPUTS) {
                basis.outputs = Some(ChangedOutputs::parse(outputs)?);
            } else if let Some(flags) = fact.strip_prefix(RETAINED) {
                basis.retained = Some(RetainedDeletions(parse_flags(flags)?));
            } else {
                basis.caveats.insert(Caveat::parse(fact)?);
            }
        }
        Some(basis)
    }
}

impl fmt::Display for PreviewBasis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.selection, self.plan, self.commit)?;
        if self.is_complete {
            f.write_str(COMPLETE)?;
            if let Some(drift) = self.drift {
                let flags = [drift.explains_plan, drift.accompanies_edit, drift.reverts_ignored];
                write!(f, ".{}", write_flags(&flags))?;
            }
        }

        // The released format has `limit` and `unplanned` before the outputs, and the other caveats after them.
        for caveat in self.caveats.range(..Caveat::Conflict) {
            write!(f, "{FACT_SEPARATOR}{}", caveat.name())?;
        }
        if let Some(ChangedOutputs { flags, values }) = &self.outputs {
            write!(f, "{FACT_SEPARATOR}{OUTPUTS}{}:{values}", write_flags(flags))?;
        }
        for caveat in self.caveats.range(Caveat::Conflict..) {
            write!(f, "{FACT_SEPARATOR}{}", caveat.name())?;
        }
        if let Some(RetainedDeletions(flags)) = &self.retained {
            write!(f, "{FACT_SEPARATOR}{RETAINED}{}", write_flags(flags))?;
        }
        Ok(())
    }
}

impl Selection {
    fn parse(text: &str) -> Option<Self> {
        let (change, rest) = text.split_at_checked(ShortHash::DIGITS)?;
        let (rest, is_allowed) = rest.split_at_checked(rest.len().checked_sub(1)?)?;
        let (upstreams, files) = rest.split_at_checked(rest.len().checked_sub(ShortHash::DIGITS)?)?;

        Some(Self {
            change: ShortHash::parse(change)?,
            upstreams: match upstreams {
                "" => None,
                hash => Some(ShortHash::parse(hash)?),
            },
            files: ShortHash::parse(files)?,
            is_allowed: parse_flags(is_allowed)? == [true],
        })
    }
}

impl fmt::Display for Selection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.change)?;
        if let Some(upstreams) = self.upstreams {
            write!(f, "{upstreams}")?;
        }
        write!(f, "{}{}", self.files, write_flags(&[self.is_allowed]))
    }
}

impl DriftKind {
    pub fn of(drift: &DriftStatus) -> Self {
        Self {
            explains_plan: drift.explains_plan,
            accompanies_edit: drift.accompanies_edit,
            reverts_ignored: drift.reverts_ignored,
        }
    }

    pub fn with_count(self, count: i64) -> DriftStatus {
        DriftStatus {
            count,
            explains_plan: self.explains_plan,
            accompanies_edit: self.accompanies_edit,
            reverts_ignored: self.reverts_ignored,
            ..DriftStatus::default()
        }
    }

    fn parse(text: &str) -> Option<Self> {
        let [explains_plan, accompanies_edit, reverts_ignored] = parse_flags(text)?.try_into().ok()?;
        Some(Self {
            explains_plan,
            accompanies_edit,
            reverts_ignored,
        })
    }
}

impl ChangedOutputs {
    pub fn of(entry: &WorkspacePreview) -> Option<Self> {
        PreviewBasis::of(entry)?.outputs
    }

    fn parse(text: &str) -> Option<Self> {
        let (flags, values) = text.split_once(':')?;
        Some(Self {
            flags: parse_flags(flags)?,
            values: ShortHash::parse(values)?,
        })
    }
}

impl RetainedDeletions {
    /// Selects among the deletions in `changes`, whose addresses can be patterns. Returns `None` if none is retained.
    pub fn select(changes: &ChangeSet, is_retained: impl Fn(&str) -> bool) -> Option<Self> {
        let flags = Vec::from_iter(changes.get(DELETE)?.iter().map(|address| is_retained(address)));
        flags.contains(&true).then_some(Self(flags))
    }

    /// The selected deletions of the entry's plan.
    pub fn of(entry: &WorkspacePreview) -> ChangeSet {
        let deleted = entry.plan.as_ref().and_then(|plan| plan.changes.get(DELETE));
        let retained = PreviewBasis::of(entry).and_then(|basis| basis.retained);
        let Some((deleted, Self(flags))) = deleted.zip(retained) else {
            return ChangeSet::new();
        };

        let selected = deleted.iter().zip(flags).filter(|(_, is_retained)| *is_retained);
        let addresses = selected.map(|(address, _)| address.clone()).collect();
        ChangeSet::from([(DELETE.to_owned(), addresses)])
    }
}

impl Caveat {
    const ALL: [Self; 6] = [
        Self::OverLimit,
        Self::NotPlanned,
        Self::Conflict,
        Self::Deferred,
        Self::Removed,
        Self::Queued,
    ];

    pub fn add_to(self, entry: &mut WorkspacePreview) {
        PreviewBasis::edit(entry, |basis| {
            basis.caveats.insert(self);
        });
    }

    pub fn remove_from(self, entry: &mut WorkspacePreview) {
        PreviewBasis::edit(entry, |basis| {
            basis.caveats.remove(&self);
        });
    }

    pub fn applies_to(self, entry: &WorkspacePreview) -> bool {
        // Most entries have no facts, and need not be parsed.
        entry.basis.contains(FACT_SEPARATOR)
            && PreviewBasis::of(entry).is_some_and(|basis| basis.caveats.contains(&self))
    }

    fn name(self) -> &'static str {
        match self {
            Self::OverLimit => "limit",
            Self::NotPlanned => "unplanned",
            Self::Conflict => "conflict",
            Self::Deferred => "deferred",
            Self::Removed => "removed",
            Self::Queued => "queued",
        }
    }

    fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|caveat| caveat.name() == name)
    }
}

impl ShortHash {
    const DIGITS: usize = 16;

    pub fn of(value: &Value) -> Self {
        let mut start = [0; 8];
        start.copy_from_slice(&Sha256::digest(value.to_string())[..8]);
        Self(start)
    }

    fn parse(text: &str) -> Option<Self> {
        let mut bytes = [0; 8];
        hex::decode_to_slice(text, &mut bytes).ok()?;
        Some(Self(bytes))
    }
}

impl fmt::Display for ShortHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", u64::from_be_bytes(self.0))
    }
}

fn write_flags(flags: &[bool]) -> String {
    flags
        .iter()
        .map(|is_set| if *is_set { '1' } else { '0' })
        .collect()
}

fn parse_flags(text: &str) -> Option<Vec<bool>> {
    let parse = |digit| match digit {
        '0' => Some(false),
        '1' => Some(true),
        _ => None,
    };
    text.chars().map(parse).collect()
}

#[cfg(test)]
mod tests;
