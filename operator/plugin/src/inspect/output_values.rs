//! `kubectl ashlar output`. It reads the state only if the user asks for sensitive values.

use std::{collections::BTreeMap, io::IsTerminal};

use anyhow::{Context, bail};
use ashlar_api::{OutputStatus, escape_controls, escape_line, escape_message};
use ashlar_command::terraform::value_json;
use ashlar_ownership::replica::awaits_comparison;
use ashlar_state::State;
use kube::Client;
use serde::Serialize;
use serde_json::Value as Json;

use crate::{cluster, names, output::json_text, printer::Printer, state::contents};

/// The size limit of `status.outputs`.
const MAX_STATUS_OUTPUTS: usize = 200;
/// A longer list has one element on each line.
const MAX_INLINE_BYTES: usize = 80;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// Name of the Workspace.
    #[arg(value_parser = names::parse)]
    name: String,
    /// Name of one output, of which only the value is printed. By default, all are listed.
    #[arg(value_name = "OUTPUT", required_if_eq("format", "raw"))]
    output_name: Option<String>,
    /// Output format. `raw` prints one string, number or bool without quotes or a line feed.
    #[arg(short = 'o', long = "output", value_enum, default_value = "text")]
    format: Format,
    /// Read all values from the state, including sensitive ones. You need permission to get the state's Secrets.
    #[arg(long)]
    show_sensitive: bool,
}

#[derive(clap::ValueEnum, Clone, Copy, PartialEq)]
enum Format {
    Text,
    Json,
    Raw,
}

#[derive(Serialize)]
struct Output {
    sensitive: bool,
    /// Absent if the status omits it.
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<Json>,
}

type Outputs = BTreeMap<String, Output>;

pub(crate) async fn run(client: Client, args: &Args, printer: &Printer) -> anyhow::Result<()> {
    let workspace = cluster::workspace(&client, &args.name).await?;
    let (is_suspended, may_be_outdated) = (workspace.is_suspended(), awaits_comparison(&workspace));
    let outputs = if args.show_sensitive {
        from_state(&contents::read(&client, &workspace).await?)?
    } else {
        from_status(&workspace.status.unwrap_or_default().outputs)
    };

    if may_be_outdated && !outputs.is_empty() {
        bail!(
            "the outputs may be outdated, because the state has not been compared with its replica yet. For the cause, \
             run `kubectl ashlar explain {} -n {}`",
            args.name,
            client.default_namespace()
        );
    }
    if outputs.is_empty() {
        printer.note(empty_warning(args.show_sensitive, is_suspended));
    } else if !args.show_sensitive && outputs.len() >= MAX_STATUS_OUTPUTS {
        printer.note(&format!(
            "Warning: the status lists only the first {MAX_STATUS_OUTPUTS} outputs. To read all, pass --show-sensitive."
        ));
    }

    printer.result(&match &args.output_name {
        None => format_all(&outputs, args.format)?,
        // A script needs the exact string, but a terminal would interpret its control characters.
        Some(name) if args.format == Format::Raw && std::io::stdout().is_terminal() => {
            escape_message(&format_one(&outputs, name, args.format)?)
        }
        Some(name) => format_one(&outputs, name, args.format)?,
    });
    Ok(())
}

fn empty_warning(is_from_state: bool, is_suspended: bool) -> &'static str {
    match (is_from_state, is_suspended) {
        (true, _) => "Warning: the state has no outputs. They are recorded when a plan is applied.",
        (false, true) => {
            "Warning: the status has no outputs. The Workspace is suspended, so it records none until you resume it. To read the state, pass --show-sensitive."
        }
        (false, false) => {
            "Warning: the status has no outputs. They are recorded when an apply succeeds. To read the state, pass --show-sensitive."
        }
    }
}

fn from_status(outputs: &[OutputStatus]) -> Outputs {
    let entries = outputs.iter().map(|output| {
        let value = output
            .value
            .as_deref()
            .and_then(|text| serde_json::from_str(text).ok());
        let sensitive = output.sensitive || output.withheld;
        (output.name.clone(), Output { sensitive, value })
    });
    entries.collect()
}

