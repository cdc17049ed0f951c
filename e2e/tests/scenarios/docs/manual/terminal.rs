//! Executes the blocks of a page as a reader would, in a temporary home directory.

use std::{
    env,
    fs::{self, File},
    os::unix::fs::symlink,
    process::Command,
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use ashlar_e2e::Bench;
use ashlar_testkit::{layout, process, tools};
use serde_json::Value;
use tempfile::TempDir;

use super::{
    output,
    page::{self, Block},
};

/// The deadline of one block, on a slow and busy machine.
const TIMEOUT: Duration = Duration::from_secs(180);
/// Extends the 30 seconds of `kubectl wait` for such a machine, also in setup scripts.
const LONGER_WAIT: &str = r#"
kubectl() {
  if [ "$1" = wait ]; then set -- wait --timeout=150s "${@:2}"; fi
  command kubectl "$@"
}
export -f kubectl
"#;
/// A program reads a whole buffer of input for one question, so the next program needs many more lines.
const ANSWERS: usize = 100_000;
const GIT_CONFIG: &str = "[user]\nname = alice\nemail = alice@example.com\n[init]\ndefaultBranch = main\n";

pub(crate) struct Terminal<'a> {
    bench: &'a Bench,
    home: TempDir,
    prelude: String,
    /// The output of the last script.
    printed: String,
}

impl<'a> Terminal<'a> {
    /// Opens an administrator's terminal with this default namespace.
    pub(crate) fn open(bench: &'a Bench, namespace: &str) -> Result<Self> {
        // Provider sockets need a short path.
        let home = tempfile::Builder::new().prefix("m").tempdir_in("/tmp")?;
        let path = |name: &str| home.path().join(name);
        fs::create_dir(path("bin"))?;
        symlink(&bench.ashlar, path("bin/ashlar"))?;
        symlink(&bench.ashlar, path("bin/kubectl-ashlar"))?;
        symlink(tools::kubectl()?, path("bin/kubectl"))?;
        fs::create_dir(path("work"))?;
        for name in ["examples", "charts"] {
            symlink(layout::root().join(name), path("work").join(name))?;
        }
        let mut kubeconfig: Value = serde_json::from_slice(&fs::read(&bench.kubeconfig)?)?;
        kubeconfig["contexts"][0]["context"]["namespace"] = namespace.into();
        fs::write(path("kubeconfig"), kubeconfig.to_string())?;
        fs::write(path(".gitconfig"), GIT_CONFIG)?;
        fs::write(path("answers"), "yes\n".repeat(ANSWERS))?;
        Ok(Self {
            bench,
            home,
            prelude: String::new(),
            printed: String::new(),
        })
    }

    /// Sets the shell code that precedes every script.
    pub(crate) fn with_prelude(self, prelude: String) -> Self {
        Self { prelude, ..self }
    }

    /// Writes a file, runs an `sh` block, or compares a `text` block with the last output. Ignores other blocks.
    pub(crate) fn execute(&mut self, block: &Block) -> Result<()> {
        let result = match (block.file_name(), block.language.as_str()) {
            (Some(name), _) => self.write(name, &block.text),
            (None, "sh") => self.run(&block.text, block.must_fail),
            (None, "text") => output::check(&block.text, &self.printed),
            _ => Ok(()),
        };
        result.with_context(|| block.location())
    }

    fn write(&self, name: &str, text: &str) -> Result<()> {
        let path = self.home.path().join("work").join(name);
        fs::create_dir_all(path.parent().context("the file has no directory")?)?;
        Ok(fs::write(path, text)?)
    }

    /// Runs a script without the contributor's environment, and answers its questions with `yes`.
    pub(super) fn run(&mut self, script: &str, must_fail: bool) -> Result<()> {
        let home = self.home.path();
        let mut bash = Command::new("bash");
        bash.args(["-euo", "pipefail", "-c"])
            // The file preserves the output of a script that times out.
            .arg(format!(
                "exec >~/output 2>&1\n{LONGER_WAIT}{}\n{script}",
                self.prelude
            ))
            .env_clear()
            .env("HOME", home)
            .env("PATH", format!("{}/bin:{}", home.display(), env::var("PATH")?))
            .env("KUBECONFIG", home.join("kubeconfig"))
            .env("ASHLAR_PLUGIN_MIRROR", &self.bench.mirror)
            // Garbage collection takes a quarter of kubectl's CPU time.
            .env("GOGC", "off")
            .current_dir(home.join("work"))
            .stdin(File::open(home.join("answers"))?);
        let result = process::capture(&mut bash, TIMEOUT);
        self.printed = String::from_utf8_lossy(&fs::read(home.join("output"))?).into_owned();
        let transcript = || format!("{script}\nThe real output is:\n{}", self.printed);
        let status = result.with_context(transcript)?.status;
        ensure!(
            status.success() != must_fail,
            "unexpected {status}\n{}",
            transcript()
        );
        Ok(())
    }
}

#[test]
fn a_wrong_exit_status_or_output_is_reported_with_its_line() -> Result<()> {
    let bench = Bench::open()?;
    let mut terminal = Terminal::open(&bench, "default")?;
    for (markdown, line) in [
        ("```sh\necho real; false | cat; true\n```", 2),
        ("<!-- fails -->\n```sh\necho real\n```", 3),
        (
            "```hcl\n# a/b.tf\nreal\n```\n```sh\ncat a/b.tf\n```\n```text\ninvented\n```",
            9,
        ),
    ] {
        let blocks = page::parse("a.md", &format!("<!-- example: a -->\n{markdown}\n<!-- end -->"))?;
        let result = blocks.iter().try_for_each(|block| terminal.execute(block));
        let error = format!("{:#}", result.unwrap_err());
        assert!(
            error.starts_with(&format!("a.md:{line}:")) && error.ends_with("\nreal\n"),
            "{error}"
        );
    }
    Ok(())
}
