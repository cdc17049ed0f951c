//! Invalid uploads, floods of requests, and requests that nobody deletes.

use std::{io, time::Duration};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator};
use ashlar_testkit::operator_clock::Clock;
use base64::{Engine, prelude::BASE64_STANDARD};
use flate2::{Compression, write::GzEncoder};
use serde_json::{Value, json};
use tar::EntryType;

use super::{
    Checkout, block_reads, create_app, create_request, manifest, plan, slow_read, wait_phase,
    wait_until_removed,
};
use crate::{
    kiln::with_providers,
    team::{ACTIVATION_DELAY, APP, Team, User},
    workspaces::unattended::pots,
};

/// The spec of a request with one entry, whose name is not validated.
fn upload(name: &str, kind: EntryType, size: usize, content: impl io::Read) -> Result<Value> {
    let mut header = tar::Header::new_old();
    header.as_old_mut().name[..name.len()].copy_from_slice(name.as_bytes());
    header.set_entry_type(kind);
    header.set_size(size as u64);
    header.set_mode(0o644);
    header.set_cksum();

    let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    builder.append(&header, content.take(size as u64))?;
    let archive = BASE64_STANDARD.encode(builder.into_inner()?.finish()?);
    Ok(
        json!({"workspace": APP, "requester": "author", "canEdit": true, "upload": {"archive": archive, "root": ".", "paths": ["."]}}),
    )
}

#[test]
fn bad_uploads_and_floods_are_refused_and_delay_no_real_run() -> Result<()> {
    let team = Team::new("request-limits", &[])?;
    let namespace = &team.namespace;
    create_app(&team, &pots("a"), json!({}))?;

    for (name, path, kind, size, expected) in [
        ("link", "main.tf", EntryType::Symlink, 0, "is not a regular file"),
        ("parent", "../main.tf", EntryType::Regular, 1, "is invalid"),
        (
            "expansion",
            "main.tf",
            EntryType::Regular,
            64 << 20,
            "exceeds the limit",
        ),
        ("empty", "README.md", EntryType::Regular, 1, "configuration"),
    ] {
        create_request(
            namespace,
            "author",
            json!({"name": name}),
            upload(path, kind, size, io::repeat(b' '))?,
        )?;
        let preview = wait_phase(namespace, name, "Finished")?["preview"].take();
        assert!(
            preview["phase"] == "Failed" && preview["message"].to_string().contains(expected),
            "{preview:#}"
        );
    }

    block_reads(namespace)?;
    let module = with_providers(&slow_read("flood"));
    let slow = upload("main.tf", EntryType::Regular, module.len(), module.as_bytes())?;
    for index in 4..50 {
        create_request(
            namespace,
            "author",
            json!({"name": format!("a-{index}")}),
            slow.clone(),
        )?;
    }
    namespace.world.wait_blocked("read_data", "flood")?;
    let checkout = Checkout::with_module(&pots("a"))?;
    // Requests of the same second are ordered by their names.
    plan(&team.user("author"), &format!("{APP} {}", checkout.option()), "")?.expect(1, &["already has 50"]);

    namespace.apply(&manifest(namespace, APP, &pots("a b"), json!({})).to_string())?;
    team.wait_applied(2)?;
    namespace.api().delete(&format!(
        "/apis/ashlar.dev/v1alpha1/namespaces/{}/planrequests",
        namespace.name
    ))?;
    namespace.world.unblock()?;
    wait_until_removed(namespace)
}

// Guards: guarantee a-submitted-plan-expires
#[test]
fn a_request_and_its_job_expire_after_the_client_and_the_operator_are_killed() -> Result<()> {
    let values = ["jobs.mode=required,jobs.shareProviderSecret=true".to_owned()];
    let namespace = Namespace::with_values(&Bench::open()?, "request-expiry", &values)?;
    let operator = Operator::start(&namespace, &[])?;
    let role = format!("--clusterrole=ashlar-{}-editor", namespace.name);
    namespace.kubectl(&["create", "rolebinding", "author", &role, "--user=author"])?;
    namespace.apply(&manifest(&namespace, APP, &pots("a"), json!({})).to_string())?;
    std::thread::sleep(ACTIVATION_DELAY);
    namespace.wait_reason(APP, "Applied")?;

    block_reads(&namespace)?;
    let checkout = Checkout::with_module(&(pots("a") + &slow_read("abandoned")))?;
    let mut command = User::new(&namespace, "author").spawn(&format!("plan {APP} {}", checkout.option()))?;
    namespace.world.wait_blocked("read_data", "abandoned")?;
    command.kill()?;
    command.wait()?;
    operator.kill()?;

    let directory = tempfile::tempdir()?;
    let clock = Clock::new(directory.path().join("clock"))?;
    clock.advance(Duration::from_secs(3600))?;
    assert_eq!(namespace.list("planrequests")?.len(), 1);
    let _operator = Operator::start(&namespace, &[&clock.argument()])?;
    wait_until_removed(&namespace)
}
