//! The quickstart without a cluster: the CLI plans and applies a copy of `examples/quickstart`.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use ashlar_testkit::tools::Tools;

use super::Installation;
use super::terminal::Terminal;

pub(super) fn run(
    installation: &Installation,
    tools: &Tools,
    directory: &Path,
    terminal: &mut Terminal,
) -> Result<()> {
    let module = installation.root.join("examples/quickstart/main.tf");
    fs::create_dir_all(directory).with_context(|| format!("cannot create {}", directory.display()))?;
    fs::copy(&module, directory.join("main.tf"))
        .with_context(|| format!("cannot copy {}", module.display()))?;
    let ashlar = |arguments: &str| {
        let mut command = Command::new(&installation.ashlar);
        tools.set(command.args(arguments.split(' ')).current_dir(directory));
        (format!("ashlar {arguments}"), command)
    };
    let show = |terminal: &mut Terminal, arguments: &str| {
        let (line, mut command) = ashlar(arguments);
        terminal.run(&line, &mut command)
    };

    terminal.say(
        "This runs a copy of examples/quickstart/main.tf. A plan is the list of changes that would make the real\n\
         resources match that configuration. Planning changes nothing.",
    )?;
    let plan = show(terminal, "plan")?;
    let digest = digest(&plan).context("the plan has no digest")?;
    terminal.say("Ashlar applies only the plan that you approve. The digest identifies that plan.")?;
    if terminal.is_interactive {
        let (line, mut command) = ashlar("apply");
        terminal.run_interactively(&line, &mut command)?;
    } else {
        let text = show(terminal, &format!("apply --approve {digest}"))?;
        let has_outputs = text.lines().any(|line| line.trim_end() == "Outputs:");
        ensure!(has_outputs, "the apply printed no outputs");
    }
    terminal.say("The resources now match the configuration, so the next plan is empty.")?;
    show(terminal, "plan --detailed-exitcode")
        .map(drop)
        .context("the second plan is not empty")
}

/// The digest in the text of a plan.
fn digest(plan: &str) -> Option<&str> {
    plan.lines()
        .find_map(|line| Some(line.strip_prefix("Digest: ")?.trim_end()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_digest_is_found() {
        let text = "Plan: 1 to add.\n\nDigest: sha256:0af1\nApply it.\n";
        assert_eq!(digest(text), Some("sha256:0af1"));
        assert_eq!(digest("No changes."), None);
    }
}
