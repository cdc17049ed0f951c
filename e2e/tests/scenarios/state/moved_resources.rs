//! Moving resources between Workspaces with `removed` and `import` blocks, judged by the provider's log.

use anyhow::Result;
use serde_json::json;

use crate::{kiln, team::Team, workspaces::unattended::pot};

#[test]
fn a_move_in_either_order_creates_and_destroys_nothing() -> Result<()> {
    let team = Team::new("moved", &[])?;
    let namespace = &team.namespace;
    let apply = |name: &str, module: &str, summary: &str| {
        let spec = json!({
            "source": {"inline": {"files": {"main.tf": kiln::with_providers(module)}}},
            "env": [{"name": "KILN_DIR", "value": namespace.world.path()}],
            "approval": {"policy": "Auto"},
            "deletionPolicy": "Destroy",
        });
        namespace.apply_workspace(name, &spec)?;
        let workspace = namespace.wait_for(name, "Ready", "True")?;
        assert_eq!(
            workspace["status"]["plan"]["summary"]["text"], summary,
            "{workspace:#}"
        );
        anyhow::Ok(())
    };
    let changes = || -> Result<Vec<String>> {
        let entries = namespace.world.log_from(0)?.into_iter();
        let finished = entries.filter(|entry| entry.event == "finish" && entry.is_change());
        Ok(finished.map(|entry| entry.op).collect())
    };
    let resource = pot("a", "");
    let import = format!("{resource}import {{\nto = kiln_pot.a\nid = \"pot-a-1\"\n}}\n");
    let removed = "removed {\nfrom = kiln_pot.a\nlifecycle { destroy = false }\n}\n";
    let (imported, forgotten) = ("+0 ~0 -0, 1 imported", "+0 ~0 -0, 1 forgotten");

    apply("first", &resource, "+1 ~0 -0")?;
    apply("second", &import, imported)?;
    apply("first", removed, forgotten)?;

    apply("second", removed, forgotten)?;
    apply("third", &import, imported)?;

    // Neither the cleanup of the blocks nor the destroy of the former owners affects the object.
    apply("third", &resource, "+0 ~0 -0")?;
    for name in ["first", "second"] {
        namespace.kubectl(&["delete", "workspace", name, "--wait=false"])?;
        namespace.wait_gone(name)?;
    }
    assert_eq!(namespace.world.pots()?, ["pot-a-1"]);
    assert_eq!(changes()?, ["create"]);

    namespace.kubectl(&["delete", "workspace", "third", "--wait=false"])?;
    namespace.wait_gone("third")?;
    assert_eq!(changes()?, ["create", "delete"]);
    Ok(())
}
