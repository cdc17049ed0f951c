//! Released manifests, CRD fields, flags, environment variables and chart values remain valid.

use std::{fs, path::Path};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::{
    compare::ensure_contains,
    restore::is_custom,
    support::{
        Build, copy_files,
        installation::Installation,
        interface::{command_line, crd, parse_yaml, render},
        items, list_files, members, production, read, temporary_directory, text,
    },
};

/// The API server accepts each example of Ashlar's kinds and prunes none of its fields.
pub(crate) fn check_examples(cluster: &Installation, fixture: &Path) -> Result<()> {
    let mut checked = 0;
    for path in list_files(&fixture.join("examples"))? {
        for manifest in parse_yaml(&read(&path)?)?
            .iter()
            .filter(|object| is_custom(object))
        {
            let stored = cluster.submit(
                &["create", "--dry-run=server", "--validate=strict", "-o=json"],
                &manifest.to_string(),
            )?;
            ensure_contains(manifest, &serde_json::from_str(&stored)?, &path.to_string_lossy())?;
            checked += 1;
        }
    }
    ensure!(checked > 0, "the fixture has no example manifest");
    Ok(())
}

pub(crate) fn check_crd(build: &Build, fixture: &Path) -> Result<()> {
    let definitions = parse_yaml(&crd(build)?)?;
    for recorded in parse_yaml(&read(&fixture.join("crd.yaml"))?)? {
        let current = &find_object(&definitions, &recorded)?["spec"];
        for key in ["names", "scope"] {
            ensure_contains(&recorded["spec"][key], &current[key], key)?;
        }
        for version in items(&recorded["spec"]["versions"]) {
            let name = text(&version["name"])?;
            let served = items(&current["versions"])
                .find(|other| other["name"] == name && other["served"] == true)
                .with_context(|| format!("{name} is no longer served"))?;
            ensure_contains(&version["subresources"], &served["subresources"], name)?;
            check_schema(
                &version["schema"]["openAPIV3Schema"],
                &served["schema"]["openAPIV3Schema"],
                name,
            )?;
        }
    }
    Ok(())
}

/// Each field keeps its type, default and enum values, and no field becomes required.
fn check_schema(recorded: &Value, current: &Value, path: &str) -> Result<()> {
    ensure!(!current.is_null(), "the CRD no longer has {path}");
    for (key, value) in members(recorded) {
        match key.as_str() {
            "type" | "default" | "enum" | "nullable" | "x-kubernetes-preserve-unknown-fields" => {
                ensure_contains(value, &current[key], &format!("{path}.{key}"))?;
            }
            "items" | "additionalProperties" => check_schema(value, &current[key], &format!("{path}[]"))?,
            "properties" => {
                for (name, field) in members(value) {
                    check_schema(field, &current[key][name], &format!("{path}.{name}"))?;
                }
            }
            _ => {}
        }
    }
    for field in items(&current["required"]) {
        ensure!(
            items(&recorded["required"]).any(|other| other == field),
            "{path} now requires {field}"
        );
    }
    Ok(())
}

pub(crate) fn check_command_line(build: &Build, fixture: &Path) -> Result<()> {
    let current = command_line(build)?;
    let recorded = read(&fixture.join("command-line.txt"))?;
    let missing: Vec<_> = recorded
        .lines()
        .filter(|entry| !current.contains(*entry))
        .collect();
    ensure!(missing.is_empty(), "--help no longer lists {missing:#?}");
    Ok(())
}

/// The current chart renders everything that the released chart rendered from the same values.
pub(crate) fn check_chart(build: &Build, fixture: &Path) -> Result<()> {
    // `helm upgrade --reuse-values` replaces the chart's defaults with the old ones, so newer values are absent.
    let (chart, reused) = (build.chart(), temporary_directory()?);
    copy_files(&chart, reused.path())?;
    fs::copy(
        fixture.join("default-values.yaml"),
        reused.path().join("values.yaml"),
    )?;
    let has_production_values = fixture.join(production::VALUES_FILE).exists();
    for name in ["default", "all"]
        .into_iter()
        .chain(has_production_values.then_some("production"))
    {
        check_rendered(build, &chart, fixture, name).with_context(|| format!("{name}-values.yaml"))?;
        check_rendered(build, reused.path(), fixture, name)
            .with_context(|| format!("{name}-values.yaml with --reuse-values"))?;
    }
    Ok(())
}

