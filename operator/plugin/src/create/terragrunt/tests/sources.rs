//! The forms of `terraform.source`.

use expect_test::expect;
use serde_json::json;

use super::Repository;

#[test]
fn sources_are_converted_without_their_secrets() {
    let repository = Repository::new(&[("live/app/main.tf", "")]);
    let addresses = [
        "",
        "../../modules/app",
        "ROOT//modules/app/",
        "git::../..//modules/app?ref=0123456789012345678901234567890123456789",
        "git::https://git.test/modules.git//app?ref=v1.2.0&sshkey=SECRET",
        "git::https://me:SECRET@other.test/modules?ref=feature/x",
        "git@git.test:team/modules.git//app?ref=main",
        "github.com/team/modules/app?ref=vSECRET",
        "github.com/team/modules?ref=abc1234",
        "tfr:///team/vpc/aws//modules/nat?version=3.3.0",
        "oci://registry.test/modules//app?tag=1",
        "tfr://registry.test/team/vpc/aws",
        "git::https://SECRET/modules",
        "https://files.test/app.zip?signature=SECRET",
        "SECRET",
    ];
    let sources = addresses.map(|address| {
        let config = format!(
            "terraform {{ source = \"{}\" }}",
            address.replace("SECRET", "${get_env(\"A\")}")
        );
        let rendered = json!({"terraform": {"source": address.replace("SECRET", "CANARY")}});
        let source = repository.convert(&config, rendered).0["source"].take();
        let location = source.get("git").unwrap_or(&source["oci"]);
        let fields = [
            &location["url"],
            &source["path"],
            &location["ref"],
            &location["secretRef"]["name"],
        ];
        fields
            .map(ToString::to_string)
            .join(" ")
            .replace('"', "")
            .replace(" null", "")
            + "\n"
    });
    expect![[r"
        https://git.test/infra.git live/app git
        https://git.test/infra.git modules/app git
        https://git.test/infra.git modules/app git
        https://git.test/infra.git modules/app {commit:0123456789012345678901234567890123456789} git
        https://git.test/modules.git app {tag:v1.2.0} git
        https://other.test/modules {branch:feature/x}
        ssh://git@git.test/team/modules.git app {branch:main}
        https://github.com/team/modules app {tag:v<missing>}
        https://github.com/team/modules {tag:<missing>}
        https://github.com/team/terraform-aws-vpc modules/nat {semver:=3.3.0}
        oci://registry.test/modules app {tag:1}
        https://missing.invalid/
        https://missing.invalid/
        https://missing.invalid/
        https://missing.invalid/
    "]]
    .assert_eq(&sources.concat());
}

#[test]
fn a_module_that_was_not_read_gets_its_inputs_from_the_environment() {
    let config = r#"
      terraform { source = "github.com/team/app" }
      inputs = { (get_env("A")) = 1, list = ["$${a}"], token = get_env("A"), path = get_repo_root() }"#;
    let rendered = json!({
        "terraform": {"source": "github.com/team/app"}, "inputs": {"CANARY": 1, "list": ["${a}"], "token": "CANARY", "path": "ROOT"},
    });
    let (spec, notes) = Repository::new(&[]).convert(config, rendered);
    assert_eq!(spec["env"]["TF_VAR_list"], json!({"value": "[\"$${a}\"]"}));
    assert_eq!(
        spec["env"]["TF_VAR_token"]["valueFrom"]["secretKeyRef"]["key"],
        "token"
    );
    assert!(notes.contains("a path on this machine: path."), "{notes}");
}

#[test]
fn a_module_that_was_not_read_waits_only_for_shell_variables_that_override_an_input() {
    let convert = |name: &str| {
        let (source, inputs) = ("github.com/team/app", json!({name: 1}));
        let config = format!("terraform {{ source = {source:?} }}\ninputs = {inputs}");
        Repository::new(&[]).convert(
            &config,
            json!({"terraform": {"source": source}, "inputs": inputs}),
        )
    };
    let (spec, notes) = convert("other");
    assert_eq!(spec["env"], json!({"TF_VAR_other": {"value": "1"}}));
    assert!(notes.contains("TF_VAR_ambient. If the module"), "{notes}");

    let (spec, _) = convert("ambient");
    assert_eq!(
        spec["env"]["TF_VAR_ambient"]["valueFrom"]["secretKeyRef"]["key"],
        "ambient"
    );
}
