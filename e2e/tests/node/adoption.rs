//! A repository with its state in S3 moves to a Workspace, survives the loss of the cluster, and stays usable with Terraform.

use std::fs;

use anyhow::{Result, ensure};
use serde_json::{Value, json};

use crate::aws::start_moto;
use crate::checkout::Checkout;
use crate::environment::{get, kubectl};
use crate::installation::Installation;
use crate::workspace::Workspace;

const APP: Workspace = Workspace::named("app");
const STATE_SECRET: &str = "secret tfstate-default-app";
const TERRAFORM: &str = "terraform -chdir=stacks/app";
const VAR_FILE: &str = "--var-file=../../envs/prod.tfvars";
const BACKEND_CONFIG: &str = "--backend-config=../../envs/prod.s3.tfbackend";
const CREATE_SECRET: &str = "kubectl create secret generic aws --from-literal=AWS_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID \
                             --from-literal=AWS_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY";
const CREATE_BACKEND: &str = r#"
client("s3").create_bucket(Bucket="states")
client("s3").put_bucket_versioning(Bucket="states", VersioningConfiguration={"Status": "Enabled"})
client("dynamodb").create_table(
    TableName="locks",
    KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
    AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}],
    BillingMode="PAY_PER_REQUEST",
)"#;
/// Every write of a state or a lock file adds a version.
const COUNT_WRITES: &str = r#"print(len(client("s3").list_object_versions(Bucket="states")["Versions"]))"#;

#[test]
fn a_repository_is_adopted_recovered_and_protected_from_terraform() -> Result<()> {
    let installation = Installation::new(&[])?;
    let moto = start_moto()?;
    let user = Checkout::new("repository", &moto)?;
    call_aws(&user, CREATE_BACKEND)?;
    user.run(&format!("{TERRAFORM} init {BACKEND_CONFIG}"))?;
    user.run(&format!("{TERRAFORM} apply -auto-approve {VAR_FILE}"))?;
    // Adds the lock file.
    user.push()?;
    let first = user.run(&format!("{TERRAFORM} output -raw image"))?;
    let second = first.replace(":v1", ":v2");
    assert_ne!(first, second);

    plan_without_migrating(&user)?;
    user.run("kubectl ashlar cutover app --replica --yes")?;
    ensure_up_to_date(&user, &first)?;

    let manifest = json!({"apiVersion": "ashlar.dev/v1alpha1", "kind": "Workspace", "metadata": {"name": "app"}, "spec": APP.get()?["spec"]});
    fs::write(user.path("workspace.json"), manifest.to_string())?;
    approve(&user, &commit_release(&user, "v2")?)?;
    ensure_up_to_date(&user, &second)?;
    user.run("cd stacks/reader && terraform init && terraform apply -auto-approve")?;
    assert_eq!(
        user.run("terraform -chdir=stacks/reader output -raw image")?,
        second
    );

    installation.replace_cluster()?;
    recover(&user)?;
    ensure_up_to_date(&user, &second)?;

    ensure_terraform_apply_is_detected(&user)
}

fn plan_without_migrating(user: &Checkout<'_>) -> Result<()> {
    let writes = call_aws(user, COUNT_WRITES)?;
    user.run(CREATE_SECRET)?;
    user.run(&format!(
        "kubectl ashlar create stacks/app --name app {VAR_FILE} {BACKEND_CONFIG} --env-from aws \
         --env AWS_ENDPOINT_URL=$AWS_ENDPOINT_URL --env AWS_EC2_METADATA_DISABLED=true | kubectl apply -f -"
    ))?;
    let plan = user.run("kubectl ashlar plan app")?;
    ensure!(plan.contains("No changes"), "{plan}");
    assert_eq!(APP.get()?["status"]["backend"]["resourceCount"], 2);
    assert_eq!(kubectl(&format!("get {STATE_SECRET} --ignore-not-found"))?, "");
    assert_eq!(
        call_aws(user, COUNT_WRITES)?,
        writes,
        "the trial wrote to the bucket"
    );
    Ok(())
}

fn recover(user: &Checkout<'_>) -> Result<()> {
    assert_eq!(kubectl("get workspaces,secrets --output=name")?, "");
    user.run(CREATE_SECRET)?;
    user.run("git show origin/main:workspace.json | kubectl apply -f -")?;
    let message = APP.wait_for_reason("Ready", "StateElsewhere")?;
    ensure!(message.contains("kubectl ashlar recover"), "{message}");
    user.run("kubectl ashlar recover --all --yes")?;
    let plan = user.run("kubectl ashlar plan app")?;
    ensure!(plan.contains("No changes"), "{plan}");
    Ok(())
}

/// Terraform runs between the plan and its approval, so only the check before the apply can notice it.
fn ensure_terraform_apply_is_detected(user: &Checkout<'_>) -> Result<()> {
    let plan = commit_release(user, "v3")?;
    user.run(&format!(
        "{TERRAFORM} apply -auto-approve {VAR_FILE} -var=release=hotfix"
    ))?;
    let (stored, writes) = (
        get(STATE_SECRET)?["data"]["tfstate"].take(),
        call_aws(user, COUNT_WRITES)?,
    );
    ensure!(stored.is_string(), "the Secret has no state");
    approve(user, &plan)?;
    let message = APP.wait_for_reason("Ready", "ReplicaConflict")?;
    ensure!(message.contains("s3://states/prod/app.tfstate"), "{message}");
    let image = user.run(&format!("{TERRAFORM} output -raw image"))?;
    ensure!(image.ends_with(":hotfix"), "{image}");
    assert_eq!(
        call_aws(user, COUNT_WRITES)?,
        writes,
        "the replica was overwritten"
    );
    assert_eq!(get(STATE_SECRET)?["data"]["tfstate"], stored);
    Ok(())
}

/// The Workspace has this output, and Terraform plans no changes from a replica that is the same state.
fn ensure_up_to_date(user: &Checkout<'_>, image: &str) -> Result<()> {
    let status = APP.wait_until_replicated()?;
    assert_eq!(APP.output("image")?, image);
    let replica: Value = serde_json::from_str(&user.run(&format!("{TERRAFORM} state pull"))?)?;
    for field in ["lineage", "serial"] {
        assert_eq!(replica[field], status["state"][field], "{field}");
    }
    user.run(&format!("{TERRAFORM} plan -detailed-exitcode {VAR_FILE}"))
        .map(drop)
}

/// Returns the plan for the commit.
fn commit_release(user: &Checkout<'_>, release: &str) -> Result<Value> {
    fs::write(
        user.path("envs/prod.tfvars"),
        format!("environment = \"prod\"\nrelease = \"{release}\"\n"),
    )?;
    user.push()?;
    user.run("kubectl ashlar reconcile app")?;
    APP.pending_plan()
}

fn approve(user: &Checkout<'_>, plan: &Value) -> Result<()> {
    user.run(&format!(
        "kubectl ashlar approve app --digest {} --yes",
        plan["digest"]
    ))
    .map(drop)
}

/// Runs Python code in which `client` connects to a service of moto.
fn call_aws(user: &Checkout<'_>, code: &str) -> Result<String> {
    let client = r#"client = lambda name: boto3.client(name, "us-east-1", endpoint_url=os.environ["AWS_ENDPOINT_URL"])"#;
    user.run(&format!("python3 -c 'import boto3, os\n{client}\n{code}'"))
}
