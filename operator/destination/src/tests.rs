//! The classification of names, texts and provider blocks.

use ashlar_value::{Marks, Type, Value};

use crate::{Kind, Kind::*, of_arguments, of_text};

#[test]
fn names_are_classified_by_their_last_significant_word() {
    let cases = [
        (
            Credential,
            "token client_secret PGPASSWORD secret_id client_key client_certificate ca_key",
        ),
        (
            Credential,
            "X-Amz-Signature Authorization accessToken client-key-data SLACK_WEBHOOK_URL GOOGLE_CREDENTIALS",
        ),
        (
            Accessory,
            "AWS_ACCESS_KEY_ID private_key_id session_name role_session_name token_file client_key_path",
        ),
        (
            Accessory,
            "cluster_ca_certificate sslrootcert certificate-authority-data",
        ),
        (
            Location,
            "host PGHOST PGPORT PGDATABASE VAULT_ADDR region subscription_id allowed_account_ids",
        ),
        (
            Location,
            "token_url auth_url key_vault_uri cluster-name server_name config_context",
        ),
        (Role, "role_arn AWS_PROFILE impersonate_service_account"),
        (User, "username PGUSER user_name client_id"),
        (
            Other,
            "kms_key_id ssh_key_name sslmode max_retries support transport name external_id",
        ),
    ];
    for (kind, names) in cases {
        for name in names.split(' ') {
            assert_eq!(Kind::of_name(name), kind, "{name}");
        }
    }
}

fn texts(name: &str, text: &str, is_wanted: fn(Kind) -> bool) -> Vec<String> {
    let parts = of_text(name, text).into_iter();
    parts
        .filter(|part| is_wanted(part.kind))
        .map(|part| part.text)
        .collect()
}

#[test]
fn a_text_is_split_into_its_destination_and_its_credentials() {
    let cases: [(&str, &str, &[&str], &[&str]); 11] = [
        (
            "DSN",
            "postgres://app:p#w@d@a:1,b:2/orders?sslmode=require",
            &["postgres://a:1,b:2", "/orders"],
            &["p#w@d"],
        ),
        (
            "DSN",
            "app:pw@tcp(db:3306)/orders",
            &["mysql://tcp(db:3306)", "/orders"],
            &["pw"],
        ),
        (
            "DSN",
            "host=db port=5432 user=app password=pw",
            &["db", "5432"],
            &["pw"],
        ),
        (
            "DSN",
            "Server=db;Database=orders;User Id=app;Password=pw;",
            &["db", "orders"],
            &["pw"],
        ),
        (
            "SLACK_WEBHOOK_URL",
            "https://hooks.test/T1/secret",
            &["https://hooks.test"],
            &["/T1/secret"],
        ),
        (
            "base_url",
            "https://api.test/a@b?access_token=t",
            &["https://api.test", "/a@b"],
            &["t"],
        ),
        (
            "file",
            "[default]\nregion = eu-west-1\naws_secret_access_key = s/1=\n",
            &["eu-west-1"],
            &["s/1="],
        ),
        (
            "GOOGLE_CREDENTIALS",
            r#"{"project_id": "shop", "private_key": "k"}"#,
            &["shop"],
            &["k"],
        ),
        ("TOKEN", "aG9zdA==", &[], &["aG9zdA=="]),
        (
            "DSN",
            "postgres://app:a/b?c@db/shop",
            &["postgres://db", "/shop"],
            &["a/b?c"],
        ),
        (
            "DSN",
            "postgres://db:5432/shop?user=app@example.com",
            &["postgres://db:5432", "/shop"],
            &[],
        ),
    ];
    for (name, text, destination, credentials) in cases {
        assert_eq!(texts(name, text, Kind::is_destination), destination, "{text}");
        assert_eq!(
            texts(name, text, |kind| kind == Credential),
            credentials,
            "{text}"
        );
    }
}

