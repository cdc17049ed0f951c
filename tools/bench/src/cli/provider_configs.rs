//! The configurations of the provider benchmark.

use crate::cli::shapes::Files;

/// The number of resource instances in one unit of [`random`].
pub(super) const RANDOM_UNIT: usize = 5;
/// The number of resource instances in one environment of [`aws`].
pub(super) const AWS_UNIT: usize = 50;

/// `units` instances of each of five resource types. `random_password` is omitted because bcrypt would dominate the apply.
pub(super) fn random(units: usize) -> Files {
    let main = format!(
        r#"resource "random_id" "a" {{
  count       = {units}
  byte_length = 8
}}

resource "random_pet" "a" {{
  count   = {units}
  keepers = {{ id = random_id.a[count.index].hex }}
}}

resource "random_string" "a" {{
  count   = {units}
  length  = 16
  special = false
}}

resource "random_integer" "a" {{
  count = {units}
  min   = 1
  max   = 1000 + count.index
}}

resource "random_uuid" "a" {{
  count   = {units}
  keepers = {{ name = random_pet.a[count.index].id }}
}}
"#
    );
    vec![("main.tf", main)]
}

/// `environments` instances of a module with a network and four services. The plan needs no API, and the endpoint of every
/// service in use is `endpoint`.
pub(super) fn aws(environments: usize, endpoint: &str) -> Files {
    let services = [
        "cloudwatchlogs",
        "dynamodb",
        "ec2",
        "ecs",
        "elbv2",
        "iam",
        "s3",
        "sqs",
        "sts",
    ];
    let endpoints = services
        .map(|service| format!("    {service:<14} = \"{endpoint}\"\n"))
        .concat();
    let main = format!(
        r#"provider "aws" {{
  region                      = "us-east-1"
  access_key                  = "benchmark"
  secret_key                  = "benchmark"
  max_retries                 = 3
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_region_validation      = true
  skip_requesting_account_id  = true

  endpoints {{
{endpoints}  }}

  default_tags {{
    tags = {{ Project = "benchmark" }}
  }}
}}

module "environment" {{
  source = "./environment"
  count  = {environments}
  name   = "env-${{count.index}}"
  cidr   = cidrsubnet("10.0.0.0/8", 8, count.index)
}}
"#
    );
    vec![
        ("main.tf", main),
        ("environment/main.tf", include_str!("aws_environment.tf").into()),
    ]
}
