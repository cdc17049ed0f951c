//! Records the CRD, example manifests, command line and chart values.

use std::path::Path;

use anyhow::{Result, ensure};
use serde_json::Value;

use crate::support::{
    Build,
    interface::{command_line, crd, render},
    list_files, members, read, write,
};

const ALL_VALUES: &str = include_str!("all-values.yaml");

pub(crate) fn record(build: &Build, output: &Path) -> Result<()> {
    write(&output.join("crd.yaml"), crd(build)?)?;
    write(
        &output.join("command-line.txt"),
        Vec::from_iter(command_line(build)?).join("\n") + "\n",
    )?;
    for path in list_files(&build.source.join("examples"))? {
        if path.extension().is_some_and(|extension| extension == "yaml") {
            write(&output.join(path.strip_prefix(&build.source)?), read(&path)?)?;
        }
    }
    let defaults = read(&build.chart().join("values.yaml"))?;
    ensure_all_set(
        &serde_saphyr::from_str(&defaults)?,
        &serde_saphyr::from_str(ALL_VALUES)?,
        "",
    )?;
    let production = read(&build.chart().join("values-production.yaml"))?;
    for (name, values) in [
        ("default", defaults.as_str()),
        ("all", ALL_VALUES),
        ("production", &production),
    ] {
        let file = output.join(format!("{name}-values.yaml"));
        write(&file, values)?;
        write(
            &output.join(format!("{name}-rendered.yaml")),
            render(build, &build.chart(), &file)?,
        )?;
    }
    Ok(())
}

fn ensure_all_set(defaults: &Value, values: &Value, path: &str) -> Result<()> {
    ensure!(
        !values.is_null(),
        "add the chart value {path} to the recorder's all-values.yaml"
    );
    members(defaults)
        .try_for_each(|(key, default)| ensure_all_set(default, &values[key], &format!("{path}.{key}")))
}
