//! `kubectl ashlar policy test`: evaluates rules offline, with the operator's code.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    process::ExitCode,
};

use anyhow::{Context, bail, ensure};
use ashlar_api::{PlanKind, PlanPolicy, PlanPolicySpec, Workspace, escape_line};
use ashlar_command::manifest::{self, bullets, schema};
use ashlar_policy::{NameKind, Rules, closure, covers, validate, window_mistakes};
use ashlar_status::Ruling;
use jiff::Timestamp;
use kube::ResourceExt;
use serde_json::Value as Json;

use crate::printer::Printer;

const DENIED: u8 = 2;
const NEEDS_APPROVAL: u8 = 3;
const MASKED_NOTE: &str = "Note: the operator can see more values than a published plan shows, so its result can differ. A published \
    plan also masks the values of a state edit, and values that contain a secret. For the operator's result, see status.plan.rules.";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Manifest with PlanPolicies, and optionally one Workspace with `autoWhen` expressions or windows. Repeat for several.
    #[arg(short = 'f', long = "filename", required = true, value_name = "FILE")]
    filenames: Vec<PathBuf>,
    /// Output of `kubectl ashlar plan -o json`, `ashlar show -json PLAN` or `terraform show -json PLAN`. Use `-` for
    /// standard input. If omitted, the manifests are only checked for mistakes.
    #[arg(long, value_name = "FILE")]
    plan: Option<PathBuf>,
    /// Label of the namespace, for `namespaceSelector`. Repeat for several. Without this option, every policy
    /// applies. The label `kubernetes.io/metadata.name` is added from --namespace.
    #[arg(long = "namespace-label", value_name = "KEY=VALUE", value_parser = parse_label)]
    labels: Vec<(String, String)>,
    /// Time at which to check windows, such as 2026-01-31T09:00:00Z. Defaults to now.
    #[arg(long, value_name = "TIME", requires = "plan", value_parser = parse_time)]
    at: Option<Timestamp>,
}

fn parse_time(text: &str) -> Result<Timestamp, &'static str> {
    text.parse()
        .map_err(|_| "expected a time such as 2026-01-31T09:00:00Z")
}

fn parse_label(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}

/// The PlanPolicies by name.
type Policies = BTreeMap<String, PlanPolicySpec>;

pub(crate) fn test(args: &Args, namespace: Option<&str>, printer: &Printer) -> anyhow::Result<ExitCode> {
    let (mut policies, workspace) = load(&args.filenames)?;
    let plan = args.plan.as_deref().map(read_plan).transpose()?;
    let print = |line: &str| printer.result(&(escape_line(line) + "\n"));

    let all_rules = rules_of(&policies, &workspace);
    let mut warnings = all_rules.warnings();
    if let Some(plan) = &plan {
        warnings.extend(misspelled_names(&all_rules, plan));
    }
    for warning in &warnings {
        printer.note(&escape_line(&format!("Warning: {warning}.")));
    }

    let Some(plan) = plan else {
        print(if warnings.is_empty() {
            "The manifests are valid. Pass --plan to evaluate them."
        } else {
            "The manifests have probable mistakes, although the cluster accepts them."
        });
        return Ok(ExitCode::SUCCESS);
    };

    let namespace = namespace
        .or(workspace.metadata.namespace.as_deref())
        .unwrap_or("default");
    for name in remove_uncovering(&mut policies, &args.labels, namespace) {
        print(&format!(
            "PlanPolicy {name} does not cover a namespace with these labels."
        ));
    }

    // The plan's JSON does not show its kind. The plan of a Workspace that is being deleted is taken to be its destroy.
    let rules = rules_of(&policies, &workspace).for_plan(&workspace, PlanKind::Destroy);
    let findings = rules.findings(&plan, namespace, &workspace.name_any());
    for result in &findings.results {
        print(&format!("{:?}: {}", result.effect, result.message));
    }
    for rule in &findings.required_checks {
        print(&format!(
            "The operator would run the check of rule {rule}. This command does not run it."
        ));
    }
    for delay in delays(&policies, &workspace, args.at.unwrap_or_else(Timestamp::now)) {
        print(&delay);
    }

    let (verdict, code) = match Ruling::strictest(&findings.results, []) {
        Ruling::Denied => ("The plan is denied.", DENIED),
        Ruling::NeedsApproval => ("The plan needs approval.", NEEDS_APPROVAL),
        _ if findings.required_checks.is_empty() => ("No rule denies the plan or requires approval.", 0),
        _ => (
            "The result depends on the checks. No other rule denies the plan or requires approval.",
            0,
        ),
    };
    print(verdict);
    if findings.needs_masked_value {
        printer.note(MASKED_NOTE);
    }
    Ok(code.into())
}

fn rules_of(policies: &Policies, workspace: &Workspace) -> Rules {
    let policies = policies.iter().map(|(name, policy)| (name.as_str(), policy));
    Rules::new(policies, &workspace.spec.approval)
}

