//! Destroys of a module that still has `import` blocks.

use anyhow::Result;
use serde_json::json;

use crate::workspaces::unattended::{Unattended, pots, ready};

#[test]
fn import_blocks_do_not_prevent_the_retry_of_a_destroy() -> Result<()> {
    let app = Unattended::start("imports", &pots("a b c"), json!({}))?;
    let module = pots("a b c") + "import {\n  to = kiln_pot.b\n  id = kiln_pot.a.id\n}\n";
    assert_eq!(ready(&app.push(&module)?), "NoChanges");

    let world = &app.namespace().world;
    world.faults(&json!([{"op": "delete", "key": "c", "summary": "The kiln is hot"}]))?;
    assert_eq!(ready(&app.edit(json!({"mode": "Destroy"}))?), "ApplyFailed");
    assert_eq!(app.objects()?, "pot-c-1");

    world.faults(&json!([]))?;
    app.push(&(module + "import {\n  to = kiln_pot.undeclared\n  id = \"x\"\n}\n"))?;
    assert_eq!(app.objects()?, "");
    Ok(())
}
