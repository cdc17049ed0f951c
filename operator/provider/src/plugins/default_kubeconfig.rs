//! Removes the default kubeconfig from the environment of a provider whose configuration selects a cluster itself.
//!
//! The operator can set `KUBE_CONFIG_PATH` to a kubeconfig for its own cluster, as a default. Kubernetes providers merge
//! their arguments with that file, and some prefer the variable to `config_path`. A provider that is configured for
//! another cluster would then send this cluster's token there, or manage the wrong cluster.

use std::ffi::OsString;

use ashlar_value::Value;

use crate::process::Environment;

/// The variable that marks a kubeconfig as a default. If it has the same value as `KUBE_CONFIG_PATH`, that kubeconfig is
/// not passed to providers that select a cluster themselves.
pub const DEFAULT_KUBECONFIG: &str = "ASHLAR_DEFAULT_KUBE_CONFIG_PATH";
const VARIABLE: &str = "KUBE_CONFIG_PATH";
const CLUSTER_VARIABLES: [&str; 2] = ["KUBE_HOST", "KUBE_CONFIG_PATHS"];
const CLUSTER_ARGUMENTS: [&str; 3] = ["host", "config_path", "config_paths"];

/// Removes a default kubeconfig that does not apply to `config`, and returns whether it did.
pub(crate) fn withhold(environment: &mut Environment, config: &Value) -> bool {
    let (Environment::Inherited(env) | Environment::Only(env)) = environment;
    let is_default = lookup(env, DEFAULT_KUBECONFIG).is_some_and(|path| lookup(env, VARIABLE) == Some(path));
    let has_cluster_variable = || CLUSTER_VARIABLES.iter().any(|name| lookup(env, name).is_some());

    let is_withheld = is_default && (selects_cluster(config) || has_cluster_variable());
    if is_withheld {
        env.retain(|(name, _)| name != VARIABLE);
    }
    is_withheld
}

fn lookup<'a>(env: &'a [(OsString, OsString)], wanted: &str) -> Option<&'a OsString> {
    env.iter()
        .find(|(name, _)| name == wanted)
        .map(|(_, value)| value)
}

/// Whether the provider configuration, or a block in it, names a cluster. An unknown or empty argument counts as naming
/// one, because it usually refers to a cluster that does not exist yet.
fn selects_cluster(config: &Value) -> bool {
    if let Some(blocks) = config.as_items() {
        return blocks.iter().any(selects_cluster);
    }

    let is_set = |name: &str| config.attr(name).is_some_and(|value| !value.is_null());
    // Many other providers have a `host` argument too. `config_path` in the schema identifies a Kubernetes provider.
    let reads_kubeconfig = config.attr("config_path").is_some();
    if reads_kubeconfig && CLUSTER_ARGUMENTS.into_iter().any(is_set) {
        return true;
    }

    // The helm and flux providers nest these arguments.
    let nested = config.attr("kubernetes");
    nested.is_some_and(|nested| !nested.is_known() || selects_cluster(&nested))
}

#[cfg(test)]
mod tests {
    use ashlar_value::Type;

    use super::*;

    const DEFAULT: [(&str, &str); 2] = [(VARIABLE, "/local"), (DEFAULT_KUBECONFIG, "/local")];

    fn is_withheld(env: &[(&str, &str)], config: &Value) -> bool {
        let env = env
            .iter()
            .map(|(name, value)| (OsString::from(*name), OsString::from(*value)));
        let mut environment = Environment::Only(env.collect());
        let is_withheld = withhold(&mut environment, config);
        let (Environment::Inherited(env) | Environment::Only(env)) = &environment;
        assert_eq!(lookup(env, VARIABLE).is_none(), is_withheld);
        is_withheld
    }

    /// A configuration in which only one argument is set.
    fn config(argument: &str, value: &Value) -> Value {
        Value::object(
            ["host", "config_path", "config_paths", "token"].map(|name| match name == argument {
                true => (name, value.clone()),
                false => (name, Value::null(Type::String)),
            }),
        )
    }

    #[test]
    fn a_host_or_a_kubeconfig_in_the_configuration_replaces_the_default() {
        for value in [
            Value::string("other"),
            Value::string(""),
            Value::unknown(Type::String),
        ] {
            for (argument, expected) in [
                ("host", true),
                ("config_path", true),
                ("config_paths", true),
                ("token", false),
            ] {
                let flat = config(argument, &value);
                let attribute = Value::object([("kubernetes", flat.clone())]);
                let block = Value::object([("kubernetes", Value::list(flat.ty(), vec![flat.clone()]))]);
                for config in [flat, attribute, block] {
                    assert_eq!(is_withheld(&DEFAULT, &config), expected, "{argument}");
                }
            }
        }
        assert!(is_withheld(
            &DEFAULT,
            &Value::object([("kubernetes", Value::dynamic())])
        ));
        assert!(!is_withheld(
            &DEFAULT,
            &Value::object([("host", Value::string("database"))])
        ));
    }

    #[test]
    fn a_host_in_the_environment_replaces_the_default() {
        let env = [DEFAULT[0], DEFAULT[1], ("KUBE_HOST", "other")];
        assert!(is_withheld(&env, &config("token", &Value::string("t"))));
    }

    #[test]
    fn a_requested_kubeconfig_is_never_withheld() {
        let remote = config("host", &Value::string("other"));
        assert!(!is_withheld(&[DEFAULT[0]], &remote));
        assert!(!is_withheld(&[(VARIABLE, "/own"), DEFAULT[1]], &remote));
    }
}
