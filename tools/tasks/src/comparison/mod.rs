//! The tasks that compare Ashlar with a real Terraform.

pub(crate) mod compare;
pub(crate) mod oracle;
