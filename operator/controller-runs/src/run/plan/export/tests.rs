//! Tests that an export has no secret, lists what it hides, and is otherwise Terraform's JSON.

use std::{collections::BTreeMap, sync::Arc};

use ashlar_addr::{ActionInstance, InstanceKey, ModuleInstance, Provider};
use ashlar_config::{ModuleRequest, ModuleResolver, ResolvedModule, load};
use ashlar_controller_model::reporting::message::REDACTED;
use ashlar_diag::Sources;
use ashlar_plan::{
    Action, Change, Check, CheckStatus, DeferredChange, DeferredReason, Invocation, Options, OutputChange,
    objchange::mark_sensitive,
};
use ashlar_state::{ObjectMetadata, OutputState, State, Status, encode_object};
use ashlar_value::{
    Marks, Path, Type, Value,
    json::{decode, decode_implied},
    schema::{Attribute, AttributeType, Block, NestedBlock, Nesting, ProviderSchema, Schema},
};
use rand::{RngExt, SeedableRng, rngs::StdRng};

use super::*;
use crate::run::plan::{
    explain::{drift::tests::plan_without_changes, known_drift::tests::update},
    review::stored_change,
};

fn block(names: &[&str]) -> Block {
    let attribute = |name: &str| Attribute {
        ty: AttributeType::Plain(match name {
            "tags" | "tags_all" => Type::map(Type::String),
            _ => Type::String,
        }),
        required: false,
        optional: name != "arn",
        computed: true,
        sensitive: name == "password",
        write_only: name == "password_wo",
        deprecated: None,
    };
    Block {
        attributes: names
            .iter()
            .map(|name| (Arc::from(*name), attribute(name)))
            .collect(),
        ..Block::default()
    }
}

fn schema() -> Schema {
    let mut root = block(&[
        "acl",
        "arn",
        "name",
        "password",
        "password_wo",
        "tags",
        "tags_all",
    ]);
    for (name, nesting) in [("rule", Nesting::List), ("user", Nesting::Set)] {
        let nested = NestedBlock {
            nesting,
            block: block(&["name", "password"]),
            min_items: 0,
            max_items: 0,
        };
        root.blocks.insert(name.into(), nested);
    }
    Schema {
        block: root,
        ..Schema::default()
    }
}

fn schemas() -> Schemas {
    let provider = ProviderSchema {
        provider: Schema {
            block: block(&["region", "url", "secret_key", "jwt", "password"]),
            ..Schema::default()
        },
        resources: [(Arc::from("kiln_pot"), schema())].into(),
        data_sources: [(Arc::from("kiln_pot"), schema())].into(),
        actions: [(Arc::from("kiln_fire"), schema().block)].into(),
        ..ProviderSchema::default()
    };
    [(Provider::implied("kiln"), Arc::new(provider))].into()
}

/// An attribute whose name starts with `!` is marked as sensitive.
fn object(text: &str) -> Value {
    let block = schema().block;
    let value = decode(text.replace('!', "").as_bytes(), &block.ty()).unwrap();
    let names = text.split('!').skip(1).filter_map(|rest| rest.split('"').next());
    let marks = Vec::from_iter(names.map(|name| (Path::root().attr(name), Marks::SENSITIVE)));
    mark_sensitive(&block, value.mark_paths(&marks))
}

struct Child;

impl ModuleResolver for Child {
    fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
        let text = r#"
            variable "open" { default = 1 }
            variable "used" { default = null }
            variable "hidden" {
              default   = null
              sensitive = true
            }
            resource "kiln_pot" "a" { password_wo = var.used }
        "#;
        Ok(ResolvedModule {
            files: vec![("m/main.tf".into(), text.into())],
            folder: "m".into(),
        })
    }
}

struct Fixture {
    plan: Plan,
    tree: Tree,
    redactor: Redactor,
}

