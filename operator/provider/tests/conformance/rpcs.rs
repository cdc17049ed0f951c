//! The test coverage of each RPC. The suite fails if `proto/` declares an RPC that this table lacks.

use std::{collections::BTreeSet, path::Path};

use ashlar_testkit::testbed::kiln::World;

use crate::{drive::drive, fixture::Fixture, harness::cases, mock::Script};

/// An RPC that Ashlar uses.
pub(crate) struct Rpc {
    /// The name in protocol 6, which the tests use for both versions.
    pub(crate) v6: &'static str,
    pub(crate) v5: &'static str,
    pub(crate) kiln: Coverage,
    pub(crate) kilnv5: Coverage,
}

/// How an RPC is checked against a real provider. The mock covers every RPC in both versions.
#[derive(Clone, Copy)]
pub(crate) enum Coverage {
    /// The provider's operation log must contain these names.
    Recorded(&'static [&'static str]),
    /// Only the response is checked.
    ResponseOnly,
    /// The provider does not implement the RPC.
    Unsupported,
}

use Coverage::{Recorded, ResponseOnly, Unsupported};

const fn rpc(v6: &'static str, v5: &'static str, kiln: Coverage, kilnv5: Coverage) -> Rpc {
    Rpc { v6, v5, kiln, kilnv5 }
}

const CHANGES: Coverage = Recorded(&["create", "update", "delete"]);
const PLANS: Coverage = Recorded(&["plan_create", "plan_update", "plan_delete"]);
/// The legacy SDK does not plan deletions.
const LEGACY_PLANS: Coverage = Recorded(&["plan_create", "plan_update"]);

/// All RPCs that Ashlar uses.
#[rustfmt::skip]
pub(crate) const CALLS: &[Rpc] = &[
    rpc("GetProviderSchema", "GetSchema", ResponseOnly, ResponseOnly),
    rpc("GetResourceIdentitySchemas", "GetResourceIdentitySchemas", ResponseOnly, ResponseOnly),
    rpc("ValidateProviderConfig", "PrepareProviderConfig", Recorded(&["validate_provider"]), Recorded(&["validate_provider"])),
    rpc("ConfigureProvider", "Configure", Recorded(&["configure"]), Recorded(&["configure"])),
    rpc("ValidateResourceConfig", "ValidateResourceTypeConfig", Recorded(&["validate"]), Recorded(&["validate"])),
    rpc("ValidateDataResourceConfig", "ValidateDataSourceConfig", Recorded(&["validate_data"]), Recorded(&["validate_data"])),
    rpc("ValidateEphemeralResourceConfig", "ValidateEphemeralResourceConfig", Recorded(&["validate_ephemeral"]), Unsupported),
    rpc("OpenEphemeralResource", "OpenEphemeralResource", Recorded(&["open"]), Unsupported),
    rpc("RenewEphemeralResource", "RenewEphemeralResource", Recorded(&["renew"]), Unsupported),
    rpc("CloseEphemeralResource", "CloseEphemeralResource", Recorded(&["close"]), Unsupported),
    rpc("ValidateActionConfig", "ValidateActionConfig", Recorded(&["validate_action"]), Recorded(&["validate_action"])),
    rpc("PlanAction", "PlanAction", Recorded(&["plan_action"]), Recorded(&["plan_action"])),
    rpc("InvokeAction", "InvokeAction", Recorded(&["invoke"]), Recorded(&["invoke"])),
    rpc("ValidateListResourceConfig", "ValidateListResourceConfig", Recorded(&["validate_list"]), Unsupported),
    rpc("ListResource", "ListResource", Recorded(&["list"]), Unsupported),
    rpc("UpgradeResourceState", "UpgradeResourceState", Recorded(&["upgrade"]), Recorded(&["upgrade"])),
    rpc("UpgradeResourceIdentity", "UpgradeResourceIdentity", ResponseOnly, ResponseOnly),
    rpc("MoveResourceState", "MoveResourceState", Recorded(&["move"]), Recorded(&["move"])),
    rpc("ImportResourceState", "ImportResourceState", Recorded(&["import"]), Recorded(&["import"])),
    rpc("GenerateResourceConfig", "GenerateResourceConfig", Unsupported, ResponseOnly),
    rpc("ReadResource", "ReadResource", Recorded(&["read"]), Recorded(&["read"])),
    rpc("PlanResourceChange", "PlanResourceChange", PLANS, LEGACY_PLANS),
    rpc("ApplyResourceChange", "ApplyResourceChange", CHANGES, CHANGES),
    rpc("ReadDataSource", "ReadDataSource", Recorded(&["read_data"]), Recorded(&["read_data"])),
    rpc("CallFunction", "CallFunction", Recorded(&["function"]), Unsupported),
    rpc("StopProvider", "Stop", Recorded(&["stop"]), Recorded(&["stop"])),
];

