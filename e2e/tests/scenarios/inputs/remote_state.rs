//! `terraform_remote_state` with the `s3` and `http` backends, in the CLI and in the operator.

use std::{fs, process::Command};

use anyhow::Result;
use ashlar_e2e::{Bench, Namespace, Operator, message, output};
use serde_json::{Value, json};

use crate::backend_server::BackendServer;

const ROLE: &str = "arn:aws:iam::111122223333:role";
const KEY: &str = "AWS_ACCESS_KEY_ID=ENV AWS_SECRET_ACCESS_KEY=CANARY-key";
const WEB: &str = "AWS_ROLE_ARN=@ROLE@/R AWS_WEB_IDENTITY_TOKEN_FILE=token";
const FILES: &str = "AWS_SHARED_CREDENTIALS_FILE=credentials AWS_CONFIG_FILE=config";
const CREDENTIALS: &str = "[default]\naws_access_key_id = FILE\naws_secret_access_key = CANARY-file\n\
    [base]\naws_access_key_id = BASE # comment\naws_secret_access_key = CANARY-file\n";
const CONFIG: &str = "[profile first]\nrole_arn = @ROLE@/A\nsource_profile = base\n\
    [profile second]\nrole_arn = @ROLE@/B\nsource_profile = first\n\
    [profile web]\nrole_arn = @ROLE@/W\nweb_identity_token_file = token\n\
    [profile cycle]\nrole_arn = @ROLE@/A\nsource_profile = cycle2\n\
    [profile cycle2]\nrole_arn = @ROLE@/A\nsource_profile = cycle\n\
    [profile program]\ncredential_process = false\n";
const BLUE: &str = "\nworkspace = \"blue\"";
const NOT_FOUND: &str = "Unable to find remote state";

/// The arguments of the data source. In `config`, a repeated key overrides the earlier one.
fn s3(config: &str) -> String {
    format!(
        "backend = \"s3\"\nconfig = {{ bucket = \"bucket\", key = \"app\", region = \"us-east-1\", use_path_style = true, \
         skip_credentials_validation = true, skip_requesting_account_id = true, max_retries = 1, \
         endpoints = {{ s3 = \"@URL@\", sts = \"@URL@\", iam = \"@URL@\" }}, {config} }}"
    )
}

fn http(path: &str, config: &str) -> String {
    format!("backend = \"http\"\nconfig = {{ address = \"@URL@/http/{path}\", retry_max = 0, {config} }}")
}

fn expand(text: &str, server: &BackendServer) -> String {
    text.replace("@URL@", &server.url).replace("@ROLE@", ROLE)
}

fn module(arguments: &str, server: &BackendServer) -> String {
    format!(
        "data \"terraform_remote_state\" \"other\" {{\n{}\n}}\n\
         output \"from\" {{ value = \"<${{data.terraform_remote_state.other.outputs.from}}>\" }}\n",
        expand(arguments, server)
    )
}

/// Plans with only these variables, and checks the output `from` or a part of the error.
fn check(
    mut command: Command,
    server: &BackendServer,
    (arguments, variables, expected): &(String, &str, Result<&str, &str>),
) -> Result<String> {
    let directory = tempfile::tempdir()?;
    for (name, text) in [
        ("main.tf", module(arguments, server)),
        ("token", "CANARY-token".to_owned()),
        ("credentials", CREDENTIALS.to_owned()),
        ("config", expand(CONFIG, server)),
    ] {
        fs::write(directory.path().join(name), text)?;
    }
    let variables = expand(
        &format!("CHECKPOINT_DISABLE=1 AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=@URL@ {variables}"),
        server,
    );
    let result = command
        .args(["plan", "-no-color"])
        .current_dir(&directory)
        .env_clear()
        .env("HOME", directory.path())
        .envs(variables.split(' ').filter_map(|pair| pair.split_once('=')))
        .output()?;
    let text = String::from_utf8([result.stdout, result.stderr].concat())?;
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    let wanted = expected.map_or_else(str::to_owned, |from| format!("\"<{from}>\""));
    assert!(
        result.status.success() == expected.is_ok() && text.contains(&wanted),
        "{:?} with {variables}\n{arguments}\nexpected {expected:?}: {text}",
        command.get_program()
    );
    Ok(text)
}