impl Fixture {
    fn new(configuration: &str) -> Self {
        let files = vec![("main.tf".into(), configuration.into())];
        let (tree, errors) = load(
            files,
            Dialect::Terraform,
            &BTreeMap::new(),
            &mut Child,
            &mut Sources::new(),
        );
        assert!(!errors.has_errors(), "{errors}");
        let mut redactor = Redactor::default();
        redactor.add("CANARY-env");
        Self {
            plan: plan_without_changes(Options::default(), State::default()),
            tree,
            redactor,
        }
    }

    /// Adds a change, and its object to the prior state.
    fn add(&mut self, address: &str, action: Action, before: &str, after: &str) -> &mut Change {
        let change = Change {
            address: address.parse().unwrap(),
            action,
            before: object(before),
            after: object(after),
            ..update("null", "null")
        };
        if !change.before.is_null() {
            self.store(address, before, 0);
        }
        self.plan.changes.push(change);
        self.plan.changes.last_mut().unwrap()
    }

    fn store(&mut self, address: &str, value: &str, version: i64) {
        let metadata = ObjectMetadata {
            identity: None,
            private: Arc::default(),
            status: Status::Ready,
            dependencies: Vec::new(),
            create_before_destroy: false,
            skip_destroy: false,
        };
        let stored = encode_object(&object(value), &Schema { version, ..schema() }, metadata).unwrap();
        let provider = update("null", "null").provider;
        self.plan
            .prior_state
            .set(&address.parse().unwrap(), None, &provider, Some(Arc::new(stored)));
    }

    fn output(&mut self, name: &str, json: &str, sensitive: (bool, bool)) {
        let value = decode_implied(json.as_bytes()).unwrap();
        let change = OutputChange {
            action: Action::Update,
            before: value.clone(),
            after: value.clone(),
            sensitive,
        };
        self.plan.outputs.insert(name.into(), change);
        self.plan.prior_state.outputs.insert(
            name.into(),
            OutputState {
                value,
                sensitive: sensitive.0,
            },
        );
    }

    fn unmasked(&self) -> Json {
        whole_plan_json(&self.plan, &self.tree, &schemas()).unwrap()
    }

    fn export(&self) -> (Json, MaskedAttributes) {
        without_canary(of_plan(&self.plan, &self.tree, &schemas(), &self.redactor).unwrap())
    }
}

fn without_canary(export: Export) -> (Json, MaskedAttributes) {
    let all = format!("{} {:?}", export.json, export.masked);
    assert!(!all.contains("CANARY"), "{all}");
    (
        serde_json::from_str(&export.json).unwrap(),
        export.masked.unwrap_or_default(),
    )
}

