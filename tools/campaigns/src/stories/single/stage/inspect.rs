//! Reads the provider's log, the Workspace's status, its plans and its state.

use anyhow::{Context, Result};
use ashlar_testkit::testbed::kiln::Entry;
use serde_json::Value;

use super::Stage;
use crate::stories::api::{condition, decode_state, items, list, reason, text};
use crate::stories::refresh::RefreshStatus;
use crate::stories::single::commit::{COPY, OUTPUT, short_address};
use crate::stories::single::event::Account;
use crate::stories::single::history::{
    Action, Call, Change, Ending, Instance, ReplicaView, Review, SecretCopy, State, addresses_of, values_of,
};
use crate::stories::single::lifecycle::{ACTION, ADOPTED_ID};

impl Stage<'_> {
    /// The operation of a call that was paused in this step.
    pub(super) fn paused_call(&self) -> Result<Option<String>> {
        if self.now.setup.injection.pause.is_none() {
            return Ok(None);
        }
        let mut entries = self.main.log_from(self.log_lines)?.into_iter();
        Ok(entries
            .find(|entry| entry.event == "blocked")
            .map(|entry| entry.op))
    }

    /// The calls since the previous step.
    pub(super) fn take_calls(&mut self) -> Result<Vec<Call>> {
        let entries = self.main.log_from(self.log_lines)?;
        self.log_lines += entries.len();
        let finished = finished_calls(&entries);
        let (mut calls, mut follows_reads) = (Vec::new(), false);
        for run in finished.chunk_by(|_, next| next.op != "read_data") {
            // A minimal plan can read as little as a comparison, but only a comparison repeats the plan just before it.
            let may_compare =
                !self.now.setup.spec.is_minimal() || (follows_reads && run[0].key == self.configuration);
            let start = if may_compare { comparison_length(run) } else { 0 };
            calls.extend(run[start..].iter().filter_map(|entry| call(entry).transpose()));
            follows_reads =
                run.iter().any(|entry| entry.op == "read") && !run.iter().any(|entry| entry.is_change());
            if run[0].op == "read_data" {
                self.configuration.clone_from(&run[0].key);
            }
        }
        calls.into_iter().collect()
    }

    /// Updates the situation from the status that `settle` has read.
    pub(super) fn inspect(&mut self, calls: &[Call]) -> Result<()> {
        self.now.view.edit_succeeded = None;
        self.now.view.has_open_request = false;
        if calls
            .iter()
            .any(|call| matches!(call, Call::Change { .. } | Call::ChangeFailed))
        {
            let runs = list(self.api, &self.collection("runs"))?;
            let applies = runs.iter().filter(|run| run["spec"]["type"] == "Apply");
            self.now.view.applied = applies
                .map(|run| text(&run["spec"]["digest"]).to_owned())
                .collect();
        }
        if self.now.has_operation {
            let open = self.open_operations()?;
            self.now.has_operation = !open.is_empty();
            self.now.view.has_open_request = open.iter().any(|name| self.edit.as_ref() != Some(name));
            if let Some(name) = self.edit.take_if(|name| !open.contains(name)) {
                let operation = self
                    .api
                    .get(&format!("{}/{name}", self.collection("operations")))?;
                self.now.view.edit_succeeded = Some(operation["status"]["phase"] == "Succeeded");
            }
        }
        let plan = &self.status["plan"];
        let digest = plan["digest"].as_str().filter(|_| plan["standing"] == "Pending");
        self.now.view.pending = digest.map(str::to_owned);
        self.plans.retain(|earlier| {
            earlier["basis"]["begunPlan"] == plan["basis"]["begunPlan"] && earlier["digest"] != plan["digest"]
        });
        self.plans.extend(digest.map(|_| plan.clone()));
        self.now.view.reason = reason(&self.status).to_owned();
        self.now.view.is_delayed = matches!(reason(&self.status), "AwaitingWindow" | "Frozen");
        self.now.view.is_ready = condition(&self.status, "Ready")["status"] == "True";
        let excluded = items(&self.status["obstacles"])
            .flat_map(|obstacle| items(&obstacle["approvals"]["excludedUsers"]));
        self.now.view.excluded_users = excluded.map(|user| text(user).to_owned()).collect();
        self.now.has_uncertain_change = self.uncertain_creation().is_some();
        let secret = self
            .api
            .get(&format!("{}/tfstate-default-{}", self.secrets(), self.name))?;
        let state = decode_state(&secret["data"]["tfstate"])?;
        self.now.state = instances(&state);
        self.now.view.addresses = addresses_of(&self.now.state);
        self.now.view.retained = pots(&state["resources"])
            .flat_map(|resource| items(&resource["instances"]))
            .filter(|instance| instance["skip_destroy"] == true)
            .map(|instance| text(&instance["attributes"]["id"]).to_owned())
            .collect();
        self.now.view.output = state["outputs"][OUTPUT]["value"].as_u64().unwrap_or_default();
        self.now.view.copy = secret_copy(&state);
        let replicated = condition(&self.status, "Replicated");
        self.now.view.replica = ReplicaView {
            content: self.bucket.content(&state)?,
            is_written: self.bucket.take_writes(),
            is_reported_current: replicated["status"] == "True",
            reason: text(&replicated["reason"]).to_owned(),
        };
        self.inspect_refresh()
    }

    fn inspect_refresh(&mut self) -> Result<()> {
        let refresh = RefreshStatus::of(&self.status);
        let diff = match refresh.is_minimal && refresh.is_pending {
            true => self.diff(&self.status["plan"])?,
            false => None,
        };
        let diff: Value = serde_json::from_str(diff.as_deref().unwrap_or("null"))?;
        let view = &mut self.now.view;
        view.refresh = refresh;
        view.is_reviewed_as_minimal = diff["review"]["last_full_refresh_at"].is_string();
        view.is_drifted = condition(&self.status, "Drifted")["status"] == "True";
        view.held.clear();
        let holds = items(&self.status["holds"]).filter_map(|hold| hold["changes"].as_object());
        for (action, addresses) in holds.flatten() {
            let pots = items(addresses)
                .map(text)
                .filter(|address| address.contains("kiln_pot."));
            view.held
                .extend(pots.filter_map(|address| Some((short_address(address), Action::parse(action)?))));
        }
        Ok(())
    }

    /// Records the final state and objects.
    pub(in crate::stories::single) fn end(&mut self) -> Result<()> {
        let mut ending = Ending {
            state: self.now.state.clone(),
            ..Ending::default()
        };
        for account in [Account::Main, Account::Other] {
            let world = self.world(account);
            for pot in world.read_pots()? {
                let values = world.attributes(&pot.id).as_ref().and_then(values_of);
                ending
                    .objects
                    .extend(values.map(|values| (pot.id, (account, values))));
            }
        }
        self.history.ending = Some(ending);
        Ok(())
    }

    /// The names of the Operations that have not ended.
    pub(super) fn open_operations(&self) -> Result<Vec<String>> {
        let operations = list(self.api, &self.collection("operations"))?.into_iter();
        let open = operations.filter(|operation| operation["status"]["finishedAt"].is_null());
        Ok(open
            .map(|operation| text(&operation["metadata"]["name"]).to_owned())
            .collect())
    }

    pub(super) fn uncertain_creation(&self) -> Option<String> {
        let change = items(&self.status["run"]["uncertain"]).find(|change| change["action"] == "create")?;
        Some(short_address(change["address"].as_str()?))
    }

    /// The JSON of a plan's diff, if it is still published.
    pub(super) fn diff(&self, plan: &Value) -> Result<Option<String>> {
        let plans = list(
            self.api,
            &self.collection("plans?labelSelector=!ashlar.dev/check-output"),
        )?;
        let published = plans
            .iter()
            .find(|published| published["spec"]["digest"] == plan["digest"]);
        Ok(published.and_then(|published| Some(published["spec"]["json"].as_str()?.to_owned())))
    }

    /// Reads the diff of a plan in the status.
    pub(super) fn review(&self, plan: &Value) -> Result<Review> {
        let mut review = Review {
            digest: text(&plan["digest"]).to_owned(),
            is_operation: plan["kind"] == "Operation",
            ..Review::default()
        };
        let diff: Value = serde_json::from_str(&self.diff(plan)?.context("the pending plan has no diff")?)?;
        review.changes = changes(&diff);
        for resource in pots(&diff["resource_changes"]) {
            if resource["change"]["actions"][0] != "no-op"
                || resource["previous_address"].is_string()
                || resource["change"]["importing"].is_object()
            {
                let addresses = ["address", "previous_address"].map(|field| resource[field].as_str());
                review
                    .addresses
                    .extend(addresses.into_iter().flatten().map(short_address));
            }
        }
        if items(&diff["output_changes"][OUTPUT]["actions"]).any(|action| action != "no-op") {
            review.addresses.insert(OUTPUT.to_owned());
        }
        if items(&diff["action_invocations"]).next().is_some() {
            review.addresses.insert(ACTION.to_owned());
        }
        Ok(review)
    }

    /// An entry of the state history.
    pub(super) fn archived_state(&self, serial: &Value) -> Result<Option<State>> {
        for secret in list(
            self.api,
            &format!("{}?labelSelector=ashlar.dev/history-of", self.secrets()),
        )? {
            let state = decode_state(&secret["data"]["state"])?;
            if state["serial"] == *serial {
                return Ok(Some(instances(&state)));
            }
        }
        Ok(None)
    }
}

