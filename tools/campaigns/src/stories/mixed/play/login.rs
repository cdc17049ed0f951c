//! The host and the credentials of `app`'s provider, and what happens to them over time.

use anyhow::Result;
use ashlar_testkit::testbed::kiln::Entry;
use serde_json::{Value, json};

use super::Play;
use crate::stories::api::{CORE, is_run_due, make_run_due, reason};
use crate::stories::canary::MARKER;
use crate::stories::mixed::event::{Login, Stack};
use crate::stories::mixed::history::Write;
use crate::stories::mixed::manifest::{self, LOGIN_SECRET};

impl Play<'_> {
    pub(super) fn create_login(&self) -> Result<()> {
        self.world.set_password_prefix(MARKER)?;
        if self.options.login != Some(Login::Secret) {
            return Ok(());
        }

        let data = json!({"host": self.provider_host, "password": manifest::password(0)});
        let secret = json!({"metadata": {"name": LOGIN_SECRET}, "stringData": data});
        self.api.post(&self.secrets(), &secret)
    }

    pub(super) fn move_host(&mut self, moves: usize) -> Result<()> {
        self.provider_host = manifest::host(moves);
        match self.options.login {
            Some(Login::Secret) => self.edit_login("host", &self.provider_host),
            _ => self.world.set_host(&self.provider_host),
        }
    }

    pub(super) fn rotate_password(&mut self) -> Result<()> {
        self.serial += 1;
        self.edit_login("password", &manifest::password(self.serial))
    }

    /// Returns when the check has scheduled the next one.
    pub(super) fn run_check(&mut self) -> Result<()> {
        let path = self.workspace(Stack::App);
        self.write(|api| make_run_due(api, &path))?;
        self.wait_for("run a drift check", |play| Ok(!is_run_due(&play.api.get(&path)?)))
    }

    /// After an apply has found another host, the next plan follows a back-off. Returns whether that has just been skipped.
    pub(super) fn skip_backoff(&mut self, workspaces: &[Value]) -> Result<bool> {
        let is_waiting = workspaces.iter().any(|workspace| {
            let status = &workspace["status"];
            workspace["metadata"]["name"] == self.names[&Stack::App]
                && status["approval"]["state"] == "Superseded"
                && reason(status) == "PlanFailed"
        });
        // Any further failure for the same host is not explained by its move.
        let is_skipped = is_waiting && self.retried_hosts.insert(self.provider_host.clone());
        if is_skipped {
            self.run_check()?;
        }
        Ok(is_skipped)
    }

    /// Records a finished call of `app`'s provider that tried to change an object.
    pub(super) fn record_write(&mut self, entry: &Entry) {
        let is_left = entry.op == "delete" && !entry.detail["object"].is_null();
        if self.options.login.is_some() && entry.key.starts_with("app-") {
            self.facts.writes.push(Write {
                object: entry.key.clone(),
                host: entry.host.clone(),
                is_accepted: entry.result == "ok" && !is_left,
            });
        }
    }

    fn edit_login(&self, key: &str, value: &str) -> Result<()> {
        let path = format!("{}/{LOGIN_SECRET}", self.secrets());
        self.write(|api| api.patch(&path, &json!({"stringData": {key: value}})))
    }

    fn secrets(&self) -> String {
        format!("{CORE}/namespaces/{}/secrets", self.namespace(Stack::App))
    }
}
