//! The holder of a lock, and messages that explain how the lock can be released.

use std::fmt;

use super::presence::JOB_PREFIX;
use crate::{LockInfo, kube::names::Slot};

/// A client that holds a lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Holder {
    /// The lock information that the holder wrote. Fields that it omitted are empty.
    pub info: LockInfo,
    /// The operator replica or Job, or `None` for a CLI command.
    pub replica: Option<String>,
}

impl Holder {
    /// Whether the lock belongs to a run in a Job.
    pub fn is_job(&self) -> bool {
        self.replica
            .as_ref()
            .is_some_and(|replica| replica.starts_with(JOB_PREFIX))
    }

    /// Whether the lock expires if it is not renewed. The locks of Terraform and of earlier releases of the `ashlar`
    /// CLI never expire.
    pub fn can_expire(&self) -> bool {
        self.replica.is_some() || self.info.is_expiring()
    }

    /// Like the `Display` text, with a command that names the Workspace of the state.
    pub fn describe_for(&self, namespace: &str, workspace: &str) -> String {
        self.describe(&self.plugin_command(&format!("-n {namespace} {workspace}")))
    }

    /// Like the `Display` text, with a command that needs neither a Workspace nor the operator.
    pub fn describe_state(&self, slot: &Slot) -> String {
        self.describe(&self.direct_command(slot))
    }

    /// The kubectl plugin's command that releases this lock. `workspace` is the arguments that name the Workspace.
    fn plugin_command(&self, workspace: &str) -> String {
        format!("kubectl ashlar force-unlock {workspace} {}", self.quoted_id())
    }

    /// The lock ID as one word for a POSIX shell. The holder chooses the ID, so it can be any text.
    fn quoted_id(&self) -> String {
        let id = &self.info.id;
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
        if !id.is_empty() && id.bytes().all(is_plain) {
            id.clone()
        } else {
            format!("'{}'", id.replace('\'', r"'\''"))
        }
    }

    /// The local CLI's command that releases this lock.
    fn direct_command(&self, slot: &Slot) -> String {
        let workspace = match slot.workspace() {
            "default" => String::new(),
            _ => format!(" {}", slot.workspace_option()),
        };
        format!(
            "ashlar force-unlock --namespace {}{workspace} --suffix {} {}",
            slot.namespace(),
            slot.suffix(),
            self.quoted_id()
        )
    }

    fn describe(&self, unlock_command: &str) -> String {
        let advice = if self.replica.is_some() {
            "The lock is released when that run finishes, or taken over if its operator replica stops."
                .to_owned()
        } else if self.can_expire() {
            "The lock is released when that command finishes. If the command has stopped, the lock can be taken over \
             after 80 seconds."
                .to_owned()
        } else {
            format!(
                "The CLI command that holds this lock does not renew it, so it never expires. Wait for the command to \
                 finish. If it is no longer running, run `{unlock_command}`."
            )
        };
        format!("The state is locked by {}. {advice}", self.info)
    }
}

impl fmt::Display for Holder {
    /// Names the holder, and says how the lock is released. The Workspace's namespace and name are placeholders.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let command = self.plugin_command("WORKSPACE") + " -n NAMESPACE";
        f.write_str(&self.describe(&command))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_lock_that_never_expires_comes_with_unlock_commands() {
        let slot = |workspace| Slot::new("team", workspace, "net", Default::default()).unwrap();
        let info = LockInfo {
            id: "id".to_owned(),
            ..LockInfo::default()
        };
        let mut holder = Holder { info, replica: None };
        let text = holder.describe_for("team", "network");
        assert!(
            text.contains("`kubectl ashlar force-unlock -n team network id`"),
            "{text}"
        );
        let text = holder.describe_state(&slot("default"));
        assert!(
            text.contains("`ashlar force-unlock --namespace team --suffix net id`"),
            "{text}"
        );
        let text = holder.describe_state(&slot("prod"));
        assert!(
            text.ends_with("`ashlar force-unlock --namespace team --workspace prod --suffix net id`."),
            "{text}"
        );

        holder.info = holder.info.expiring();
        let text = holder.describe_for("team", "network");
        assert!(
            text.contains("can be taken over") && !text.contains("force-unlock"),
            "{text}"
        );
    }

    #[test]
    fn unlock_commands_quote_the_lock_id() {
        let slot = Slot::new("team", "default", "net", Default::default()).unwrap();
        for (id, word) in [("it's $(id)", r"'it'\''s $(id)'"), ("", "''")] {
            let info = LockInfo {
                id: id.to_owned(),
                ..LockInfo::default()
            };
            let holder = Holder { info, replica: None };
            for text in [holder.describe_for("team", "net"), holder.describe_state(&slot)] {
                assert!(text.ends_with(&format!(" net {word}`.")), "{text}");
            }
        }
    }
}
