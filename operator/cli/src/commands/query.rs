//! `ashlar query`: runs the `list` blocks of a directory, without locking or changing the state.
//!
//! Sensitive arguments are masked. As in Terraform, the objects that `include_resource` adds to JSON output are not.
//!
//! Behavior reference: Terraform `internal/command/views/hook_ui.go`, `hook_json.go`, `query_operation.go`,
//! `json/query.go`.

use std::process::ExitCode;

use anyhow::Context;
use ashlar_command::terraform::value_json;
use ashlar_diag::{Diag, Sources};
use ashlar_plan::{Listing, Options, identity_text};
use ashlar_port::ListedObject;
use ashlar_runner::{QueryRequest, query_with, read_queries};
use ashlar_value::{Dialect, Mark, Value};
use serde_json::{Value as Json, json};

use crate::{
    args::QueryArgs,
    local::{
        inputs,
        packages::ModuleDownloads,
        workdir::{self, Workdir},
        workspace,
    },
    ui::{Message, Printer, diagnostics::redact_diags},
};

pub(crate) async fn run(args: &QueryArgs, printer: &Printer) -> anyhow::Result<ExitCode> {
    let dir = workdir::absolute(&args.root.dir)?;
    let mut sources = Sources::new();
    let files = inputs::read_config(&dir, Dialect::Terraform)?;
    let queries =
        read_queries(&dir).with_context(|| format!("Failed to read directory {}", dir.display()))?;
    if files.is_empty() && queries.is_empty() {
        let detail = "The directory contains no query files. Add a .tfquery.hcl file with a list block.";
        let diag = Diag::error("No configuration files", detail);
        return Err(printer.report(&diag.into(), &sources));
    }

    let workdir = Workdir::open(&args.root, printer)?;
    let (variables, variable_diags) = inputs::collect_variables(&dir, &args.values, &mut sources)?;
    printer.check(&variable_diags, &sources)?;
    let (workspace, recovered) = workspace::read_state(&dir, args.root.backend_args, printer).await?;
    printer.diags(&recovered.warnings, &sources);

    let downloads = ModuleDownloads::open(&dir, &args.download, printer)?;
    let request = QueryRequest {
        files,
        queries,
        inputs: variables,
        env: Vec::new(),
        options: Options {
            workspace,
            ..Options::default()
        },
        state: recovered.state,
        folder: dir,
        packages: downloads.packages.clone(),
    };
    let outcome = query_with(&workdir.settings, request, args.version.check(), &mut sources).await;
    let failed = outcome.diags.has_errors();
    downloads.save(!failed)?;

    for listing in &outcome.listings {
        if printer.is_json() {
            for message in messages(listing) {
                printer.message(message);
            }
        } else {
            printer.result(&table(listing));
        }
    }

    printer.diags(&redact_diags(outcome.diags, &outcome.redact), &sources);
    if failed {
        return Ok(ExitCode::FAILURE);
    }
    if !printer.is_json()
        && let Some(warning) = empty_results_warning(&outcome.listings)
    {
        printer.diags(&warning.into(), &sources);
    }
    Ok(ExitCode::SUCCESS)
}

/// Formats one aligned row per object, followed by an empty line.
fn table(listing: &Listing) -> String {
    let objects = listing.objects.as_deref().unwrap_or_default();
    let identities: Vec<_> = objects
        .iter()
        .map(|object| identity_text(&object.identity))
        .collect();
    let Some(width) = identities.iter().map(|text| text.chars().count()).max() else {
        return String::new();
    };

    let mut rows = String::new();
    for (object, identity) in objects.iter().zip(identities) {
        // The padding is built by hand, because a width in a format string panics above 65,535.
        let padding = " ".repeat(width - identity.chars().count());
        rows += &format!(
            "{}   {identity}{padding}   {}\n",
            listing.address, object.display_name
        );
    }
    rows + "\n"
}

/// Warns about the blocks without results, which the table would not mention.
fn empty_results_warning(listings: &[Listing]) -> Option<Diag> {
    let found_nothing = |listing: &&Listing| listing.objects.as_ref().is_some_and(Vec::is_empty);
    let names: Vec<String> = listings
        .iter()
        .filter(found_nothing)
        .map(|listing| listing.address.to_string())
        .collect();
    (!names.is_empty()).then(|| {
        let summary = format!("list block(s) [{}] returned 0 results.", names.join(", "));
        Diag::warning(summary, "")
    })
}

