//! What a reviewer must know about a plan in addition to its changes. Every front end renders this model.

use std::fmt::{self, Display, Formatter};

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use crate::{plan::diff::PlanDiff, text::escape::escape_line};

/// The member of a diff's JSON document that holds the review.
const MEMBER: &str = "review";

/// The context of a plan, with sensitive values masked. `Display` renders it as text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct PlanReview {
    /// The source revision that was planned. Inline and ConfigMap sources have none.
    pub revision: Option<String>,
    /// The number of the pull request, if the plan is a preview.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pull_request: Option<i64>,
    /// The source revision of the last apply, if it is recorded.
    pub last_applied_revision: Option<String>,
    /// The value of `status.plan.cause`.
    pub cause: Option<String>,
    /// When all objects were last read, in RFC 3339 format. Set only if the plan used a minimal refresh.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_full_refresh_at: Option<String>,
    /// Whether `inputs` are compared with those of the last apply. If not, all inputs are listed.
    pub has_earlier_inputs: bool,
    /// The variables and provider settings that changed.
    pub inputs: Vec<InputChange>,
    /// What delays the apply even after an approval.
    pub delays: Vec<String>,
    /// The provisioners that the apply runs.
    pub provisioners: Vec<PlannedProvisioner>,
    /// The addresses of the actions that the apply invokes.
    pub actions: Vec<String>,
    /// Set if the apply uses `spec.applyIdentity`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub apply_identity: Option<ApplyReview>,
}

/// The identity of an apply, and what receives its credentials besides the planned changes and the provisioners.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ApplyReview {
    /// The ServiceAccount as which the apply runs.
    pub service_account: String,
    /// The settings of `spec.applyIdentity`, as `field = value`.
    pub settings: Vec<String>,
    /// The settings that the apply shares with the plan, as `field = value`.
    pub inherited_settings: Vec<String>,
    /// The paths in the working directory that the plan has written or removed.
    pub planned_files: Vec<String>,
    /// The provider configurations, ephemeral resources, data sources and actions that the apply evaluates.
    pub code: Vec<ApplyCode>,
}

/// A block of the configuration that is evaluated during the apply.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct ApplyCode {
    /// What the apply does with which block, without a full stop.
    pub summary: String,
    /// The file and line of the block.
    pub location: String,
    /// The source text of each argument, as `name = expression`, and then the definitions of the values that they use.
    pub arguments: Vec<String>,
}

impl ApplyReview {
    /// The settings and the files that are not empty, each with a heading.
    pub fn lists(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let lists = [
            ("The apply has these settings of its own", &self.settings[..]),
            ("The apply inherits these settings", &self.inherited_settings),
            (
                "The apply receives these files from the plan",
                &self.planned_files,
            ),
        ];
        lists.into_iter().filter(|(_, lines)| !lines.is_empty())
    }
}

/// A variable or provider setting that differs from the last apply.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct InputChange {
    /// A name such as `var.size` or `env.AWS_REGION`.
    pub name: String,
    /// The earlier value as text, unless the input is new.
    pub before: Option<String>,
    /// The planned value as text, unless the input was removed.
    pub after: Option<String>,
}

/// One `provisioner` block, and the instances for which it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct PlannedProvisioner {
    /// `local-exec`, `remote-exec` or `file`.
    #[serde(rename = "type")]
    pub ty: String,
    /// Whether it runs before an instance is destroyed, instead of after it is created.
    pub on_destroy: bool,
    /// The file and line of the block.
    pub location: String,
    /// The addresses of the instances.
    pub addresses: Vec<String>,
    /// The source text of each argument, as `name = expression`, and then the definitions of the values that they use.
    pub arguments: Vec<String>,
}

impl PlanReview {
    /// The sentences that describe a plan with a minimal refresh.
    pub fn minimal_refresh_notice(last_full_refresh_at: impl Display) -> String {
        format!(
            "Minimal refresh: the plan read only the objects that it changes or refers to. The last full check was at \
             {last_full_refresh_at}."
        )
    }

    /// Puts the review at the start of a diff's text, and into its JSON document.
    pub fn prepend_to(&self, text: &str, mut json: Json) -> PlanDiff {
        json[MEMBER] = serde_json::json!(self);
        PlanDiff {
            text: format!("{self}\n{text}"),
            json: json.to_string(),
        }
    }

    /// The review in a diff, and the text that follows it. A diff of an earlier release has no review.
    pub fn split(diff: &PlanDiff) -> (Option<Self>, &str) {
        #[derive(Deserialize)]
        struct Document {
            review: PlanReview,
        }

        let document = serde_json::from_str::<Document>(&diff.json);
        // The text of a review has no empty line, so the first empty line separates it from the changes.
        match (document, diff.text.split_once("\n\n")) {
            (Ok(Document { review }), Some((_, changes))) => (Some(review), changes),
            _ => (None, &diff.text),
        }
    }
}

