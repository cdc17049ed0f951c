//! Makes the Go garbage collector of a provider run less often during a periodic check.
//!
//! Starting the provider is most of the work of such a check. `GOGC=400` lets the heap grow to five times its live size
//! between collections, instead of twice that size.

use crate::process::{Environment, LaunchOptions};

/// The highest value for `GOMEMLIMIT`, in bytes. The collector keeps the heap below that limit if it can.
const SOFT_LIMIT: u64 = 512 << 20;

/// Adds `GOGC` and `GOMEMLIMIT`, unless the Workspace sets one of them or each provider has a hard memory limit.
pub(super) fn tune(launch: &mut LaunchOptions, container_limit: Option<u64>) {
    let has_hard_limit = launch.bounds.memory.is_some() || launch.bounds.cgroup.memory.is_some();
    if !has_hard_limit {
        add_variables(&mut launch.environment, container_limit);
    }
}

fn add_variables(environment: &mut Environment, container_limit: Option<u64>) {
    if environment.contains("GOGC") || environment.contains("GOMEMLIMIT") {
        return;
    }

    let limit = container_limit.map_or(SOFT_LIMIT, |limit| SOFT_LIMIT.min(limit / 4));
    let (Environment::Inherited(variables) | Environment::Only(variables)) = environment;
    variables.push(("GOGC".into(), "400".into()));
    variables.push(("GOMEMLIMIT".into(), limit.to_string().into()));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tuned(own: &[(&str, &str)], container_limit: Option<u64>) -> Vec<String> {
        let own = own.iter().map(|(name, value)| (name.into(), value.into()));
        let mut environment = Environment::Only(own.collect());
        add_variables(&mut environment, container_limit);
        let (Environment::Inherited(variables) | Environment::Only(variables)) = environment;
        let show = |(name, value): &(std::ffi::OsString, std::ffi::OsString)| {
            format!("{}={}", name.display(), value.display())
        };
        variables.iter().map(show).collect()
    }

    #[test]
    fn the_limit_follows_the_container_and_own_settings_take_precedence() {
        assert_eq!(tuned(&[], None), ["GOGC=400", "GOMEMLIMIT=536870912"]);
        assert_eq!(tuned(&[], Some(4000)), ["GOGC=400", "GOMEMLIMIT=1000"]);
        assert_eq!(tuned(&[("GOMEMLIMIT", "1GiB")], None), ["GOMEMLIMIT=1GiB"]);
    }
}