/// Returns a start message and, unless the query failed, one message per object and a completion message.
fn messages(listing: &Listing) -> Vec<Message> {
    let address = listing.address.to_string();
    let kind = &*listing.address.resource.resource.kind;
    let message = |text: &str, kind: &'static str, content: Json| {
        Message::info(format!("{address}: {text}"), kind, json!({ kind: content }))
    };

    let mut start = json!({ "address": address, "resource_type": kind });
    if let Some(config) = &listing.config {
        let (masked, sensitive_paths) = without_sensitive(config);
        start["input_config"] = to_json(&masked);
        if !sensitive_paths.is_empty() {
            start["sensitive_attribute_paths"] = sensitive_paths.into();
        }
    }
    let mut output = vec![message("Starting query...", "list_start", start)];

    let Some(objects) = &listing.objects else {
        return output;
    };
    output.extend(objects.iter().map(|object| {
        let fields = result_json(&address, kind, listing.identity_version, object);
        message("Result found", "list_resource_found", fields)
    }));
    let end = json!({ "address": address, "resource_type": kind, "total": objects.len() });
    output.push(message("List complete", "list_complete", end));
    output
}

fn result_json(address: &str, kind: &str, identity_version: i64, object: &ListedObject) -> Json {
    let mut fields = json!({
        "address": address, "display_name": object.display_name, "identity": to_json(&object.identity),
        "identity_version": identity_version, "resource_type": kind,
    });
    if let Some(object) = object.object.as_ref().filter(|object| !object.is_null()) {
        fields["resource_object"] = to_json(object);
    }
    fields
}

/// Replaces sensitive parts with null, and returns their paths.
fn without_sensitive(value: &Value) -> (Value, Vec<String>) {
    let mut paths = Vec::new();
    let masked = value.transform::<ashlar_value::ops::OpError>(&mut |path, part| {
        Ok(if part.marks().contains(Mark::Sensitive) {
            paths.push(path.to_string());
            Value::null(part.ty())
        } else {
            part
        })
    });
    paths.sort();

    // If masking fails, the whole value is withheld.
    let masked = masked.unwrap_or_else(|_| Value::null(value.ty()));
    (masked.unmark_deep().0, paths)
}

fn to_json(value: &Value) -> Json {
    value_json(value).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use ashlar_value::{Marks, Type};

    use super::*;

    fn listing(names: &[&str]) -> Listing {
        let object = |name: &&str| ListedObject {
            identity: Value::object([("name", Value::string(name)), ("site", Value::string("s"))]),
            display_name: format!("Brick {name}"),
            object: Some(Value::object([("id", Value::string(name))])),
        };
        Listing {
            address: "list.k_brick.x[\"a\"]".parse().unwrap(),
            config: Some(Value::object([
                ("site", Value::string("hush").with_marks(Marks::SENSITIVE)),
                ("fail", Value::null(Type::String)),
            ])),
            identity_version: 3,
            objects: Some(names.iter().map(object).collect()),
        }
    }

    #[test]
    fn columns_are_aligned() {
        let expected = "list.k_brick.x[\"a\"]   name=b,site=s       Brick b\n\
                        list.k_brick.x[\"a\"]   name=brick,site=s   Brick brick\n\n";
        assert_eq!(table(&listing(&["b", "brick"])), expected);
        assert_eq!(table(&listing(&[])), "");
        let warning = empty_results_warning(&[listing(&[]), listing(&["b"])]).unwrap();
        assert_eq!(
            warning.summary,
            "list block(s) [list.k_brick.x[\"a\"]] returned 0 results."
        );
        assert!(empty_results_warning(&[listing(&["b"])]).is_none());
    }

    #[test]
    fn messages_mask_sensitive_arguments() {
        let output = messages(&listing(&["b"]));
        let texts: Vec<&str> = output.iter().map(|message| &*message.text).collect();
        assert_eq!(
            texts,
            [
                "list.k_brick.x[\"a\"]: Starting query...",
                "list.k_brick.x[\"a\"]: Result found",
                "list.k_brick.x[\"a\"]: List complete"
            ]
        );
        let start = &output[0].fields["list_start"];
        assert_eq!(start["input_config"], json!({ "site": null, "fail": null }));
        assert_eq!(start["sensitive_attribute_paths"], json!([".site"]));
        let fields = &output[1].fields["list_resource_found"];
        assert_eq!(fields["identity"], json!({ "name": "b", "site": "s" }));
        assert_eq!(
            (&fields["identity_version"], &fields["resource_object"]),
            (&json!(3), &json!({ "id": "b" }))
        );
        assert_eq!(output[2].fields["list_complete"]["total"], 1);
        let failed = Listing {
            objects: None,
            ..listing(&[])
        };
        assert_eq!(messages(&failed).len(), 1);
    }
}
