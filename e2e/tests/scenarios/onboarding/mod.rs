//! Moving existing stacks to Ashlar from Terraform, HCP Terraform and Terragrunt.

mod cutover;
mod hcp;
mod migration;
mod terragrunt;
