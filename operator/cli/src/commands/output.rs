//! `ashlar output`: values of root outputs, from the state.
//!
//! Behavior reference: Terraform `internal/command/output.go`, `views/output.go`.

use anyhow::bail;
use ashlar_command::terraform::value_json;
use ashlar_eval::format_value;
use ashlar_plan::text;
use ashlar_state::State;
use ashlar_value::{Type, Value, convert, json};
use serde_json::{Map, Value as Json, json};

use crate::{args::OutputArgs, local::workspace, ui::Printer};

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

    let Some(name) = &args.name else {
        printer.result(&if args.json {
            all_as_json(&state)?
        } else {
            all_as_text(&state)
        });
        return Ok(());
    };
    let Some(output) = state.outputs.get(name.as_str()) else {
        bail!(
            "The state has no output named {name:?}. `ashlar output` lists the stored outputs, and \
             `ashlar apply` stores new ones."
        );
    };

    let text = if args.raw {
        raw(name, &output.value)?
    } else if args.json {
        format!("{}\n", value_json(&output.value)?)
    } else {
        format!("{}\n", format_value(&output.value))
    };
    printer.result(&text);
    Ok(())
}

fn all_as_json(state: &State) -> anyhow::Result<String> {
    let mut all = Map::new();
    for (name, output) in &state.outputs {
        let entry = json!({
            "sensitive": output.sensitive,
            "type": json::type_to_json(&output.value.ty()),
            "value": value_json(&output.value)?,
        });
        all.insert(name.to_string(), entry);
    }
    Ok(format!("{:#}\n", Json::Object(all)))
}

/// Formats all outputs as an apply prints them, but without the "Outputs:" heading.
fn all_as_text(state: &State) -> String {
    let all = text::outputs(state, text::Style::Plain);
    all.split_once("\n\n").map_or("", |(_, lines)| lines).to_owned()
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
