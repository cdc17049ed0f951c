//! The authority that issues the logins of `kiln_login`.

use std::fs;
use std::io::ErrorKind;

use anyhow::Result;
use serde::{Deserialize, Serialize};

use super::world::{AUTHORITY, World, replace_file};

#[derive(Deserialize, Serialize)]
struct Authority {
    host: String,
    prefix: String,
    epoch: u64,
}

impl World {
    /// Every password that `kiln_login` issues starts with this text, unless [`Self::set_password_prefix`] has replaced it.
    pub const PASSWORD_PREFIX: &str = "issued";

    /// Lets all issued passwords expire, and ends all sessions.
    pub fn expire_logins(&self) -> Result<()> {
        self.edit_authority(|authority| authority.epoch += 1)
    }

    /// Sets the host that later logins name. It is `host-0` at first.
    pub fn set_host(&self, host: &str) -> Result<()> {
        self.edit_authority(|authority| host.clone_into(&mut authority.host))
    }

    /// Sets the text with which later passwords start.
    pub fn set_password_prefix(&self, prefix: &str) -> Result<()> {
        self.edit_authority(|authority| prefix.clone_into(&mut authority.prefix))
    }

    fn edit_authority(&self, edit: impl FnOnce(&mut Authority)) -> Result<()> {
        let path = self.path().join(AUTHORITY);
        let mut authority = match fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => Authority {
                host: "host-0".to_owned(),
                prefix: Self::PASSWORD_PREFIX.to_owned(),
                epoch: 0,
            },
            result => serde_json::from_slice(&result?)?,
        };

        edit(&mut authority);
        replace_file(&path, &authority)
    }
}
