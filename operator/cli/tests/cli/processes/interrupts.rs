//! Interrupting a run while a provider is unresponsive.

use std::{
    fs::{self, File},
    path::PathBuf,
    process::{Child, Command, ExitStatus, Stdio},
    time::{Duration, Instant},
};

use crate::fixtures::{ASHLAR, kiln::MIRROR};

const TIMEOUT: Duration = Duration::from_secs(120);

/// Creating `slow` takes an hour, and ignores cancellation.
const MODULE: &str = r#"
terraform {
  required_providers {
    kiln = { source = "forge.test/studio/kiln" }
  }
}
resource "kiln_pot" "quick" {
  name = "quick"
}
resource "kiln_pot" "slow" {
  name       = "slow"
  delay_ms   = 3600000
  depends_on = [kiln_pot.quick]
}
resource "kiln_pot" "after" {
  name       = "after"
  depends_on = [kiln_pot.slow]
}
"#;

struct Project(tempfile::TempDir);

impl Project {
    fn new() -> Self {
        let project = Self(tempfile::tempdir().unwrap());
        fs::create_dir(project.kiln_dir()).unwrap();
        fs::write(project.0.path().join("main.tf"), MODULE).unwrap();
        project
    }

    fn kiln_dir(&self) -> PathBuf {
        self.0.path().join("world")
    }

    fn output(&self) -> String {
        fs::read_to_string(self.0.path().join("output")).unwrap()
    }

    /// Starts `ashlar`. Read its output with [`Self::output`].
    fn start(&self, arguments: &[&str]) -> Child {
        let output = File::create(self.0.path().join("output")).unwrap();
        Command::new(ASHLAR)
            .args(arguments)
            .current_dir(self.0.path())
            .env_remove("TF_WORKSPACE")
            .env("XDG_CACHE_HOME", self.0.path().join("cache"))
            .env("ASHLAR_PLUGIN_MIRROR", &*MIRROR)
            .env("KILN_DIR", self.kiln_dir())
            .stdin(Stdio::null())
            .stdout(output.try_clone().unwrap())
            .stderr(output)
            .spawn()
            .unwrap()
    }

    fn wait_for(&self, text: &str) {
        let deadline = Instant::now() + TIMEOUT;
        while !self.output().contains(text) {
            assert!(Instant::now() < deadline, "{text:?} is not in {}", self.output());
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    /// Whether any process has this project's `KILN_DIR` in its environment.
    fn has_processes(&self) -> bool {
        let kiln_dir = self.kiln_dir().into_os_string().into_string().unwrap();
        let processes = fs::read_dir("/proc").unwrap();
        processes.flatten().any(|process| {
            let environment = fs::read(process.path().join("environ")).unwrap_or_default();
            String::from_utf8_lossy(&environment).contains(&kiln_dir)
        })
    }
}

fn interrupt(child: &Child) {
    let sent = Command::new("kill")
        .args(["-INT", &child.id().to_string()])
        .status();
    assert!(sent.unwrap().success());
}

fn wait_for_exit(child: &mut Child) -> ExitStatus {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        if let Some(status) = child.try_wait().unwrap() {
            return status;
        }
        if Instant::now() > deadline {
            child.kill().unwrap();
            child.wait().unwrap();
            panic!("the command did not exit");
        }
        std::thread::sleep(Duration::from_millis(50));
    }
}

#[test]
fn a_second_interrupt_terminates_an_unresponsive_provider() {
    let project = Project::new();
    let mut run = project.start(&["apply", "-auto-approve"]);
    project.wait_for("kiln_pot.slow: Creating...");
    interrupt(&run);
    project.wait_for("Interrupt again to terminate");
    // After one interrupt, the command still waits for the provider.
    std::thread::sleep(Duration::from_secs(2));
    assert!(run.try_wait().unwrap().is_none(), "{}", project.output());
    assert!(project.has_processes());
    interrupt(&run);
    let status = wait_for_exit(&mut run);
    assert_eq!(status.code(), Some(1), "{}", project.output());
    let deadline = Instant::now() + TIMEOUT;
    while project.has_processes() {
        assert!(Instant::now() < deadline, "the provider is still there");
        std::thread::sleep(Duration::from_millis(50));
    }
    let output = project.output();
    assert!(output.contains("Interrupted again"), "{output}");
    assert!(
        output.contains("Apply incomplete! Resources: 1 added"),
        "{output}"
    );
    assert!(!output.contains("kiln_pot.after: Creating"), "{output}");

    let mut listed = project.start(&["state", "list"]);
    assert!(wait_for_exit(&mut listed).success(), "{}", project.output());
    assert!(
        project.output().contains("kiln_pot.quick"),
        "{}",
        project.output()
    );
    // The next run reports the interrupted change as uncertain, and reads every object.
    let mut next = project.start(&["plan", "-minimal-refresh"]);
    assert!(wait_for_exit(&mut next).success(), "{}", project.output());
    let output = project.output();
    assert!(output.contains("Changes with unknown outcome"), "{output}");
    assert!(output.contains("kiln_pot.quick: Refreshing"), "{output}");
}
