//! The results of the users' actions: the branches, the pull requests and the settings. Pure.

mod database;

use std::collections::{BTreeMap, BTreeSet};

use super::event::{Detour, Edit, Event, Login, Options, Part, Stack, Verb};
use database::Faults;

/// The version of each file. The same edit of the same tree gives the same content, so digests can recur.
pub(super) type Tree = BTreeMap<(Stack, Part), usize>;

#[derive(Clone, Default)]
pub(super) struct Setup {
    pub(super) options: Options,
    /// The default branch. It is empty before `create`.
    pub(super) main: Tree,
    /// The open pull requests, by number.
    pub(super) requests: BTreeMap<usize, Request>,
    /// The number of the latest pull request.
    pub(super) opened: usize,
    pub(super) manual: BTreeSet<Stack>,
    pub(super) closed_windows: BTreeSet<Stack>,
    /// The stacks in `Destroy` mode.
    pub(super) destroyed: BTreeSet<Stack>,
    pub(super) deleted: BTreeSet<Stack>,
    /// The stacks that have had a rejection.
    pub(super) rejected: BTreeSet<Stack>,
    pub(super) denies_deletions: bool,
    /// How often the host of `app` has moved.
    pub(super) moves: usize,
    pub(super) faults: Faults,
    /// Whether an incident has called for a replacement. Previews of different ages would then disagree about a denial.
    has_replacements: bool,
    /// Whether the operator's clock is ahead of the API server's, so that a new PlanRequest has already expired.
    is_clock_ahead: bool,
    /// Only the replay suspends Workspaces.
    pub(super) suspended: BTreeSet<Stack>,
    /// The edit of the last `revert`, until the default branch changes.
    pub(super) reverted: Option<Edit>,
}

#[derive(Clone, Default)]
pub(super) struct Request {
    /// The merge base.
    pub(super) base: Tree,
    pub(super) head: Tree,
    pub(super) is_stacked: bool,
    pub(super) is_rejected: bool,
    is_rerouted: bool,
}

impl Setup {
    /// Returns `None` if the event does not apply.
    pub(super) fn after(&self, event: &Event) -> Option<Self> {
        let mut next = self.clone();
        let applies = match *event {
            Event::Begin => false,
            Event::Create(options) => {
                (next.options, next.main) = (options, initial(options));
                self.main.is_empty()
            }
            Event::Commit(edit) => {
                (next.main, next.reverted) = (edited(&self.main, edit)?, None);
                true
            }
            Event::Open { edit, stacked } => {
                let request = Request {
                    base: self.main.clone(),
                    head: edited(&self.main, edit)?,
                    is_stacked: stacked,
                    ..Request::default()
                };
                next.opened += 1;
                next.requests.insert(next.opened, request);
                true
            }
            Event::Push { number, edit } => {
                let request = next.requests.get_mut(&number)?;
                request.head = edited(&request.head, edit)?;
                // A rejection may cover later pushes, but not those to another pull request.
                !(request.is_rejected && request.is_rerouted)
            }
            Event::Unstack { number } => std::mem::take(&mut next.requests.get_mut(&number)?.is_stacked),
            Event::Merge { number, .. } => {
                (next.main, next.reverted) = (merged(&self.main, &next.requests.remove(&number)?)?, None);
                true
            }
            // An approved apply ends the hold of a closed pull request, but not that of the open original.
            Event::Approve { .. } => !self
                .requests
                .values()
                .any(|request| request.is_rejected && request.is_rerouted),
            Event::Reject { stack, number } => {
                next.rejected.insert(stack);
                if let Some(number) = number {
                    next.requests.get_mut(&number)?.is_rejected = true;
                }
                true
            }
            Event::Manual { stack } => self.is_declared(stack) && next.manual.insert(stack),
            Event::Auto { stack } => next.manual.remove(&stack),
            Event::Deny => !std::mem::replace(&mut next.denies_deletions, true) && !self.has_replacements,
            Event::Allow => std::mem::take(&mut next.denies_deletions),
            Event::CloseWindow { stack } => self.is_declared(stack) && next.closed_windows.insert(stack),
            Event::OpenWindow { stack } => next.closed_windows.remove(&stack),
            Event::Destroy { stack } => self.is_declared(stack) && next.destroyed.insert(stack),
            Event::Manage { stack } => self.is_declared(stack) && next.destroyed.remove(&stack),
            Event::Delete { stack } => self.is_declared(stack) && next.deleted.insert(stack),
            Event::MoveHost => {
                next.moves += 1;
                !matches!(self.options.login?, Login::Session | Login::BlindSession)
            }
            Event::Incident(incident) => next.have_incident(incident)?,
            Event::Detour(detour) => next.take_detour(detour)?,
        };
        applies.then_some(next)
    }

