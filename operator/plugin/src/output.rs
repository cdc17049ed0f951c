//! Prints lists of objects in kubectl's formats. User text is escaped.

use ashlar_api::{Approver, escape_controls, escape_line, to_yaml};
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use serde::Deserialize;
use serde_json::{Value as Json, json, value::RawValue};

use super::{cluster::decode, names};
use crate::printer::Printer;

const COLUMN_GAP: usize = 3;

#[derive(clap::Args)]
pub(crate) struct ListArgs {
    /// Name of a Workspace. By default, all are included.
    #[arg(value_parser = names::parse, conflicts_with = "all_namespaces")]
    pub(crate) name: Option<String>,
    /// Include all namespaces.
    #[arg(short = 'A', long)]
    pub(crate) all_namespaces: bool,
    /// Output format. By default, a table is printed.
    #[arg(short, long, value_enum)]
    pub(crate) output: Option<ListFormat>,
}

#[derive(clap::ValueEnum, Clone, Copy, PartialEq)]
pub(crate) enum ListFormat {
    Wide,
    Name,
    Json,
    Yaml,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Metadata {
    pub(crate) name: String,
    namespace: String,
    creation_timestamp: Time,
}

/// One object of a list.
pub(crate) struct Row {
    pub(crate) object: Box<RawValue>,
    pub(crate) metadata: Metadata,
    /// The columns between the name and the age.
    pub(crate) cells: Vec<String>,
    /// The last columns of `-o wide`.
    pub(crate) wide: Vec<String>,
}

pub(crate) struct Listing {
    pub(crate) kind: &'static str,
    pub(crate) columns: &'static [&'static str],
    pub(crate) wide_columns: &'static [&'static str],
    /// Whether the user named the one object, so that it is not wrapped in a list.
    pub(crate) is_single: bool,
    pub(crate) rows: Vec<Row>,
}

impl Listing {
    pub(crate) fn print(self, args: &ListArgs, namespace: &str, printer: &Printer) {
        match args.output {
            Some(ListFormat::Json) => printer.result(&json_text(&self.into_json(printer))),
            Some(ListFormat::Yaml) => printer.result(&yaml_text(&self.into_json(printer))),
            _ if self.rows.is_empty() && args.all_namespaces => printer.note("No resources found"),
            _ if self.rows.is_empty() => {
                printer.note(&format!("No resources found in {namespace} namespace."))
            }
            Some(ListFormat::Name) => {
                let names = self
                    .rows
                    .iter()
                    .map(|row| format!("{}.ashlar.dev/{}\n", self.kind, row.metadata.name));
                printer.result(&names.collect::<String>())
            }
            Some(ListFormat::Wide) | None => printer.result(&self.table(args, Timestamp::now())),
        }
    }

    fn into_json(self, printer: &Printer) -> Json {
        let mut items = Vec::new();
        for Row { object, metadata, .. } in self.rows {
            let Some(mut item) = decode::<Json>(&object) else {
                printer.note(&format!(
                    "Warning: {} cannot be decoded and is omitted.",
                    metadata.name
                ));
                continue;
            };
            if let Some(metadata) = item["metadata"].as_object_mut() {
                metadata.remove("managedFields");
            }
            items.push(item);
        }

        if self.is_single
            && let Some(item) = items.pop()
        {
            return item;
        }
        json!({"apiVersion": "v1", "kind": "List", "items": items})
    }

    fn table(&self, args: &ListArgs, now: Timestamp) -> String {
        // Selects and escapes the cells of the heading or of a row.
        let line = |namespace: &str, name: &str, cells: &[&str], age: &str, wide: &[&str]| -> Vec<String> {
            let mut shown = Vec::new();
            if args.all_namespaces {
                shown.push(namespace);
            }
            shown.push(name);
            shown.extend(cells);
            shown.push(age);
            if args.output == Some(ListFormat::Wide) {
                shown.extend(wide);
            }
            shown.into_iter().map(format_cell).collect()
        };

        let mut lines = vec![line("NAMESPACE", "NAME", self.columns, "AGE", self.wide_columns)];
        for row in &self.rows {
            let metadata = &row.metadata;
            let age = duration(now.duration_since(metadata.creation_timestamp.0));
            let cells: Vec<_> = row.cells.iter().map(String::as_str).collect();
            let wide: Vec<_> = row.wide.iter().map(String::as_str).collect();
            lines.push(line(&metadata.namespace, &metadata.name, &cells, &age, &wide));
        }
        align(&lines)
    }
}

fn format_cell(text: &str) -> String {
    if text.is_empty() {
        "<none>".to_owned()
    } else {
        escape_line(text)
    }
}

/// Aligns the rows below their heading.
pub(crate) fn table(heading: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> String {
    let mut lines = vec![heading.iter().map(ToString::to_string).collect()];
    lines.extend(rows);
    align(&lines)
}

fn align(lines: &[Vec<String>]) -> String {
    let mut widths = vec![0; lines.first().map_or(0, Vec::len)];
    for cells in lines {
        for (width, cell) in widths.iter_mut().zip(cells) {
            *width = cell.chars().count().max(*width);
        }
    }

    let mut text = String::new();
    for cells in lines {
        let mut line = String::new();
        for (cell, width) in cells.iter().zip(&widths) {
            line += cell;
            line += &" ".repeat(width + COLUMN_GAP - cell.chars().count());
        }
        text += line.trim_end();
        text += "\n";
    }
    text
}

/// Indented JSON that is safe to print on a terminal.
pub(crate) fn json_text(json: &Json) -> String {
    escape_controls(&format!("{json:#}\n"))
}

/// YAML that is safe to print on a terminal.
pub(crate) fn yaml_text(json: &Json) -> String {
    escape_controls(&to_yaml(json))
}

/// Formats an age in whole units: seconds below two minutes, minutes below three hours, hours below two days, and then days.
pub(crate) fn duration(elapsed: SignedDuration) -> String {
    match elapsed.as_secs().max(0) {
        seconds @ ..120 => format!("{seconds}s"),
        seconds @ ..10_800 => format!("{}m", seconds / 60),
        seconds @ ..172_800 => format!("{}h", seconds / 3600),
        seconds => format!("{}d", seconds / 86_400),
    }
}

pub(crate) fn usernames(approvers: &[Approver]) -> String {
    let names: Vec<_> = approvers
        .iter()
        .map(|approver| approver.username.as_str())
        .collect();
    names.join(",")
}
