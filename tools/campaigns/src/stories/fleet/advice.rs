//! Reads the commands in the message of a Workspace, and selects those that its user would run. Pure.

use clap::ValueEnum as _;

use super::argo::SyncFlags;
use super::delivery::Activity;
use super::event::App;
use super::setup::Life;
use super::situation::{Situation, Workspace};

/// A message can be out of date, so the user tries its commands again before concluding that they do not work.
const MAX_ATTEMPTS: usize = 2;

/// The commands that the user runs after reading the message of a Workspace.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Advice {
    pub(super) workspace: String,
    pub(super) commands: Vec<Command>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Command {
    /// `kubectl ashlar handover`, with its arguments.
    Handover(Vec<String>),
    /// `kubectl delete`, with the names of the Workspaces.
    Delete(Vec<String>),
    /// `argocd app terminate-op`.
    Terminate(App),
    /// `argocd app sync`.
    Sync(App, SyncFlags),
}

impl Situation {
    pub(super) fn advice_for(&self, stack: &str) -> Option<Advice> {
        let mut workspaces = self.workspaces_of(stack).into_iter();
        workspaces.find_map(|workspace| self.advice(workspace))
    }

    /// The user hands over only a stack that is still in Git, and deletes only a Workspace that is not.
    ///
    /// A successor always names the deletion of its predecessor. That does not count, because no sync here may wait for it.
    pub(super) fn advice(&self, workspace: &Workspace) -> Option<Advice> {
        if self.is_delivered() || self.setup.is_operator_down || workspace.reason == "AwaitingHandover" {
            return None;
        }
        let mut commands = parse(&workspace.message);
        let needs_handover = self.needs_handover(workspace);
        commands.retain(|command| matches!(command, Command::Handover(_)) == needs_handover);
        let is_possible = match commands.first()? {
            Command::Handover(_) => true,
            Command::Delete(names) => {
                self.is_delivering() && names.iter().all(|name| self.awaits_prune(name))
            }
            Command::Terminate(id) => self.activity(*id) == Some(Activity::Syncing),
            Command::Sync(id, _) => matches!(self.activity(*id), Some(Activity::Idle | Activity::Failed)),
        };
        // Only a termination is immediately followed by another command.
        let last = commands
            .iter()
            .position(|command| !matches!(command, Command::Terminate(_)));
        commands.truncate(last.map_or(1, |index| index + 1));
        let advice = Advice {
            workspace: workspace.name.clone(),
            commands,
        };
        let attempts = self.followed.iter().filter(|earlier| **earlier == advice).count();
        (is_possible && attempts < MAX_ATTEMPTS).then_some(advice)
    }

    fn awaits_prune(&self, name: &str) -> bool {
        self.workspaces.iter().any(|workspace| {
            let stack = &self.setup.stacks[workspace.stack()];
            let is_in_git = stack.life == Life::Declared && stack.workspace == name;
            workspace.name == name && !workspace.is_deleting && !is_in_git
        })
    }
}

/// The known commands between backticks, in order.
fn parse(message: &str) -> Vec<Command> {
    message
        .split('`')
        .skip(1)
        .step_by(2)
        .filter_map(parse_command)
        .collect()
}

fn parse_command(text: &str) -> Option<Command> {
    let words = Vec::from_iter(text.split_whitespace().map(|word| word.trim_matches('\'')));
    let owned = |words: &[&str]| Vec::from_iter(words.iter().map(|word| (*word).to_owned()));
    match words[..] {
        ["kubectl", "ashlar", "handover", ref arguments @ ..] if !arguments.is_empty() => {
            Some(Command::Handover(owned(arguments)))
        }
        ["kubectl", "delete", kind, ref names @ .., "-n" | "--namespace", _] if !names.is_empty() => {
            let kind = kind.strip_suffix(".ashlar.dev").unwrap_or(kind);
            matches!(kind, "workspace" | "workspaces").then(|| Command::Delete(owned(names)))
        }
        ["argocd", "app", "terminate-op", name] => Some(Command::Terminate(application(name)?)),
        ["argocd", "app", "sync", name, ref flags @ ..] => {
            Some(Command::Sync(application(name)?, parse_flags(flags)?))
        }
        _ => None,
    }
}

/// Reverses [`App::name`]. The name may start with the Application's namespace.
fn application(name: &str) -> Option<App> {
    let (namespace, name) = name.split_once('/').unwrap_or((App::NAMESPACE, name));
    let id = App::from_str(name.rsplit_once('-')?.1, false).ok();
    id.filter(|_| namespace == App::NAMESPACE)
}

fn parse_flags(words: &[&str]) -> Option<SyncFlags> {
    let (mut flags, mut words) = (
        SyncFlags::default(),
        words.iter().flat_map(|word| word.split('=')),
    );
    while let Some(flag) = words.next() {
        match flag {
            "--async" => {}
            "--prune" => flags.prune = true,
            "--resource" => {
                let name = words
                    .next()?
                    .strip_prefix("ashlar.dev:Workspace:")?
                    .rsplit('/')
                    .next()?;
                flags.resources.push(name.to_owned());
            }
            _ => return None,
        }
    }
    Some(flags)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(words: &[&str]) -> Vec<String> {
        words.iter().map(|word| (*word).to_owned()).collect()
    }

    #[test]
    fn only_complete_commands_between_backticks_count() {
        assert_eq!(
            parse(
                "Run `kubectl ashlar handover app -n f1`, or kubectl ashlar handover net. See `kubectl ashlar handover`."
            ),
            [Command::Handover(names(&["app", "-n", "f1"]))]
        );
        assert_eq!(
            parse(
                "Run `kubectl delete workspaces.ashlar.dev app db -n f1`, not `kubectl delete secret app -n f1`."
            ),
            [Command::Delete(names(&["app", "db"]))]
        );
    }

    #[test]
    fn an_argo_cd_command_names_an_application_and_may_select_workspaces() {
        assert_eq!(
            parse(
                "Run `argocd app terminate-op argocd/f1-second`, then `argocd app sync f1-second --async` without `--prune`."
            ),
            [
                Command::Terminate(App::Second),
                Command::Sync(App::Second, SyncFlags::default())
            ]
        );
        let flags = SyncFlags {
            prune: true,
            resources: names(&["net-r1"]),
            ..SyncFlags::default()
        };
        assert_eq!(
            parse("`argocd app sync f1-first --prune --resource ashlar.dev:Workspace:f1/net-r1`"),
            [Command::Sync(App::First, flags)]
        );
        assert!(
            parse("`argocd app sync other/f1-first` `argocd app sync f1-first --resource :Workspace:net`")
                .is_empty()
        );
    }
}