/// The changes of pots in the JSON of a plan.
pub(super) fn changes(plan: &Value) -> Vec<Change> {
    let mut changes = Vec::new();
    for resource in pots(&plan["resource_changes"]) {
        let actions =
            items(&resource["change"]["actions"]).filter_map(|action| Action::parse(action.as_str()?));
        changes.extend(actions.map(|action| Change {
            address: short_address(text(&resource["address"])),
            action,
            after: values_of(&resource["change"]["after"]).filter(|_| action != Action::Delete),
        }));
    }
    changes
}

/// The calls that have finished, without two kinds of reads that would seem to begin a plan:
///
/// - Directly before an update, an apply checks whether it renames the object to a name that is taken.
/// - A plan reads an object again if its last update has failed, or if a reused provider process reports it as missing.
fn finished_calls(entries: &[Entry]) -> Vec<&Entry> {
    let precedes_update = |read: &Entry, later: &[Entry]| {
        let next = later
            .iter()
            .find(|next| next.key == read.key && next.op != "read");
        next.is_some_and(|next| next.op == "update")
    };
    let is_repeated = |read: &Entry, later: &[Entry]| {
        let mut finished = later.iter().filter(|next| next.event == "finish");
        let next = finished.find(|next| next.op == "read_data" || next.id == read.id);
        read.result == "ok" && next.is_some_and(|next| next.op == "read")
    };

    let mut finished = Vec::new();
    for (index, entry) in entries.iter().enumerate() {
        let later = &entries[index + 1..];
        let is_extra = entry.op == "read" && (precedes_update(entry, later) || is_repeated(entry, later));
        if entry.event == "finish" && !is_extra {
            finished.push(entry);
        }
    }
    finished
}