#[test]
fn a_plan_without_secrets_is_unchanged() {
    let mut fixture = Fixture::new(
        r#"
        provider "kiln" { region = "west" }
        variable "acl" { default = "private" }
        resource "kiln_pot" "a" {
          acl = var.acl
          rule { name = "ssh" }
        }
        module "m" {
          source = "./m"
          open   = 2
        }
        output "o" { value = kiln_pot.a.tags["team"] }
        "#,
    );
    // Names are not masked, even if they are also secrets.
    for name in ["kiln", "password", "create"] {
        fixture.redactor.add(name);
    }
    let value = r#"{"acl": "private", "password": "", "tags": {"team": "a"}, "rule": [{"name": "ssh"}]}"#;
    fixture
        .add("kiln_pot.a", Action::DeleteThenCreate, "{}", value)
        .replace_paths = vec![Path::root().attr("acl")];
    fixture.add(r#"module.m.kiln_pot.a["x\"\\"]"#, Action::NoOp, value, value);
    fixture.store("data.kiln_pot.a", value, 0);
    fixture.output("o", r#"{"a": [1]}"#, (false, false));
    assert_eq!(
        fixture.export(),
        (fixture.unmasked(), MaskedAttributes::default())
    );
}

#[test]
fn the_configuration_and_the_variables_have_no_secret() {
    let mut fixture = Fixture::new(
        r#"
        provider "kiln" {
          region     = "west"
          url        = "https://user:CANARY-1@example.com"
          jwt        = "CANARY-2"
          password   = "CANARY-3"
          secret_key = local.key
        }
        locals { key = var.key }
        variable "key" { default = "CANARY-4" }
        variable "tokens" { default = { a = "CANARY-20" } }
        variable "passed" { default = "CANARY-5" }
        variable "from_secret" { description = "CANARY-env" }
        variable "declared" {
          default   = { CANARY-6 = 1 }
          sensitive = true
        }
        variable "temporary" {
          default   = "CANARY-7"
          ephemeral = true
        }
        resource "kiln_pot" "a" {
          for_each    = { a = "CANARY-8" }
          acl         = "private"
          name        = data.kiln_pot.a.tags["CANARY-env"]
          tags        = { CANARY-env = "a" }
          password    = each.value
          password_wo = "CANARY-9"
          user { password = "CANARY-10" }
          connection {
            host     = "a"
            password = "CANARY-11"
          }
          provisioner "local-exec" {
            command     = "login CANARY-12"
            environment = { A = "CANARY-13" }
          }
        }
        data "kiln_pot" "a" { password = "CANARY-14" }
        module "m" {
          source = "git::https://user:CANARY-15@example.com/m.git?ref=v1&sshkey=CANARY-16"
          hidden = "CANARY-17"
          used   = var.passed
        }
        output "o" {
          value     = "CANARY-18"
          sensitive = true
        }
        "#,
    );
    let secret = Value::string("CANARY-19").with_marks(Marks::SENSITIVE);
    fixture.plan.given.insert("from_secret".into(), secret);
    fixture.store("data.kiln_pot.a", r#"{"name": "CANARY-19"}"#, 0);
    fixture.add(r#"kiln_pot.a["a"]"#, Action::Create, "null", "{}");
    let (json, masked) = fixture.export();
    assert_eq!(masked.count, 0);
    for (pointer, expected) in [
        ("/provider_config/kiln/expressions/region/constant_value", "west"),
        (
            "/root_module/resources/0/expressions/acl/constant_value",
            "private",
        ),
        (
            "/root_module/resources/0/expressions/password_wo/constant_value",
            REDACTED,
        ),
        ("/root_module/resources/0/provisioners/0/type", "local-exec"),
    ] {
        assert_eq!(
            json["configuration"].pointer(pointer),
            Some(&json!(expected)),
            "{pointer}"
        );
    }
}

#[test]
fn a_source_loses_its_credentials_but_not_its_host() {
    for (source, expected) in [
        (
            "git::https://a:b@c@host/m?ref=v1&sshkey=k",
            Some("git::https://*@host/m?ref=v1&*"),
        ),
        ("git::token@host:m.git", Some("git::*@host:m.git")),
        ("git::ssh://git@host/m//sub?ref=v1", None),
        ("https://other/x@trusted/m", None),
        ("hashicorp/consul/aws", None),
        ("./a@b", None),
    ] {
        let masked = module_source::without_credentials(source).replace(REDACTED, "*");
        assert_eq!(masked, expected.unwrap_or(source));
    }
    let mut fixture = Fixture::new(r#"module "m" { source = "./CANARY-env" }"#);
    fixture.add("module.m.kiln_pot.old", Action::Delete, "{}", "null");
    assert_eq!(fixture.export().1.count, 0);
    fixture.add("module.m.kiln_pot.a", Action::Create, "null", "{}");
    assert_eq!(fixture.export().1.attributes, ["module.m.source"]);
}

#[test]
fn no_section_has_a_secret_or_a_copy() {
    let mut fixture = Fixture::new("");
    fixture.store("data.kiln_pot.a", r#"{"password": "CANARY\"read"}"#, 0);
    let copy = r#"{"name": "[\"CANARY\\\"read\"]", "tags": {"CANARY-env": "a"}, "acl": "CANARY-id"}"#;
    let address = r#"module.m["CANARY\"read"].kiln_pot.a["CANARY-env"]"#;
    fixture.add(address, Action::NoOp, copy, copy).previous_address =
        r#"kiln_pot.a["CANARY-env"]"#.parse().ok();
    let check = Check {
        problems: vec!["Got CANARY-env.".to_owned()],
        ..Check::of(CheckStatus::Fail)
    };
    fixture.plan.checks.insert(address.to_owned(), check);

    let after = r#"{"!tags": {"CANARY-key": "a"}, "tags_all": {"CANARY-key": "a", "team": "b"}}"#;
    let change = fixture.add(
        "kiln_pot.b",
        Action::DeleteThenCreate,
        r#"{"tags": {"CANARY-old": "a"}}"#,
        after,
    );
    change.replace_paths = vec![Path::root().attr("tags").index(Value::string("CANARY-key"))];
    change.importing = Some(Importing::Id(
        Value::string("CANARY-id").with_marks(Marks::SENSITIVE),
    ));
    change.after_identity = Some(Value::object([("id", Value::string("CANARY-identity"))]));
    let change = change.clone();
    let unknown = Value::map(Type::String, [("CANARY-unknown", Value::unknown(Type::String))]);
    fixture.plan.invocations.push(Invocation {
        action: ActionInstance {
            module: ModuleInstance::root(),
            kind: "kiln_fire".into(),
            name: "a".into(),
            key: InstanceKey::None,
        },
        trigger: None,
        provider: change.provider.clone(),
        config: Value::object([
            ("tags", unknown.with_marks(Marks::SENSITIVE)),
            ("password_wo", Value::string("CANARY-action")),
        ]),
    });
    fixture
        .plan
        .generated
        .insert(change.address.clone(), "CANARY-generated".into());
    fixture.plan.drift.push(change.clone());
    fixture.plan.deferred.push(DeferredChange {
        reason: DeferredReason::DeferredPrereq,
        change,
    });
    fixture.output("declared", r#"{"CANARY-output": 1}"#, (false, true));
    fixture.output("copy", r#"{"a": {"CANARY-env": 1}}"#, (false, false));

    let (json, masked) = fixture.export();
    assert_eq!(
        masked.attributes,
        [
            "action.kiln_fire.a.tags",
            "kiln_pot.b.tags",
            "kiln_pot.b.tags_all"
        ]
    );
    let changes = &json["resource_changes"];
    assert_eq!(changes[0]["change"]["replace_paths"], json!([["tags"]]));
    assert_eq!(changes[0]["change"]["after_sensitive"]["tags_all"], true);
    let planned = &json["planned_values"]["root_module"]["child_modules"][0]["resources"][0];
    assert_eq!(planned["address"], changes[1]["address"]);
    assert!(
        planned["address"]
            .as_str()
            .unwrap()
            .ends_with(&format!("[{}]", planned["index"]))
    );
}

#[test]
fn only_the_attributes_that_a_change_hides_are_listed() {
    // The action, the objects before and after, and the listed attributes.
    let cases = r#"
        create  | null | {"password": "CANARY", "rule": [{"name": "a", "password": "CANARY"}]} |
        create  | null | {"!password": "CANARY", "!acl": null, "!name": ""} |
        create  | null | {"!acl": "CANARY"} | acl
        create  | null | {"acl": "CANARY", "password": "CANARY"} | acl
        create  | null | {"acl": "abc", "password": "abc"} | acl
        create  | null | {"tags": {"a": "CANARY-env"}, "rule": [{"name": "CANARY-env"}]} | rule.name tags
        create  | null | {"!rule": [{"name": "a"}]} | rule
        create  | null | {"user": [{"name": "a", "password": "CANARY"}]} | user
        create  | null | {"!name": "a", "arn": "H4sICANARY"} | arn name
        read    | null | {"!acl": "a"} | acl
        delete  | {"!acl": "CANARY"} | null |
        no-op   | {"!acl": "a", "name": "CANARY-env"} | {"!acl": "a", "name": "CANARY-env"} |
        import  | {"!acl": "a"} | {"!acl": "a"} | acl
        replace | {"!acl": "a"} | {"!acl": "a"} | acl
        update  | {"!acl": "a"} | {"!acl": "a", "name": "b"} |
        update  | {"!acl": "a"} | {"!acl": "b"} | acl
        update  | {"!acl": "a"} | {"acl": "b"} | acl
        update  | {"!acl": "a"} | {"acl": null} |
        update  | {"acl": "a"} | {"!acl": "a", "name": "b"} | acl
        update  | {"acl": "CANARY-env"} | {"acl": "CANARY-env", "name": "b"} | acl
        update  | {"acl": "CANARY", "password": "CANARY"} | {"acl": "CANARY", "password": "CANARY", "name": "b"} | acl
        update  | {"acl": "CANARY-env"} | {"acl": "b"} | acl
        delete  | {"acl": "CANARY-env"} | null | acl
        forget  | {"acl": "CANARY-env"} | null | acl
        forget  | {"!acl": "CANARY-1", "password": "CANARY-2"} | null |
        delete  | {"password": "CANARY", "arn": "a:CANARY", "name": "H4sIpublic"} | null |
        delete  | {"rule": [{"password": "CANARY-1"}], "user": [{"name": "a", "password": "CANARY-2"}]} | null |
        delete  | {"!tags": {"a": "CANARY"}, "tags_all": {"a": "CANARY", "b": "c"}} | null |
        delete  | {"!name": "a", "arn": "H4sICANARY"} | null |
        delete  | {"!name": "CANARY", "arn": "CANARY"} | null |
        update  | {"!name": "CANARY-1", "arn": "CANARY-1"} | {"!name": "CANARY-2"} | name
        replace | {"password": "CANARY-1", "arn": "a:CANARY-1"} | {"password": "CANARY-2"} |
        update  | {"arn": "CANARY-env"} | {"arn": "CANARY-env", "name": "b"} |
        update  | {"!tags": {"a": "b"}, "tags_all": {"a": "b"}} | {"!tags": {"a": "b"}, "tags_all": {"a": "b"}, "name": "c"} |
        update  | {"password": "CANARY-1"} | {"password": "CANARY-2"} |
        update  | {"user": [{"name": "a", "password": "b"}]} | {"user": [{"name": "a", "password": "c"}]} |
        update  | {"!rule": [{"name": "a"}]} | {"!rule": [{"name": null}]} | rule
        update  | {"!rule": [{"name": "a"}, {"name": "b"}]} | {"!rule": [{"name": "a"}]} | rule
    "#;
    for case in cases.trim().lines() {
        let fields = Vec::from_iter(case.split('|').map(str::trim));
        let action = match fields[0] {
            "create" => Action::Create,
            "read" => Action::Read,
            "update" => Action::Update,
            "replace" => Action::DeleteThenCreate,
            "delete" => Action::Delete,
            "forget" => Action::Forget,
            _ => Action::NoOp,
        };
        let mut fixture = Fixture::new("");
        fixture.add("kiln_pot.a", action, fields[1], fields[2]).importing =
            (fields[0] == "import").then(|| Importing::Id(Value::string("CANARY")));
        let listed = fixture.export().1.attributes.join(" ");
        assert_eq!(listed.replace("kiln_pot.a.", ""), fields[3], "{case}");
    }
}

#[test]
fn an_object_of_an_earlier_schema_version_is_omitted() {
    let mut fixture = Fixture::new("");
    fixture.store("kiln_pot.a", r#"{"name": "CANARY"}"#, 7);
    fixture.store("kiln_pot.b", "{}", 0);
    let state = &fixture.export().0["prior_state"]["values"];
    assert_eq!(state["root_module"]["resources"][0]["address"], "kiln_pot.b");
}

#[test]
fn a_state_edit_has_no_values_and_lists_every_object() {
    let states = ["CANARY-1", "CANARY-2"].map(|acl| {
        let mut fixture = Fixture::new("");
        fixture.store(
            "kiln_pot.a",
            &json!({"acl": acl, "tags": {"CANARY": "a"}}).to_string(),
            0,
        );
        fixture.plan.prior_state
    });
    let address = "kiln_pot.a".parse().unwrap();
    for (action, after) in [
        ("forget", None),
        ("no-op", Some(&states[0])),
        ("no-op", Some(&states[1])),
    ] {
        let sides = [Some(&states[0]), after].map(|state| state.zip(Some(&address)));
        let change = stored_change::entry(&address, None, action, sides);
        let (json, masked) = without_canary(of_state_edit(vec![change]).unwrap());
        assert_eq!(json["resource_changes"][0]["change"]["before"]["acl"], REDACTED);
        assert_eq!(masked.attributes, ["kiln_pot.a"], "{action}");
    }
    assert!(of_state_edit(Vec::new()).unwrap().masked.is_none());
}

const RANDOM_ATTRIBUTES: [&str; 5] = ["acl", "name", "tags", "rule", "user"];

/// An object with public values, new secrets, and unmarked copies of `secrets`.
fn random_object(random: &mut StdRng, secrets: &mut Vec<String>) -> String {
    let mut object = json!({});
    for name in RANDOM_ATTRIBUTES.into_iter().chain(["password"]) {
        let is_marked = random.random_bool(0.2);
        let mut text = format!("public-{}", random.random_range(0..3));
        if is_marked || name == "password" {
            text = format!("CANARY\"{}.", secrets.len());
            secrets.push(text.clone());
        } else if random.random_bool(0.2) {
            let secret = &secrets[random.random_range(0..secrets.len())];
            text = if random.random_bool(0.5) {
                format!("<{secret}>")
            } else {
                json!([secret]).to_string()
            };
        }
        object[format!("{}{name}", if is_marked { "!" } else { "" })] = match name {
            "tags" => Json::from_iter([(text.clone(), text)]),
            "rule" => json!([{"name": text}]),
            "user" if is_marked => json!([{"name": text}]),
            "user" => json!([]),
            _ => text.into(),
        };
    }
    object.to_string()
}

#[test]
fn random_plans_leak_nothing_and_list_every_hidden_change() {
    let first: u64 = std::env::var("ASHLAR_TEST_SEED").map_or(0, |seed| seed.parse().unwrap());
    for seed in (first..).take(100) {
        let random = &mut StdRng::seed_from_u64(seed);
        let (mut fixture, mut secrets) = (Fixture::new(""), vec!["CANARY-env".to_owned()]);
        fixture.store("data.kiln_pot.a", &random_object(random, &mut secrets), 0);
        for address in ["kiln_pot.a", "module.m[0].kiln_pot.b"] {
            let one = random_object(random, &mut secrets);
            match random.random_range(0..4) {
                0 => fixture.add(address, Action::Create, "null", &one),
                1 => fixture.add(address, Action::Delete, &one, "null"),
                2 => fixture.add(address, Action::NoOp, &one, &one),
                _ => fixture.add(
                    address,
                    Action::Update,
                    &one,
                    &random_object(random, &mut secrets),
                ),
            };
        }
        let ((json, masked), unmasked) = (fixture.export(), fixture.unmasked());
        for (index, name) in (0..2_usize).flat_map(|index| RANDOM_ATTRIBUTES.map(|name| (index, name))) {
            let resource = &unmasked["resource_changes"][index];
            let [before, after] = ["before", "after"].map(|side| &resource["change"][side][name]);
            let is_hidden = json["resource_changes"][index]["change"]["after"][name] != *after;
            let attribute = format!("{}.{name}", resource["address"].as_str().unwrap());
            let is_listed = masked
                .attributes
                .iter()
                .any(|listed| listed.starts_with(&attribute));
            let context = format!("seed {seed}: {attribute}: {before} -> {after}");
            assert!(is_listed || !is_hidden || before == after, "{context}");
            let was_hidden = json["resource_changes"][index]["change"]["before"][name] != *before;
            let was_marked = resource["change"]["before_sensitive"][name] == true;
            assert!(
                !is_listed || is_hidden || (was_hidden && !was_marked),
                "{context}"
            );
            assert!(!is_hidden || context.contains("CANARY"), "{context}");
        }
    }
}

#[test]
fn all_masked_attributes_are_counted_and_the_first_are_listed() {
    let mut fixture = Fixture::new("");
    for index in 0..25 {
        let address = format!("kiln_pot.a[{index}]");
        fixture.add(&address, Action::Create, "null", r#"{"!acl": "a"}"#);
    }
    let masked = fixture.export().1;
    assert_eq!((masked.count, masked.attributes.len()), (25, MAX_LISTED));
}