    /// Excludes the detours with which a user would grant something.
    fn take_detour(&mut self, detour: Detour) -> Option<bool> {
        let was_clock_ahead = self.is_clock_ahead;
        self.is_clock_ahead |= detour.advances_clock();

        Some(match detour {
            Detour::Submit { edit, .. } => {
                edited(&self.main, edit)?;
                self.is_declared(edit.stack) && !was_clock_ahead
            }
            Detour::Revert {
                edit,
                approve,
                queued,
                ..
            } => {
                edited(&self.main, edit)?;
                if queued && !self.can_revert_in_queue(edit) {
                    return None;
                }
                self.reverted = Some(edit);
                // A user who approves a plan withdraws their rejection of it.
                self.is_active(edit.stack) && !(approve && self.rejected.contains(&edit.stack))
            }
            Detour::Retarget { number, .. } | Detour::Reopen { number, .. } => {
                !self.requests.get(&number)?.is_stacked
            }
            Detour::Reroute { number, .. } => {
                let request = self.requests.get_mut(&number)?;
                request.is_rerouted = true;
                !request.is_stacked
            }
            Detour::Rename { stack, .. } => self.is_active(stack),
            // The members of a cycle may be destroyed in any order if all of them are being destroyed.
            Detour::Cycle => self.is_managed(Stack::App),
            Detour::Suspend { stack } => self.is_declared(stack) && self.suspended.insert(stack),
            Detour::Resume => !std::mem::take(&mut self.suspended).is_empty(),
            Detour::Reconcile { stack } => self.is_declared(stack),
            Detour::Check => self.options.login.is_some() && self.is_active(Stack::App),
            Detour::Expire => self.options.login? != Login::Secret,
            Detour::Rotate => self.options.login? == Login::Secret,
            Detour::RenameBranch | Detour::Restart | Detour::Wait { .. } => true,
        })
    }

    fn is_declared(&self, stack: Stack) -> bool {
        self.options.stacks().contains(&stack) && !self.deleted.contains(&stack)
    }

    /// The operator checks the source before a deletion and before it uses a preview's approval. It rightly applies any
    /// other queued change. The Workspaces that fill the queue must also be allowed to destroy their objects.
    fn can_revert_in_queue(&self, edit: Edit) -> bool {
        let deletes = edit.verb == Verb::Remove && matches!(edit.part, Part::Db | Part::Web);
        (deletes || self.manual.contains(&edit.stack)) && !self.denies_deletions
    }

    /// Whether the stack's objects should match the default branch.
    pub(super) fn is_managed(&self, stack: Stack) -> bool {
        self.is_declared(stack) && !self.destroyed.contains(&stack)
    }

    pub(super) fn is_active(&self, stack: Stack) -> bool {
        self.is_managed(stack) && !self.suspended.contains(&stack)
    }

    /// The objects that must be deleted or replaced if the default branch becomes `next`.
    pub(super) fn deletions(&self, next: &Tree) -> Vec<(Stack, Part)> {
        let differs = |file| self.main.get(&file) != next.get(&file);
        let is_deleted = |&(stack, part): &(Stack, Part)| match part {
            Part::Db | Part::Web => !next.contains_key(&(stack, part)),
            Part::Link => stack != Stack::Net && differs((Stack::Net, part)),
            Part::Server => differs((stack, part)),
            Part::Name | Part::Password | Part::Limit | Part::Rotation => false,
        };
        let files = self.main.keys().copied().filter(is_deleted);
        files.filter(|(stack, _)| self.is_managed(*stack)).collect()
    }
}

fn initial(options: Options) -> Tree {
    let mut tree = Tree::new();
    for stack in options.stacks() {
        tree.extend([Part::Db, Part::Web, Part::Link].map(|part| ((stack, part), 0)));
        tree.extend((options.file == Some(stack)).then_some(((stack, Part::Server), 0)));
        if options.database.stack == Some(stack) {
            tree.extend(Part::DATABASE.map(|part| ((stack, part), 0)));
        }
    }
    tree
}

/// Returns `None` if the edit does not apply.
pub(super) fn edited(tree: &Tree, Edit { verb, stack, part }: Edit) -> Option<Tree> {
    let is_optional = matches!(part, Part::Db | Part::Web) && tree.contains_key(&(stack, Part::Link));
    let mut next = tree.clone();
    let version = match (verb, next.remove(&(stack, part))) {
        (Verb::Add, None) if is_optional => Some(0),
        (Verb::Remove, Some(_)) if is_optional => None,
        (Verb::Update, Some(version)) if part != Part::Link || stack == Stack::Net => Some(version + 1),
        _ => return None,
    };
    next.extend(version.map(|version| ((stack, part), version)));
    Some(next)
}

/// Returns `None` if a file conflicts.
fn merged(main: &Tree, Request { base, head, .. }: &Request) -> Option<Tree> {
    let mut next = main.clone();
    for file in base.keys().chain(head.keys()) {
        let [ours, old, theirs] = [main, base, head].map(|tree| tree.get(file));
        if theirs != old {
            if ours != old && ours != theirs {
                return None;
            }
            next.remove(file);
            next.extend(theirs.map(|version| (*file, *version)));
        }
    }
    Some(next)
}
