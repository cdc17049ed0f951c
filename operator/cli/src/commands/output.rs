//! `ashlar output`: values of root outputs, from the state.
//!
//! Behavior reference: Terraform `internal/command/output.go`, `views/output.go`.

use anyhow::bail;
use ashlar_eval::format_value;
use ashlar_plan::text;
use ashlar_value::{Type, Value, convert, json};
use serde_json::{Map, Value as Json, json};

use crate::{
    args::OutputArgs,
    local::workspace,
    ui::{Printer, messages::value_json},
};

pub(crate) async fn run(args: &OutputArgs, printer: &Printer) -> anyhow::Result<()> {
    let (_, recovered) = workspace::read_state(&args.root.dir, args.root.backend_args, printer).await?;
    let state = recovered.state;
    if state.outputs.is_empty() && !args.json {
        printer.note(
            "Warning: No outputs found. If you added outputs to the configuration, run `ashlar apply` to \
            record them in the state.",
        );
        return Ok(());
    }
    let requested = match &args.name {
        None => None,
        Some(name) => match state.outputs.get(name.as_str()) {
            Some(output) => Some((name, output)),
            None => bail!(
                "The state has no output named {name:?}. `ashlar output` lists the stored outputs, and \
                 `ashlar apply` stores new ones."
            ),
        },
    };
    match requested {
        Some((name, output)) if args.raw => printer.result(&raw(name, &output.value)?),
        Some((_, output)) if args.json => printer.result(&format!("{}\n", value_json(&output.value)?)),
        Some((_, output)) => printer.result(&format!("{}\n", format_value(&output.value))),
        None if args.json => {
            let mut all = Map::new();
            for (name, output) in &state.outputs {
                let entry = json!({
                    "sensitive": output.sensitive,
                    "type": json::type_to_json(&output.value.ty()),
                    "value": value_json(&output.value)?,
                });
                all.insert(name.to_string(), entry);
            }
            printer.result(&format!("{:#}\n", Json::Object(all)));
        }
        None => {
            // Omit the "Outputs:" heading.
            let all = text::outputs(&state, text::Style::Plain);
            let lines = all.split_once("\n\n").map_or("", |(_, lines)| lines);
            printer.result(lines);
        }
    }
    Ok(())
}

/// Formats a primitive value without quotes or a trailing newline.
fn raw(name: &str, value: &Value) -> anyhow::Result<String> {
    let problem = match convert(value, &Type::String).as_ref().map(Value::as_str) {
        Ok(Some(text)) => return Ok(text.to_string()),
        Ok(None) => "null",
        Err(_) => "not a string, number or bool",
    };
    bail!("Unsupported value for raw output: {name:?} is {problem}. Use --json.")
}
