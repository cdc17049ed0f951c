//! The set `v12`, whose formats belong to no release yet.

use anyhow::Result;

use super::run;
use crate::operator;

// Guards: format v12/destinations
#[test]
fn upgrade_v12_bound_destinations_keep_their_effect() -> Result<()> {
    run("v12/destinations", operator::destinations::check)
}
