//! Prints the results and the output of a plan's checks.

use ashlar_api::{CheckResult, escape_controls, escape_line};
use ashlar_client::checks::{describe_masked, read_output};
use kube::Client;

use super::explain::field;
use crate::printer::Printer;

/// Prints one paragraph for each check to standard error. Unreadable output does not hide the result.
pub(crate) async fn print(client: &Client, results: &[&CheckResult], printer: &Printer) {
    for result in results {
        let output = match &result.output {
            Some(reference) => read_output(client, reference, &result.digest).await,
            None => Ok(String::new()),
        };
        printer.note(&render(result, output));
    }
}

/// Formats one check. Each line of its output gets a prefix, so that the output cannot imitate a result or a command.
fn render(result: &CheckResult, output: anyhow::Result<String>) -> String {
    let effect = result
        .effect
        .map(|effect| format!(" ({effect:?})"))
        .unwrap_or_default();
    let mut text = format!(
        "Check {}{effect}: {:?}\n",
        escape_line(&result.rule),
        result.phase
    );

    if !result.message.is_empty() {
        text += &field("Status:", &result.message);
    }
    if let Some(masked) = &result.masked {
        text += &field("Masked:", &describe_masked(masked));
    }
    if let Some(time) = &result.retry_at {
        text += &field("Time:", &format!("The next attempt is at {}.", time.0));
    }

    match output {
        Ok(output) => {
            for line in escape_controls(output.trim_matches('\n')).lines() {
                text.extend([format!("  | {line}").trim_end(), "\n"]);
            }
        }
        Err(error) => text += &field("Output:", &format!("Not shown. {error:#}")),
    }
    text
}

#[cfg(test)]
mod tests {
    use ashlar_api::{CheckPhase, MaskedAttributes, RuleEffect};

    use super::*;

    #[test]
    fn output_cannot_imitate_a_result_or_control_the_terminal() {
        let result = CheckResult {
            rule: "p/r".to_owned(),
            effect: Some(RuleEffect::Deny),
            phase: CheckPhase::Matched,
            message: "Rule p/r matches.".to_owned(),
            masked: Some(MaskedAttributes {
                count: 1,
                attributes: vec!["a.b.acl".to_owned()],
            }),
            ..CheckResult::default()
        };
        let output = "\nFAIL\r\u{1b}[2K\n\nCheck p/r (Deny): Passed\n";
        let expected = r"Check p/r (Deny): Matched
  Status: Rule p/r matches.
  Masked: a.b.acl
  | FAIL\u000d\u001b[2K
  |
  | Check p/r (Deny): Passed
";
        assert_eq!(render(&result, Ok(output.to_owned())), expected);
    }

    #[test]
    fn a_result_is_shown_without_its_output() {
        let result = CheckResult {
            rule: "p/r".to_owned(),
            phase: CheckPhase::Passed,
            ..CheckResult::default()
        };
        assert_eq!(render(&result, Ok(String::new())), "Check p/r: Passed\n");
        assert_eq!(
            render(&result, Err(anyhow::anyhow!("Deleted."))),
            "Check p/r: Passed\n  Output: Not shown. Deleted.\n"
        );
    }
}