/// Removes the policies that do not cover the namespace, and returns their names. Without labels, every policy applies.
fn remove_uncovering(policies: &mut Policies, labels: &[(String, String)], namespace: &str) -> Vec<String> {
    if labels.is_empty() {
        return Vec::new();
    }

    let mut labels: BTreeMap<_, _> = labels.iter().cloned().collect();
    labels
        .entry("kubernetes.io/metadata.name".to_owned())
        .or_insert(namespace.to_owned());
    let removed = policies.extract_if(.., |_, policy| covers(policy, &labels) == Ok(false));
    removed.map(|(name, _)| name).collect()
}

/// Describes the freezes, and the windows that are closed at `time`.
fn delays(policies: &Policies, workspace: &Workspace, time: Timestamp) -> Vec<String> {
    let mut delays = Vec::new();
    for (name, policy) in policies {
        if policy.freeze {
            delays.push(format!("PlanPolicy {name} blocks all applies."));
        }
    }

    let of_policies = policies
        .iter()
        .map(|(name, policy)| (format!("PlanPolicy {name}"), &policy.apply_windows));
    let of_workspace = ("spec.applyWindows".to_owned(), &workspace.spec.apply_windows);
    for (origin, windows) in of_policies.chain([of_workspace]) {
        if let Ok(Some(closure)) = closure(windows, time) {
            delays.push(closure.describe(&origin));
        }
    }
    delays
}

/// Returns a warning for each resource type, provider or attribute in the rules that seems misspelled.
///
/// A plan's JSON has no schemas, so the valid names are unknown. A name is therefore reported only if the plan lacks it
/// and contains a similar name.
fn misspelled_names(rules: &Rules, plan: &Json) -> Vec<String> {
    let lists = ["resource_changes", "action_invocations"].map(|list| plan[list].as_array());
    let changes: Vec<_> = lists.into_iter().flatten().flatten().collect();
    let distinct_values = |field: &str| -> Vec<&str> {
        let values: BTreeSet<_> = changes
            .iter()
            .filter_map(|change| change[field].as_str())
            .collect();
        values.into_iter().collect()
    };
    let types = distinct_values("type");
    let providers = distinct_values("provider_name");

    rules.check_names(|name| {
        let similar = match name.kind {
            NameKind::ResourceType => name.intended(&types),
            NameKind::Provider => name.intended(&providers),
            // If the plan lacks one of the rule's resource types, the attribute could belong to that type.
            NameKind::Attribute if name.has_only_types(&types) => {
                let selected = changes
                    .iter()
                    .filter(|change| name.may_select(change["type"].as_str().unwrap_or_default()));
                let sides = selected.flat_map(|change| {
                    ["before", "after", "after_unknown"].map(|side| &change["change"][side])
                });
                let attributes = sides.filter_map(Json::as_object).flat_map(|object| object.keys());
                let attributes: Vec<_> = attributes.map(String::as_str).collect();
                name.intended(&attributes)
            }
            _ => None,
        }?;
        Some(format!("{} is not in the plan, but {similar} is", name.text))
    })
}

/// Reads and validates the manifests. If they have no Workspace, a default one takes its place.
fn load(paths: &[PathBuf]) -> anyhow::Result<(Policies, Workspace)> {
    let documents = manifest::read(paths, |version, kind| {
        version.starts_with("ashlar.dev/") && matches!(kind, "PlanPolicy" | "Workspace")
    })?;
    ensure!(
        !documents.is_empty(),
        "The input contains no PlanPolicy or Workspace with apiVersion ashlar.dev/v1alpha1."
    );

    let mut policies = BTreeMap::new();
    let mut workspaces = Vec::new();
    let mut errors = Vec::new();
    for document in &documents {
        let mut mistakes = Vec::new();
        if document.kind == "Workspace" {
            let workspace = document.decode::<Workspace>(&schema::custom::<Workspace>(), &mut errors);
            if let Some(Workspace { spec, .. }) = &workspace {
                mistakes.extend(Rules::new([], &spec.approval).mistakes());
                mistakes.extend(window_mistakes(&spec.apply_windows));
            }
            workspaces.extend(workspace);
        } else if let Some(policy) =
            document.decode::<PlanPolicy>(&schema::custom::<PlanPolicy>(), &mut errors)
        {
            mistakes = validate(&policy.spec);
            policies.insert(document.name.clone(), policy.spec);
        }
        for mistake in mistakes {
            errors.push(format!("{} {}: {mistake}", document.kind, document.name));
        }
    }

    if !errors.is_empty() {
        bail!("Invalid manifest:{}", bullets(&errors));
    }
    ensure!(
        workspaces.len() < 2,
        "The input contains several Workspaces. Pass at most one."
    );
    let example = || Workspace::new("example", Default::default());
    Ok((policies, workspaces.pop().unwrap_or_else(example)))
}

fn read_plan(path: &Path) -> anyhow::Result<Json> {
    let (file, text) = manifest::read_file(path)?;
    let advice = "Pass the output of `kubectl ashlar plan -o json` or `terraform show -json PLAN`";
    let plan: Json = serde_json::from_str(&text).with_context(|| format!("{file} is not JSON. {advice}"))?;
    // The JSON form of a state has `values`, and would look like a plan without changes.
    let is_plan = plan.get("format_version").is_some() && plan.get("values").is_none();
    ensure!(is_plan, "{file} is not a plan. {advice}.");
    Ok(plan)
}