/// The RPCs of protocol 6.10 (Terraform 1.15.5).
const ALL_V6_RPCS: [&str; 36] = [
    "GetMetadata",
    "GetProviderSchema",
    "ValidateProviderConfig",
    "ValidateResourceConfig",
    "ValidateDataResourceConfig",
    "UpgradeResourceState",
    "GetResourceIdentitySchemas",
    "UpgradeResourceIdentity",
    "ConfigureProvider",
    "ReadResource",
    "PlanResourceChange",
    "ApplyResourceChange",
    "ImportResourceState",
    "MoveResourceState",
    "ReadDataSource",
    "GenerateResourceConfig",
    "ValidateEphemeralResourceConfig",
    "OpenEphemeralResource",
    "RenewEphemeralResource",
    "CloseEphemeralResource",
    "ListResource",
    "ValidateListResourceConfig",
    "GetFunctions",
    "CallFunction",
    "ValidateStateStoreConfig",
    "ConfigureStateStore",
    "ReadStateBytes",
    "WriteStateBytes",
    "LockState",
    "UnlockState",
    "GetStates",
    "DeleteState",
    "PlanAction",
    "InvokeAction",
    "ValidateActionConfig",
    "StopProvider",
];

/// The RPCs of protocol 5.10 (Terraform 1.15.5).
const ALL_V5_RPCS: [&str; 28] = [
    "GetMetadata",
    "GetSchema",
    "PrepareProviderConfig",
    "ValidateResourceTypeConfig",
    "ValidateDataSourceConfig",
    "UpgradeResourceState",
    "GetResourceIdentitySchemas",
    "UpgradeResourceIdentity",
    "Configure",
    "ReadResource",
    "PlanResourceChange",
    "ApplyResourceChange",
    "ImportResourceState",
    "MoveResourceState",
    "ReadDataSource",
    "GenerateResourceConfig",
    "ValidateEphemeralResourceConfig",
    "OpenEphemeralResource",
    "RenewEphemeralResource",
    "CloseEphemeralResource",
    "ListResource",
    "ValidateListResourceConfig",
    "GetFunctions",
    "CallFunction",
    "PlanAction",
    "InvokeAction",
    "ValidateActionConfig",
    "Stop",
];

const IN_THE_SCHEMA: &str = "the schema includes the result, and Terraform does not call it either";
const NO_STATE_STORES: &str = "Ashlar stores states itself, and rejects `state_store` blocks";

/// The RPCs that Ashlar does not use, with the reasons. Only protocol 6 has state stores.
const UNUSED_RPCS: [(&str, &str); 10] = [
    ("GetMetadata", IN_THE_SCHEMA),
    ("GetFunctions", IN_THE_SCHEMA),
    ("ValidateStateStoreConfig", NO_STATE_STORES),
    ("ConfigureStateStore", NO_STATE_STORES),
    ("ReadStateBytes", NO_STATE_STORES),
    ("WriteStateBytes", NO_STATE_STORES),
    ("LockState", NO_STATE_STORES),
    ("UnlockState", NO_STATE_STORES),
    ("GetStates", NO_STATE_STORES),
    ("DeleteState", NO_STATE_STORES),
];