fn check_rendered(build: &Build, chart: &Path, fixture: &Path, name: &str) -> Result<()> {
    let objects = parse_yaml(&render(
        build,
        chart,
        &fixture.join(format!("{name}-values.yaml")),
    )?)?;
    let rendered = read(&fixture.join(format!("{name}-rendered.yaml")))?;
    for recorded in parse_yaml(&with_current_version(&rendered)?)? {
        let recorded = comparable(recorded);
        let current = comparable(find_object(&objects, &recorded)?.clone());
        ensure_contains(&recorded, &current, text(&recorded["kind"])?)?;
        // A Deployment's selector is immutable, so it cannot gain labels either.
        assert_eq!(current["spec"]["selector"], recorded["spec"]["selector"]);
    }
    Ok(())
}

/// Replaces the released version in the chart's labels and its default image.
fn with_current_version(rendered: &str) -> Result<String> {
    const LABEL: &str = "app.kubernetes.io/version: \"";
    let (released, _) = rendered
        .split_once(LABEL)
        .and_then(|(_, rest)| rest.split_once('"'))
        .context("the recorded objects have no version label")?;

    let mut text = rendered.to_owned();
    for prefix in [
        LABEL,
        "app.kubernetes.io/version: ",
        "helm.sh/chart: ashlar-",
        "ashlar:",
    ] {
        let current = format!("{prefix}{}", env!("CARGO_PKG_VERSION"));
        text = text.replace(&format!("{prefix}{released}"), &current);
    }
    Ok(text)
}

/// Removes the prose, the dashboard panels and the expressions of admission policies, which may be rewritten. Scenarios
/// test the effect of those expressions. Expands the expressions of alerts and the Pod template of Jobs, so that they can
/// gain terms and fields.
fn comparable(mut object: Value) -> Value {
    match object["kind"].as_str().unwrap_or_default() {
        "ConfigMap" => object["data"] = Value::Null,
        "ValidatingAdmissionPolicy" => {
            for part in ["variables", "validations"] {
                object["spec"][part] = Value::Null;
            }
            // How a terminating namespace is protected is not an interface.
            let name = object["metadata"]["name"].as_str().unwrap_or_default();
            if name.ends_with("-keep-inputs") || name.ends_with("-keep-states") {
                for part in ["failurePolicy", "matchConditions", "paramKind"] {
                    object["spec"][part] = Value::Null;
                }
            }
        }
        "MutatingAdmissionPolicy" => {
            for part in ["matchConditions", "variables", "mutations"] {
                object["spec"][part] = Value::Null;
            }
        }
        "ValidatingAdmissionPolicyBinding" => object["spec"]["paramRef"] = Value::Null,
        "PrometheusRule" => {
            for group in items_mut(&mut object["spec"]["groups"]) {
                for rule in items_mut(&mut group["rules"]) {
                    rule["annotations"] = Value::Null;
                    rule["expr"] = terms(rule["expr"].as_str().unwrap_or_default());
                }
            }
        }
        "Deployment" => {
            let env = &mut object["spec"]["template"]["spec"]["containers"][0]["env"];
            // `[::]` includes the IPv4 addresses.
            for variable in items_mut(env).filter(|variable| variable["name"] == "ASHLAR_METRICS_ADDRESS") {
                let address = variable["value"].as_str().unwrap_or_default();
                variable["value"] = address.replace("0.0.0.0", "[::]").into();
            }
            for variable in items_mut(env).filter(|variable| variable["name"] == "ASHLAR_JOB_TEMPLATE") {
                let template = variable["value"].as_str().unwrap_or_default();
                variable["value"] = serde_json::from_str(template).unwrap_or_else(|_| template.into());
            }
        }
        _ => {}
    }
    object
}

/// An object whose keys are the metrics, matchers, labels, operators and thresholds of a PromQL expression.
fn terms(expression: &str) -> Value {
    let terms = expression.split(|letter: char| letter.is_whitespace() || "(){}[],".contains(letter));
    terms
        .filter(|term| !term.is_empty())
        .map(|term| (term, true))
        .collect()
}

fn items_mut(value: &mut Value) -> impl Iterator<Item = &mut Value> {
    value.as_array_mut().into_iter().flatten()
}

fn find_object<'a>(objects: &'a [Value], recorded: &Value) -> Result<&'a Value> {
    let identity = ["/kind", "/metadata/name", "/metadata/namespace"];
    objects
        .iter()
        .find(|object| {
            identity
                .iter()
                .all(|key| object.pointer(key) == recorded.pointer(key))
        })
        .with_context(|| {
            format!(
                "{} {} no longer exists",
                recorded["kind"], recorded["metadata"]["name"]
            )
        })
}