#[test]
fn the_cli_reads_what_terraform_reads() -> Result<()> {
    let (bench, server) = (Bench::open()?, BackendServer::start()?);
    let (key_and_web, key_and_files) = (format!("{KEY} {WEB}"), format!("{KEY} {FILES} AWS_PROFILE=first"));
    let web_and_files = format!("{WEB} {FILES}");
    let web =
        "assume_role_with_web_identity = { role_arn = \"@ROLE@/C\", web_identity_token_file = \"token\" }";
    let account = "TF_HTTP_ADDRESS=@URL@/http/state TF_HTTP_USERNAME=a TF_HTTP_PASSWORD=b";
    for case in [
        (s3("encrypt = \"true\", acl = \"private\""), KEY, Ok("app as ENV")),
        (s3("key = \"a b+c\""), KEY, Ok("a b+c as ENV")),
        (s3("") + BLUE, KEY, Ok("env:/blue/app as ENV")),
        (
            s3("workspace_key_prefix = \"teams\"") + BLUE,
            KEY,
            Ok("teams/blue/app as ENV"),
        ),
        (
            s3("workspace_key_prefix = \"\"") + BLUE,
            KEY,
            Ok("blue/app as ENV"),
        ),
        (
            s3("workspace_key_prefix = \"teams//.\", key = \"./app\"") + BLUE,
            KEY,
            Ok("teams/blue/app as ENV"),
        ),
        (s3("key = \"./app\""), KEY, Ok("./app as ENV")),
        (s3("key = \"a//app\""), KEY, Err("Invalid Value")),
        (s3("endpoints = null"), KEY, Ok("app as ENV")),
        (
            s3("key = \"absent\"") + "\ndefaults = { from = 1 }",
            KEY,
            Err(NOT_FOUND),
        ),
        (s3("key = \"/app\""), KEY, Err("Invalid Value")),
        (s3("bucket = \"absent\""), KEY, Err("NoSuchBucket")),
        (s3("region = null"), KEY, Err("AWS_REGION")),
        (s3("typo = 1"), KEY, Err("Invalid backend configuration")),
        (
            s3("access_key = \"ARG\", secret_key = \"a\""),
            KEY,
            Ok("app as ARG"),
        ),
        (s3(""), &key_and_web, Ok("app as ENV")),
        (s3(""), &web_and_files, Ok("app as RWEB")),
        (s3(""), FILES, Ok("app as FILE")),
        (s3(""), &key_and_files, Ok("app as ENV")),
        (s3("profile = \"second\""), &key_and_files, Ok("app as BABASE")),
        (s3("profile = \"web\""), FILES, Ok("app as WWEB")),
        (s3("profile = \"absent\""), FILES, Err("absent")),
        (s3(web), KEY, Ok("app as CWEB")),
        (
            s3("assume_role = { role_arn = \"@ROLE@/A\" }"),
            WEB,
            Ok("app as ARWEB"),
        ),
        (
            s3("assume_role = { role_arn = \"@ROLE@/DENIED\" }"),
            KEY,
            Err("AccessDenied"),
        ),
        (
            s3("skip_requesting_account_id = false, allowed_account_ids = [\"111122223333\"]"),
            KEY,
            Ok("app as ENV"),
        ),
        (
            s3("skip_requesting_account_id = false, allowed_account_ids = [\"1\"]"),
            KEY,
            Err("111122223333"),
        ),
        (
            http("state", "username = \"u\", password = \"p\""),
            account,
            Ok("Basic dTpw"),
        ),
        (http("state", "password = \"p\""), "", Ok("")),
        ("backend = \"http\"".to_owned(), account, Ok("Basic YTpi")),
        (http("redirect?/http/state", ""), account, Ok("Basic YTpi")),
        (http("404", ""), "", Err(NOT_FOUND)),
        (http("204", ""), "", Err(NOT_FOUND)),
        (http("200", ""), "", Err(NOT_FOUND)),
        (http("401", ""), "", Err("Error loading state")),
        (http("state", "") + BLUE, "", Err("Error loading state")),
    ] {
        check(bench.terraform()?, &server, &case)?;
        let text = check(bench.cli(), &server, &case)?;
        assert!(!text.contains("CANARY"), "{text}");
    }
    Ok(())
}

