//! The separate `kubectl-ashlar` binary. `cargo xtask platform` repeats this test with the builds that users install.

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Result, ensure};
use ashlar_testkit::{
    cargo::{self, Profile},
    http,
    local_console::LocalConsole,
    process,
};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::{Value, json};

use crate::{
    kiln::with_providers,
    plan_requests::{Printed, block_reads, slow_read, wait_until_removed},
    team::{APP, Team},
};

const MODULE: &str = "module \"note\" { source = \"../modules/note\" }\n";
const CHILD: &str = "resource \"terraform_data\" \"a\" {\n  input = <<-EOT\n  one\n  EOT\n}\n";

struct Plugin<'a> {
    program: PathBuf,
    team: &'a Team,
    /// A checkout with the settings that Git has on Windows.
    checkout: &'a Path,
}

impl Plugin<'_> {
    fn is_for_windows(&self) -> bool {
        self.program
            .extension()
            .is_some_and(|extension| extension == "exe")
    }

    fn command(&self, user: &str) -> Command {
        let mut command = Command::new(&self.program);
        if self.is_for_windows() {
            command = Command::new("wine");
            command.arg(&self.program);
        }
        let namespace = &self.team.namespace;
        command.args(["-n", &namespace.name, "--as", user]);
        // Wine does not pass HOME on, but it passes WINEHOME under that name.
        command.env_remove("KUBECONFIG");
        command.envs(["HOME", "WINEHOME"].map(|name| (name, self.checkout)));
        command.current_dir(self.checkout);
        command
    }

    fn run(&self, user: &str, line: &str) -> Result<Printed> {
        Ok(self.command(user).args(line.split(' ')).output()?.into())
    }

    fn write(&self, file: &str, text: &str) -> Result<()> {
        let path = self.checkout.join(file);
        fs::create_dir_all(path.with_file_name(""))?;
        Ok(fs::write(path, text.replace('\n', "\r\n"))?)
    }

    fn commit(&self) -> Result<()> {
        self.write("app/main.tf", MODULE)?;
        self.write("modules/note/main.tf", CHILD)?;
        for line in [
            "init --initial-branch=main",
            "config core.autocrlf true",
            "config core.symlinks false",
            "remote add origin https://git.test/infra.git",
            "add --all",
            "-c user.name=Test -c user.email=test@example.test commit --message=first",
        ] {
            process::output(
                Command::new("git")
                    .args(line.split(' '))
                    .current_dir(self.checkout),
            )?;
        }
        Ok(())
    }
}

#[test]
fn the_separate_plugin_creates_reviews_approves_and_plans() -> Result<()> {
    let team = Team::new("standalone", &[])?;
    let (namespace, checkout) = (&team.namespace, tempfile::tempdir()?);
    let plugin = Plugin {
        program: ashlar_e2e::tool("ASHLAR_PLUGIN")
            .or_else(|_| cargo::build("kubectl-ashlar", Profile::Dev))?,
        team: &team,
        checkout: checkout.path(),
    };
    plugin.commit()?;
    plugin.write(".kube/config", &fs::read_to_string(&namespace.bench.kubeconfig)?)?;

    let created = plugin.run("author", "create app")?.expect(0, &[]).expect_no("\r");
    let mut workspace: Value = serde_saphyr::from_str(&created.stdout)?;
    assert_eq!(workspace["spec"]["source"]["path"], "app");

    // The operator gets the line endings of the commit.
    let files = json!({"main.tf": MODULE.replace("../", "./"), "modules/note/main.tf": CHILD});
    workspace["spec"] = json!({
        "source": {"inline": {"files": files}},
        "env": [{"name": "KILN_DIR", "value": namespace.world.path()}],
    });
    namespace.apply(&workspace.to_string())?;
    let digest = namespace.pending(APP, "")?;
    plugin
        .run("bob", "plan app")?
        .expect(0, &["module.note.terraform_data.a", "Plan: 1 to add"])
        .expect_no("\u{1b}")
        .expect_no("Update the plugin");
    check_console(&plugin)?;
    plugin
        .run("bob", &format!("approve app --digest {digest} --yes"))?
        .expect(0, &[]);
    team.wait_applied(1)?;

    let local = "plan app --source-dir app --detailed-exitcode";
    plugin.run("author", local)?.expect(0, &["No changes."]);
    plugin.write("modules/note/main.tf", &CHILD.replace("one", "two"))?;
    plugin.run("author", local)?.expect(2, &["1 to change", "two"]);
    check_interrupt(&plugin)
}

fn check_console(plugin: &Plugin<'_>) -> Result<()> {
    let mut console = LocalConsole::start_with(&mut plugin.command("bob"))?;
    if plugin.is_for_windows() {
        return check_peers_on_windows(plugin, console.port);
    }

    let cookie = console.sign_in()?;
    let page = http::send(console.port, "GET /", &[("Cookie", &cookie)], "")?.text();
    ensure!(page.contains(&format!("/{APP}")), "{page}");
    Ok(())
}

/// This test is no Windows process of the user, so the console refuses it. A second plugin stands in for the browser.
fn check_peers_on_windows(plugin: &Plugin<'_>, port: u16) -> Result<()> {
    let refusal = http::send(port, "GET /healthz", &[], "")?.text();
    ensure!(refusal.contains("accepts only programs of the user"), "{refusal}");

    let cluster = json!({"name": "a", "cluster": {"server": format!("http://127.0.0.1:{port}")}});
    let context = json!({"name": "a", "context": {"cluster": "a"}});
    let kubeconfig = json!({"clusters": [cluster], "contexts": [context], "current-context": "a"});
    plugin.write("console.json", &kubeconfig.to_string())?;
    plugin
        .run("bob", "get --kubeconfig console.json")?
        .expect(1, &["<html"]);
    Ok(())
}

/// Wine turns SIGINT into the event for Ctrl+C.
fn check_interrupt(plugin: &Plugin<'_>) -> Result<()> {
    let namespace = &plugin.team.namespace;
    plugin.write("app/main.tf", &with_providers(&slow_read("a")))?;
    block_reads(namespace)?;
    let mut command = plugin.command("author");
    command.args(["plan", "app", "--source-dir", "app"]);
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;

    namespace.world.wait_blocked("read_data", "a")?;
    kill_process(Pid::from_child(&child), Signal::INT)?;
    Printed::from(child.wait_with_output()?).expect(1, &["cancelled"]);
    wait_until_removed(namespace)
}