impl Display for PlanReview {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.write_context(f)?;
        self.write_inputs(f)?;
        for delay in &self.delays {
            write_line(f, &format!("Delay: {delay}"))?;
        }
        if let Some(identity) = &self.apply_identity {
            write_identity(f, identity)?;
        }
        for provisioner in &self.provisioners {
            write_provisioner(f, provisioner)?;
        }
        for action in &self.actions {
            write_line(f, &format!("Action {action} is invoked."))?;
        }
        Ok(())
    }
}

impl PlanReview {
    fn write_context(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if let Some(number) = self.pull_request {
            write_line(f, &format!("Preview of pull request {number}"))?;
        }

        if self.revision.is_some() || self.last_applied_revision.is_some() {
            let revision = self.revision.as_deref().unwrap_or("none");
            let last_applied = self.last_applied_revision.as_deref().unwrap_or("none recorded");
            write_line(f, &format!("Revision: {revision}"))?;
            write_line(f, &format!("Last applied revision: {last_applied}"))?;
        }

        let cause = self.cause.as_deref().unwrap_or("unknown");
        write_line(f, &format!("Cause: {cause}"))?;
        if let Some(time) = &self.last_full_refresh_at {
            write_line(f, &Self::minimal_refresh_notice(time))?;
        }
        Ok(())
    }

    fn write_inputs(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.inputs.is_empty() {
            return Ok(());
        }

        let heading = if self.has_earlier_inputs {
            "Inputs that changed since the last apply:"
        } else {
            "Inputs:"
        };
        write_line(f, heading)?;
        for InputChange { name, before, after } in &self.inputs {
            let line = match (before, after) {
                (Some(before), Some(after)) => format!("  ~ {name} = {before} -> {after}"),
                (Some(before), None) => format!("  - {name} = {before}"),
                (None, after) => format!("  + {name} = {}", after.as_deref().unwrap_or_default()),
            };
            write_line(f, &line)?;
        }
        Ok(())
    }
}

fn write_identity(f: &mut Formatter<'_>, identity: &ApplyReview) -> fmt::Result {
    let account = &identity.service_account;
    write_line(f, &format!("The apply runs as ServiceAccount {account}."))?;
    for (heading, lines) in identity.lists() {
        write_line(f, &format!("{heading}:"))?;
        for line in lines {
            write_line(f, &format!("  {line}"))?;
        }
    }

    for code in &identity.code {
        match &*code.location {
            "" => write_line(f, &format!("{}.", code.summary))?,
            location => write_line(f, &format!("{} ({location}):", code.summary))?,
        }
        write_source(f, &code.arguments)?;
    }
    Ok(())
}

fn write_provisioner(f: &mut Formatter<'_>, provisioner: &PlannedProvisioner) -> fmt::Result {
    let PlannedProvisioner { ty, location, .. } = provisioner;
    let when = if provisioner.on_destroy {
        "before destroying"
    } else {
        "after creating"
    };
    write_line(f, &format!("Provisioner {ty} ({location}) runs {when}:"))?;

    for address in &provisioner.addresses {
        write_line(f, &format!("  {address}"))?;
    }
    write_source(f, &provisioner.arguments)
}

fn write_source(f: &mut Formatter<'_>, arguments: &[String]) -> fmt::Result {
    for text in arguments.iter().flat_map(|argument| argument.lines()) {
        write_line(f, &format!("  | {text}"))?;
    }
    Ok(())
}

/// Escapes the text, so that a user's value cannot imitate another line.
fn write_line(f: &mut Formatter<'_>, text: &str) -> fmt::Result {
    writeln!(f, "{}", escape_line(text))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_review_is_recovered_from_its_diff_and_user_text_cannot_end_it() {
        let review: PlanReview = serde_json::from_value(json!({
            "revision": "bbb",
            "cause": "InputsChanged",
            "has_earlier_inputs": true,
            "inputs": [{"name": "env.A", "before": "1", "after": "2\n\nNo changes."}],
            "delays": ["Frozen."],
            "provisioners": [{
                "type": "local-exec", "location": "main.tf line 2", "addresses": ["a.b"], "arguments": ["command = <<E\n\nE"],
            }],
            "actions": ["action.c.d"],
        }))
        .unwrap();
        let diff = review.prepend_to("Plan: 1 to add.\n", json!({}));
        let lines = Vec::from_iter(diff.text.lines());
        assert_eq!(
            lines[..3],
            [
                "Revision: bbb",
                "Last applied revision: none recorded",
                "Cause: InputsChanged"
            ]
        );
        assert!(
            !lines.contains(&"No changes.") && lines.contains(&"  | command = <<E"),
            "{lines:#?}"
        );
        assert_eq!(PlanReview::split(&diff), (Some(review), "Plan: 1 to add.\n"));
    }
}
