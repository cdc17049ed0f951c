//! Creating, saving, comparing and applying plans.

mod compare;
mod deferral;
mod file_results;
mod large_plans;
mod minimal_refresh;
mod orphan_cycles;
mod plans;
mod preview;
mod targeting;