fn kubeconfig(current: &str, user: &str) -> Vec<String> {
    let text = format!(
        "current-context: {user}\n\
         contexts:\n- name: {user}\n  context: {{cluster: {current}, user: {user}}}\n\
         clusters:\n- name: a\n  cluster: {{server: 'https://a'}}\n- name: b\n  cluster: {{server: 'https://b'}}\n\
         users:\n- name: {user}\n  user: {{token: token-of-{user}}}\n"
    );
    texts("kubeconfig", &text, Kind::is_destination)
}

#[test]
fn a_kubeconfig_selects_a_server_whatever_its_user() {
    assert_eq!(kubeconfig("b", "reader"), ["https://a", "https://b", "https://b"]);
    assert_eq!(kubeconfig("b", "writer"), kubeconfig("b", "reader"));
    assert_ne!(kubeconfig("a", "reader"), kubeconfig("b", "reader"));
}

#[test]
fn nested_arguments_are_classified_by_flags_labels_and_parents() {
    let text = Value::string;
    let words = |line: &str| Value::tuple(line.split(' ').map(Value::string).collect());
    let header = Value::object([("name", text("Authorization")), ("value", text("Bearer t"))]);
    let exec = Value::object([
        ("args", words("login --token t --cluster-name=shop")),
        (
            "env",
            Value::map(Type::String, [("AWS_SESSION_TOKEN", text("t"))]),
        ),
    ]);
    let block = Value::object([
        ("default_tags", Value::object([("Secret", text("no"))])),
        ("endpoints", Value::object([("token", text("localhost"))])),
        ("exec", exec.with_marks(Marks::EPHEMERAL)),
        ("headers", Value::set(header.ty(), vec![header])),
        ("host", Value::unknown(Type::String)),
        ("password", Value::null(Type::String)),
        ("skip_child_token", Value::bool(true)),
    ]);

    let arguments = of_arguments(&block);

    let described = arguments
        .iter()
        .map(|argument| format!("{}{} {:?}", argument.path, argument.member, argument.kind));
    let expected = [
        ".default_tags.Secret Tag",
        ".endpoints.token Location",
        ".exec.args[0] Other",
        ".exec.args[1] Other",
        ".exec.args[2] Credential",
        ".exec.args[3] Location",
        ".exec.env[\"AWS_SESSION_TOKEN\"] Credential",
        ".headers/name Other",
        ".headers/Authorization Credential",
        ".host Location",
        ".skip_child_token Other",
    ];
    assert_eq!(Vec::from_iter(described), expected);
    assert_eq!(arguments[4].marks, Marks::EPHEMERAL);
    assert!(arguments[9].parts.is_none());
}

#[test]
fn credentials_are_found_in_any_style_of_flag_and_name() {
    let words = |words: &[&str]| Value::tuple(words.iter().copied().map(Value::string).collect());
    let named = |name: &str| Value::object([(name, Value::string("x"))]);
    for value in [
        words(&["--oauth2-client-secret", "x"]),
        words(&["--client_secret", "x"]),
        words(&["--clientSecret", "x"]),
        words(&["-token", "x"]),
        words(&["-c", "login --region west --token 'x'"]),
        named("NGROK_AUTHTOKEN"),
        named("SSHPASS"),
        named("api_keys"),
        named("tokens"),
        Value::object([("token", named("value"))]),
    ] {
        let arguments = of_arguments(&Value::object([("exec", value.clone())]));
        let found = Vec::from_iter(arguments.iter().flat_map(|argument| argument.credentials()));
        assert_eq!(found, ["x"], "{value:?}");
    }
}

#[test]
fn the_parts_of_a_value_are_not_much_larger_than_the_value() {
    let (key, zeros) = ("k".repeat(100_000), vec![0_i64; 20_000]);
    assert_eq!(
        of_text("", &serde_json::json!({&key: zeros}).to_string()).len(),
        1
    );

    let list = Value::tuple(zeros.into_iter().map(Value::number).collect());
    let arguments = of_arguments(&Value::object([(&*key, list)]));
    assert!(
        arguments
            .iter()
            .all(|argument| argument.path.0.is_empty() && argument.member.len() < 300)
    );
    assert_eq!(arguments[0].text, Some(key));
}