/// The number of leading calls that belong to a plan that does not refresh, and so reads only the object that it imports.
/// The operator creates such a plan to find the causes of changes, and never applies it.
fn comparison_length(run: &[&Entry]) -> usize {
    let plan = Vec::from_iter(run.iter().take_while(|entry| match entry.op.as_str() {
        "import" => entry.key == ADOPTED_ID,
        operation => operation != "invoke" && Action::parse(operation).is_none(),
    }));
    let calls = |operation: &'static str| plan.iter().filter(move |entry| entry.op == operation);

    // The apply follows in the same chunk, and first reads the missing objects again. Unlike a refresh, that comes after
    // the stored objects were planned.
    let is_second_read = |(index, entry): (usize, &&&Entry)| {
        entry.op == "read"
            && entry.detail["object"].is_null()
            && plan[..index].iter().any(|earlier| earlier.op == "plan_update")
    };
    let second_reads = plan
        .iter()
        .enumerate()
        .filter(|call| is_second_read(*call))
        .count();

    let is_comparison = plan.first().is_some_and(|entry| entry.op == "read_data")
        && calls("upgrade").next().is_some()
        && calls("read").count() - second_reads
            <= calls("import").filter(|entry| entry.result == "ok").count();
    if is_comparison { plan.len() } else { 0 }
}