#[test]
fn role_and_encryption_settings_are_sent_as_by_terraform() -> Result<()> {
    let (bench, server) = (Bench::open()?, BackendServer::start()?);
    let config = format!(
        "encrypt = true, sse_customer_key = \"{}=\", assume_role = {{ role_arn = \"@ROLE@/A\", duration = \"1h30m\", \
         external_id = \"ee\", session_name = \"nn\", source_identity = \"ii\", tags = {{ a = \"b\" }}, \
         transitive_tag_keys = [\"a\"], policy_arns = [\"arn:aws:iam::111122223333:policy/p\"] }}",
        "A".repeat(43)
    );
    for command in [bench.terraform()?, bench.cli()] {
        check(command, &server, &(s3(&config), KEY, Ok("app as AENV")))?;
        let requests = server.take_requests();
        for part in [
            "DurationSeconds=5400",
            "ExternalId=ee",
            "RoleSessionName=nn",
            "SourceIdentity=ii",
            "Tags.member.1.Key=a",
            "Tags.member.1.Value=b",
            "TransitiveTagKeys.member.1=a",
            "PolicyArns.member.1.arn=arn%3Aaws",
            "\"x-amz-security-token\": \"CANARY-session\"",
            "customer-key-md5\": \"cLyPS3KoaSFGi/joRB3OUQ==\"",
        ] {
            assert!(requests.contains(part), "{part}: {requests}");
        }
    }
    Ok(())
}

#[test]
fn errors_and_redirects_reveal_no_credentials() -> Result<()> {
    let (bench, server, other) = (Bench::open()?, BackendServer::start()?, BackendServer::start()?);
    let redirect = format!("redirect?{}/http/state", other.url);
    let header = "headers = { Authorization = \"Bearer a\" }";
    let in_url = format!(
        "TF_HTTP_ADDRESS={}/http/401?CANARY",
        server.url.replace("//", "//u:CANARY@")
    );
    for case in [
        (http(&redirect, "username = \"u\", password = \"p\""), "", Ok("")),
        (http("state", header), "", Ok("Bearer a")),
        (http(&redirect, header), "", Err("do not follow redirects")),
        (
            http("state", "headers = { Host = \"a\" }"),
            "",
            Err("is reserved"),
        ),
        (
            "backend = \"http\"".to_owned(),
            &in_url,
            Err("/http/401 returned 401"),
        ),
        (
            "backend = \"http\"".to_owned(),
            "TF_HTTP_ADDRESS=CANARY",
            Err("not a valid HTTP"),
        ),
        (http("other", ""), "", Err("format version 4")),
        (
            http("state", "skip_cert_verification = true"),
            "",
            Err("is not supported"),
        ),
        (
            http("state", "client_ca_certificate_pem = \"a\""),
            "",
            Err("valid PEM"),
        ),
        (s3("key = \"denied\""), KEY, Err("(AccessDenied)")),
        (s3("key = \"..\""), KEY, Err("segment")),
        (
            s3("region = \"a/b\""),
            KEY,
            Err("region of the s3 backend is invalid"),
        ),
        (
            s3("assume_role = { role_arn = \"a\", typo = 1 }"),
            KEY,
            Err("assume_role.typo"),
        ),
        (s3("") + "\nworkspace = \"red\"", KEY, Err(NOT_FOUND)),
        (s3("profile = \"cycle\""), FILES, Err("source_profile cycle")),
        (s3("profile = \"program\""), FILES, Err("credential_process")),
        (s3(""), "", Err("No AWS credentials")),
    ] {
        let text = check(bench.cli(), &server, &case)?;
        assert!(!text.contains("CANARY"), "{text}");
    }
    let requests = other.take_requests();
    assert!(
        requests.lines().count() == 1 && !requests.contains("authorization"),
        "{requests}"
    );
    Ok(())
}

fn spec(arguments: &str, server: &BackendServer) -> Value {
    json!({"source": {"inline": {"files": {"main.tf": module(arguments, server)}}}, "approval": {"policy": "Auto"}})
}

fn assert_failure(namespace: &Namespace, name: &str, expected: &str) -> Result<()> {
    let workspace = namespace.wait_for(name, "Planned", "False")?;
    assert!(
        message(&workspace, "Planned").contains(expected),
        "{}",
        workspace["status"]
    );
    assert!(
        !workspace["status"].to_string().contains("CANARY"),
        "{}",
        workspace["status"]
    );
    Ok(())
}