fn from_state(state: &State) -> anyhow::Result<Outputs> {
    let mut outputs = Outputs::new();
    for (name, output) in &state.outputs {
        let sensitive = output.sensitive;
        let value = Some(value_json(&output.value)?);
        outputs.insert(name.to_string(), Output { sensitive, value });
    }
    Ok(outputs)
}

fn format_all(outputs: &Outputs, format: Format) -> anyhow::Result<String> {
    if format == Format::Json {
        return Ok(json_text(&serde_json::to_value(outputs)?));
    }

    let lines = outputs.iter().map(|(name, output)| {
        let value = match &output.value {
            Some(value) if value.is_object() || value.to_string().len() > MAX_INLINE_BYTES => {
                format!("{value:#}")
            }
            Some(value) => value.to_string(),
            None if output.sensitive => "<sensitive>".to_owned(),
            None => "<omitted from the status>".to_owned(),
        };
        format!("{} = {}\n", escape_line(name), escape_controls(&value))
    });
    Ok(lines.collect())
}

fn format_one(outputs: &Outputs, name: &str, format: Format) -> anyhow::Result<String> {
    let output = outputs
        .get(name)
        .with_context(|| format!("Output {name:?} was not found. To list the outputs, omit its name."))?;
    let Some(value) = &output.value else {
        let cause = if output.sensitive {
            "sensitive or contains a secret"
        } else {
            "omitted from the status"
        };
        bail!("The value of output {name:?} is {cause}. To read it from the state, pass --show-sensitive.");
    };

    Ok(match (format, value) {
        (Format::Text | Format::Json, _) => json_text(value),
        (Format::Raw, Json::String(text)) => text.clone(),
        (Format::Raw, Json::Number(_) | Json::Bool(_)) => value.to_string(),
        (Format::Raw, _) => bail!("Output {name:?} is not a string, number or bool. Use -o json."),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outputs() -> Outputs {
        let output = |name: &str, sensitive, value: Option<&str>| OutputStatus {
            name: name.to_owned(),
            ty: "string".to_owned(),
            sensitive,
            withheld: false,
            value: value.map(str::to_owned),
        };
        from_status(&[
            output("large", false, None),
            output("list", false, Some("[1]")),
            output("password", true, None),
            output("text", false, Some(r#""a\nb = 1""#)),
        ])
    }

    #[test]
    fn a_suspension_explains_only_an_empty_status() {
        let warnings = [(false, true), (false, false), (true, true)];
        let warnings =
            warnings.map(|(is_from_state, is_suspended)| empty_warning(is_from_state, is_suspended));
        assert_eq!(
            warnings.map(|text| text.contains("suspended")),
            [true, false, false]
        );
    }

    #[test]
    fn an_object_has_one_attribute_on_each_line() {
        let value = Some(serde_json::json!({"host": "a\nb", "port": 1}));
        let outputs = Outputs::from([(
            "db".to_owned(),
            Output {
                sensitive: false,
                value,
            },
        )]);
        assert_eq!(
            format_all(&outputs, Format::Text).unwrap(),
            "db = {\n  \"host\": \"a\\nb\",\n  \"port\": 1\n}\n"
        );
    }

    #[test]
    fn a_simple_output_has_one_line() {
        assert_eq!(
            format_all(&outputs(), Format::Text).unwrap(),
            "large = <omitted from the status>\nlist = [1]\npassword = <sensitive>\ntext = \"a\\nb = 1\"\n"
        );
    }

    #[test]
    fn a_named_output_is_its_value_or_an_error() {
        let outputs = outputs();
        assert_eq!(format_one(&outputs, "text", Format::Raw).unwrap(), "a\nb = 1");
        assert_eq!(
            format_one(&outputs, "text", Format::Json).unwrap(),
            "\"a\\nb = 1\"\n"
        );
        for (name, expected) in [
            ("large", "is omitted from the status"),
            ("list", "Use -o json"),
            ("password", "is sensitive"),
            ("typo", "was not found"),
        ] {
            let error = format_one(&outputs, name, Format::Raw).unwrap_err();
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