/// The calls for which the mock returns no injected diagnostics.
pub(crate) const WITHOUT_DIAGNOSTICS: [&str; 4] = [
    "GetProviderSchema",
    "GetResourceIdentitySchemas",
    "CallFunction",
    "StopProvider",
];

/// Returns the protocol 6 name of an RPC.
pub(crate) fn canonical(protocol: u8, name: &str) -> &str {
    let found = CALLS.iter().find(|rpc| {
        if protocol == 5 {
            rpc.v5 == name
        } else {
            rpc.v6 == name
        }
    });
    found.map_or(name, |rpc| rpc.v6)
}

/// Asserts that the provider's operation log contains every name that the table lists for it.
pub(crate) fn check_operations(fixture: &Fixture, select: impl Fn(&Rpc) -> Coverage) {
    let recorded = World::open(fixture.work_dir()).log().unwrap();
    for rpc in CALLS {
        if let Recorded(names) = select(rpc) {
            for name in names {
                assert!(
                    recorded.iter().any(|entry| entry.op == *name),
                    "{}: {name} was not recorded",
                    rpc.v6
                );
            }
        }
    }
}

cases![
    every_call_is_in_the_table,
    every_call_works_in_both_protocols,
    state_store_schemas_are_ignored
];

fn declared(protocol: u8) -> BTreeSet<String> {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../../proto/tfplugin{protocol}.proto"));
    let text = std::fs::read_to_string(file).unwrap();
    let names = text
        .lines()
        .filter_map(|line| line.trim().strip_prefix("rpc ")?.split_once('('))
        .map(|(name, _)| name.to_owned());
    names.collect()
}

/// Every RPC of the protocol is either used, or listed as unused with a reason.
async fn every_call_is_in_the_table() {
    let select = |name: fn(&Rpc) -> &'static str| -> BTreeSet<String> {
        CALLS.iter().map(|rpc| name(rpc).to_owned()).collect()
    };
    for (protocol, used, all) in [
        (5, select(|rpc| rpc.v5), &ALL_V5_RPCS[..]),
        (6, select(|rpc| rpc.v6), &ALL_V6_RPCS[..]),
    ] {
        assert_eq!(declared(protocol), used);
        let all: BTreeSet<String> = all.iter().map(|name| (*name).to_owned()).collect();
        let unused: BTreeSet<String> = UNUSED_RPCS
            .iter()
            .filter(|(_, reason)| protocol == 6 || *reason != NO_STATE_STORES)
            .map(|(name, _)| (*name).to_owned())
            .collect();
        assert!(
            used.is_disjoint(&unused),
            "protocol {protocol}: an RPC is both used and unused"
        );
        assert_eq!(&used | &unused, all, "protocol {protocol}");
    }
}

async fn every_call_works_in_both_protocols() {
    for protocol in [5, 6] {
        let fixture = Fixture::mock(Script::healthy(protocol));
        let provider = fixture.started().await;
        for rpc in CALLS {
            let diags = drive(rpc.v6, &*provider).await;
            assert!(diags.is_empty(), "{}: {diags:?}", rpc.v6);
        }
        let used: BTreeSet<String> = fixture.calls().into_iter().collect();
        let all: BTreeSet<String> = CALLS.iter().map(|rpc| rpc.v6.to_owned()).collect();
        assert_eq!(used, all, "protocol {protocol}");
        provider.close().await;
    }
}

async fn state_store_schemas_are_ignored() {
    let fixture = Fixture::mock(Script::healthy(6));
    let provider = fixture.started().await;
    let schema = provider.schema().await.unwrap();
    assert!(schema.resources.contains_key("model_thing"));
    assert!(!schema.resources.contains_key("model_other"));
    assert!(
        fixture
            .calls()
            .iter()
            .all(|call| UNUSED_RPCS.iter().all(|(name, _)| name != call))
    );
    provider.close().await;
}
