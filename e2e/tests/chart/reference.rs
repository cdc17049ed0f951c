//! Generates the README's values table and the schema's descriptions from the comments in `values.yaml`.
//! `UPDATE_EXPECT=1` rewrites both files.

use std::{fs, mem};

use anyhow::{Context, Result};
use ashlar_testkit::layout;
use expect_test::expect_file;
use serde_json::Value;

/// Longer defaults would make the table too wide.
const MAX_DEFAULT_LENGTH: usize = 20;

/// The path and comment of each key that has a comment directly above it, in file order.
fn comments(yaml: &str) -> Vec<(Vec<&str>, String)> {
    let (mut path, mut pending, mut found) = (Vec::new(), Vec::new(), Vec::new());
    for line in yaml.lines() {
        let text = line.trim_start();
        if let Some(comment) = text.strip_prefix("# ") {
            pending.push(comment);
            continue;
        }
        let comment = mem::take(&mut pending).join(" ");
        if let Some((key, _)) = text.split_once(':') {
            path.truncate((line.len() - text.len()) / 2);
            path.push(key);
            if !comment.is_empty() {
                found.push((path.clone(), comment));
            }
        }
    }
    found
}

fn assert_described(schema: &Value, path: &str) {
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let path = format!("{path}.{name}");
        assert!(
            field["description"].is_string(),
            "{path} needs a comment in values.yaml"
        );
        assert_described(field, &path);
        assert_described(&field["additionalProperties"], &path);
    }
}

#[test]
fn values_reference_is_current() -> Result<()> {
    let chart = layout::root().join("charts/ashlar");
    let (readme, schema_file) = (
        expect_file![chart.join("README.md")],
        expect_file![chart.join("values.schema.json")],
    );
    let yaml = fs::read_to_string(chart.join("values.yaml"))?;
    let defaults: Value = serde_saphyr::from_str(&yaml)?;
    let mut schema: Value = serde_json::from_str(&schema_file.data())?;
    let mut page = readme.data();
    page.truncate(page.find("| Value |").context("the README has no values table")?);
    page += "| Value | Default | Description |\n|---|---|---|\n";
    for (path, comment) in comments(&yaml) {
        let name = path.join(".");
        let field = schema
            .pointer_mut(&format!("/properties/{}", path.join("/properties/")))
            .with_context(|| format!("the schema lacks {name}"))?;
        if field.get("properties").is_none() {
            let mut default = format!("`{}`", path.iter().fold(&defaults, |value, key| &value[key]));
            if default.len() > MAX_DEFAULT_LENGTH {
                default = "see [values.yaml](values.yaml)".to_owned();
            }
            page += &format!("| `{name}` | {default} | {comment} |\n");
        }
        field["description"] = comment.into();
    }
    assert_described(&schema, "");
    readme.assert_eq(&page);
    schema_file.assert_eq(&format!("{schema:#}\n"));
    Ok(())
}