fn call(entry: &Entry) -> Result<Option<Call>> {
    let (id, object) = (text(&entry.detail["id"]).to_owned(), &entry.detail["object"]);
    Ok(Some(
        match (entry.op.as_str(), Action::parse(&entry.op), entry.result == "ok") {
            ("read_data", ..) => Call::Plan {
                account: if entry.detail["world"] == "main" {
                    Account::Main
                } else {
                    Account::Other
                },
                configuration: serde_json::from_str(&entry.key)
                    .with_context(|| format!("unexpected input {}", entry.key))?,
            },
            ("read", _, true) => Call::Read {
                id,
                found: values_of(object),
            },
            (_, Some(action), true) => Call::Change {
                action,
                id,
                address: (action == Action::Create).then(|| text(&object["color"]).to_owned()),
                after: values_of(object),
            },
            (_, Some(_), false) => Call::ChangeFailed,
            ("import", ..) if entry.key != ADOPTED_ID => Call::Import,
            ("import", _, true) => Call::Adopt,
            ("read" | "import", _, false) => Call::ReadFailed,
            ("invoke", _, true) => Call::Invoke {
                id: entry.key.clone(),
            },
            ("invoke", _, false) => Call::ChangeFailed,
            _ => return Ok(None),
        },
    ))
}

pub(super) fn instances(state: &Value) -> State {
    let mut instances = State::new();
    for resource in pots(&state["resources"]) {
        for instance in items(&resource["instances"]) {
            let address = text(instance.get("index_key").unwrap_or(&resource["name"]));
            let instance = Instance {
                id: text(&instance["attributes"]["id"]).to_owned(),
                values: values_of(&instance["attributes"]).unwrap_or_default(),
                is_tainted: instance["status"] == "tainted",
            };
            instances.insert(address.to_owned(), instance);
        }
    }
    instances
}

fn secret_copy(state: &Value) -> SecretCopy {
    let has_resource = items(&state["resources"])
        .any(|resource| resource["type"] == "terraform_data" && resource["instances"][0].is_object());
    match (has_resource, state["outputs"][COPY].is_object()) {
        (false, false) => SecretCopy::Absent,
        (true, true) => SecretCopy::Complete,
        _ => SecretCopy::Partial,
    }
}

/// The pots among the resources of a state or a diff.
fn pots(resources: &Value) -> impl Iterator<Item = &Value> {
    items(resources).filter(|resource| resource["type"] == "kiln_pot")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `calls` are `OPERATION OBJECT`, and those in parentheses must be omitted.
    #[track_caller]
    fn check(calls: &str) {
        let entry = |call: &str| {
            let call = call.trim_matches(['(', ')']);
            let (op, object) = call.split_once(' ').unwrap_or((call, ""));
            Entry {
                event: "finish".to_owned(),
                op: op.to_owned(),
                key: object.to_owned(),
                id: object.to_owned(),
                result: "ok".to_owned(),
                ..Entry::default()
            }
        };
        let entries = Vec::from_iter(calls.split(", ").map(entry));
        let remaining = finished_calls(&entries).into_iter();
        let remaining = remaining.map(|entry| format!("{} {}", entry.op, entry.key).trim().to_owned());
        let expected = calls.split(", ").filter(|call| !call.starts_with('('));
        assert_eq!(Vec::from_iter(remaining), Vec::from_iter(expected));
    }

    #[test]
    fn the_read_before_an_update_is_omitted() {
        check("read a, plan_update a, delete b, plan_update a, (read a), update a, read a");
    }

    #[test]
    fn a_read_that_a_plan_repeats_counts_once() {
        check("upgrade a, (read a), configure, read a, configure, upgrade a, read a, read_data, read a");
        check("upgrade a, upgrade a, (read a), read b, read a, upgrade a, plan_update a");
    }
}