#[test]
fn a_workspace_reads_backends_with_only_its_own_credentials() -> Result<()> {
    let values = [
        "identity.serviceAccounts=optional",
        "extraEnv[0].name=AWS_ACCESS_KEY_ID,extraEnv[0].value=OPERATOR",
        "extraEnv[1].name=AWS_SECRET_ACCESS_KEY,extraEnv[1].value=CANARY-operator",
    ]
    .map(str::to_owned);
    let namespace = Namespace::with_values(&Bench::open()?, "backends", &values)?;
    let server = BackendServer::start()?;
    namespace.kubectl(&["create", "serviceaccount", "infra"])?;
    namespace.kubectl(&[
        "annotate",
        "serviceaccount",
        "infra",
        "ashlar.dev/allow-workspaces=true",
    ])?;
    namespace.kubectl(&[
        "create",
        "secret",
        "generic",
        "aws",
        &format!("--from-literal=file={CREDENTIALS}"),
    ])?;
    let file = json!({
        "name": "file", "env": "AWS_SHARED_CREDENTIALS_FILE", "valueFrom": {"secretKeyRef": {"name": "aws", "key": "file"}},
    });
    let account =
        json!([{"name": "TF_HTTP_USERNAME", "value": "a"}, {"name": "TF_HTTP_PASSWORD", "value": "b"}]);
    for (name, spec) in [
        (
            "aws",
            json!({"provider": "hashicorp/aws", "credentialFiles": [file]}),
        ),
        (
            "builtin",
            json!({"provider": "terraform.io/builtin/terraform", "env": account}),
        ),
    ] {
        let object = json!({
            "apiVersion": "ashlar.dev/v1alpha1", "kind": "ProviderConfig", "metadata": {"name": name}, "spec": spec,
        });
        namespace.apply(&object.to_string())?;
    }
    let operator = Operator::start(&namespace, &[])?;

    let mut web = spec(&s3(""), &server);
    web["serviceAccountName"] = json!("infra");
    web["env"] = json!([{"name": "AWS_ROLE_ARN", "value": format!("{ROLE}/R")}]);
    web["credentialFiles"] = json!([{
        "name": "token", "env": "AWS_WEB_IDENTITY_TOKEN_FILE", "serviceAccountToken": {"audience": "sts.amazonaws.com"},
    }]);
    let shared = |arguments: &str| {
        let mut spec = spec(arguments, &server);
        spec["providers"] = json!({"configRefs": [{"name": "aws"}, {"name": "builtin"}]});
        spec
    };
    let readers = [
        ("web", web, "<app as RWEB>"),
        ("shared", shared(&s3("")), "<app as FILE>"),
        ("http", shared(&http("state", "")), "<Basic YTpi>"),
    ];
    let foreign = tempfile::NamedTempFile::new()?;
    fs::write(&foreign, "CANARY-foreign")?;
    let foreign_token = format!(
        "assume_role_with_web_identity = {{ role_arn = \"@ROLE@/R\", web_identity_token_file = {:?} }}",
        foreign.path()
    );
    let mut reveals = spec(&http("state", ""), &server);
    reveals["source"]["inline"]["files"]["secret.tf"] =
        json!("output \"secret\" { value = data.terraform_remote_state.other.outputs.secret }");
    let failures = [
        ("anonymous", spec(&s3(""), &server), "No AWS credentials"),
        (
            "foreign",
            spec(&s3(&foreign_token), &server),
            "can read only the files",
        ),
        (
            "large",
            spec(&http("large", ""), &server),
            "exceeds the limit of 8 MiB",
        ),
        ("reveals", reveals, "sensitive"),
    ];
    for (name, spec, _) in readers.iter().chain(&failures) {
        namespace.apply_workspace(name, spec)?;
    }
    for (name, _, expected) in readers {
        assert_eq!(
            output(&namespace.wait_for(name, "Ready", "True")?, "from")?,
            expected
        );
    }
    for (name, _, expected) in failures {
        assert_failure(&namespace, name, expected)?;
    }
    let requests = server.take_requests();
    assert!(requests.contains("WebIdentityToken=eyJ"), "{requests}");
    assert!(
        !requests.contains("OPERATOR") && !requests.contains("CANARY-foreign"),
        "{requests}"
    );
    assert!(!fs::read_to_string(operator.log())?.contains("CANARY"));
    Ok(())
}

#[test]
fn the_address_policy_applies_to_backends() -> Result<()> {
    let values = ["sources.permittedNetworks={192.0.2.0/24}".to_owned()];
    let namespace = Namespace::with_values(&Bench::open()?, "blocked-backends", &values)?;
    let (_operator, server) = (Operator::start(&namespace, &[])?, BackendServer::start()?);
    let web = "assume_role_with_web_identity = { role_arn = \"@ROLE@/R\", web_identity_token = \"abcd\" }";
    let cases = [
        ("http", http("state", "")),
        ("s3", s3("access_key = \"a\", secret_key = \"b\"")),
        ("sts", s3(web)),
    ];
    for (name, arguments) in &cases {
        namespace.apply_workspace(name, &spec(arguments, &server))?;
    }
    for (name, _) in cases {
        assert_failure(&namespace, name, "is a loopback address")?;
    }
    assert_eq!(server.take_requests(), "");
    Ok(())
}
