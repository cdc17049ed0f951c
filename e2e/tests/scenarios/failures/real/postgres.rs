//! The postgresql provider, which returns the planned values of a role although its transaction has failed.

use anyhow::Result;
use ashlar_testkit::{
    testbed::postgres::Postgres,
    tools::{self, Group},
};
use serde_json::{Value, json};

use super::postgres_provider;
use crate::workspaces::unattended::{Unattended, causes, ready};

struct Stack {
    app: Unattended,
    server: Postgres,
    provider: String,
}

impl Stack {
    fn start(prefix: &str, spec: Value) -> Result<Self> {
        let tools = tools::build(&[Group::Vault])?;
        let server = Postgres::start(&tools)?;
        Ok(Self {
            app: super::start(prefix, tools.path("ASHLAR_VAULT_MIRROR")?, spec)?,
            provider: postgres_provider(&server)?,
            server,
        })
    }

    /// Commits a role with these arguments, and returns the reason of `Ready`.
    fn push(&self, arguments: &str) -> Result<String> {
        let module = format!(
            "{}resource \"postgresql_role\" \"app\" {{\n{arguments}\n}}",
            self.provider
        );
        Ok(ready(&self.app.push(&module)?))
    }

    /// Each managed role as `NAME|COLUMN`.
    fn roles(&self, column: &str) -> Result<Vec<String>> {
        self.server.query(&format!(
            "SELECT rolname, {column} FROM pg_roles WHERE rolname LIKE 'app%' ORDER BY 1"
        ))
    }
}

#[test]
#[ignore = "needs PostgreSQL and its provider"]
fn long_a_failed_edit_of_a_readable_attribute_is_applied_under_report() -> Result<()> {
    let stack = Stack::start("denied", json!({"driftDetection": {"mode": "Report"}}))?;
    let role = |limit: u32| format!("name = \"app\"\nconnection_limit = {limit}");
    assert_eq!(stack.push(&role(1))?, "Applied");

    stack.server.query("ALTER ROLE terraform NOSUPERUSER")?;
    assert_eq!(stack.push(&role(2))?, "ApplyFailed");
    assert_eq!(stack.roles("rolconnlimit")?, ["app|1"]);
    stack.server.query("ALTER ROLE terraform SUPERUSER")?;

    let workspace = stack.app.reconcile()?;
    assert_eq!(
        (
            ready(&workspace).as_str(),
            stack.roles("rolconnlimit")?.join(" ").as_str()
        ),
        ("Applied", "app|2")
    );
    assert_eq!(causes(&workspace), ["update postgresql_role.app Configuration"]);
    assert_eq!(ready(&stack.app.reconcile()?), "NoChanges");
    Ok(())
}

#[test]
#[ignore = "needs PostgreSQL and its provider"]
fn long_a_rename_that_was_rolled_back_ends_with_one_role() -> Result<()> {
    let stack = Stack::start("rolled-back", json!({}))?;
    assert_eq!(stack.push("name = \"app_old\"")?, "Applied");
    let original = stack.roles("oid")?.join(" ");

    // The provider takes the new name as the ID, and then fails to grant a role that does not exist yet.
    assert_eq!(
        stack.push("name = \"app_new\"\nroles = [\"readers\"]")?,
        "ApplyFailed"
    );
    assert_eq!(stack.roles("oid")?, [original.as_str()]);
    stack.server.query("CREATE ROLE readers")?;

    let workspace = stack.app.reconcile()?;
    assert_eq!(stack.roles("oid")?, [original.replace("old", "new")]);
    assert_eq!(
        stack.roles("pg_has_role(oid, 'readers', 'member')")?,
        ["app_new|t"]
    );
    assert_eq!(ready(&workspace), "Applied");
    assert_eq!(ready(&stack.app.reconcile()?), "NoChanges");
    Ok(())
}
