//! The `repository_template` of an OCI mirror, which maps a provider to a repository.
//!
//! A template can refer only to `hostname`, `namespace` and `type`. It must refer to each one that the `include`
//! patterns do not fix, so that no two providers share a repository.
//!
//! Behavior reference: OpenTofu `internal/command/cliconfig/provider_installation.go`.

use std::{collections::BTreeSet, fmt, sync::Arc};

use ashlar_addr::Provider;
use ashlar_diag::Sources;
use ashlar_eval::{MapScope, evaluate_with, traversals};
use ashlar_syntax::{Expr, parse_template};
use ashlar_value::Value;

use super::pattern::Pattern;

/// The names of a provider's components, in address order.
const VARIABLES: [&str; 3] = ["hostname", "namespace", "type"];

/// A validated repository template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Template(String);

impl Template {
    /// Parses a template and validates it against the method's `include` patterns.
    pub fn parse(text: &str, include: &[Pattern]) -> Result<Self, String> {
        let template = Self(text.to_owned());
        let expr = template.expression()?;

        let roots: Vec<&str> = traversals(&expr)
            .into_iter()
            .map(|found| &*found.root.name)
            .collect();
        if let Some(root) = roots.iter().find(|root| !VARIABLES.contains(root)) {
            return Err(format!(
                "expected hostname, namespace or type as a variable in the repository template, but found {root:?}"
            ));
        }

        // A component must appear in the template, unless the `include` patterns name exactly one value for it.
        for (index, name) in VARIABLES.iter().enumerate() {
            let literals: BTreeSet<_> = include
                .iter()
                .filter_map(|pattern| pattern.prefix.get(index))
                .collect();
            if literals.len() != 1 && !roots.contains(name) {
                return Err(format!(
                    "different providers would share a repository: add ${{{name}}} to the repository template, or \
                     narrow \"include\" to one {name}"
                ));
            }
        }

        if !template.repository(&Provider::implied("sample"))?.contains('/') {
            return Err(format!(
                "the repository template {text:?} must produce an address of the form HOST/REPOSITORY"
            ));
        }
        Ok(template)
    }

    /// Evaluates the template to `HOST[:PORT]/NAME`.
    pub fn repository(&self, provider: &Provider) -> Result<String, String> {
        let text = &self.0;
        let values = [&provider.host, &provider.namespace, &provider.name].map(Value::string);
        let locals: Vec<_> = VARIABLES.map(Arc::from).into_iter().zip(values).collect();

        let (value, diags) = evaluate_with(&self.expression()?, &MapScope::empty(), &locals);
        match (diags.iter().find(|diag| diag.is_error()), value.as_str()) {
            (None, Some(address)) => Ok(address.to_string()),
            (None, None) => Err(format!("expected a string from the repository template {text:?}")),
            (Some(diag), _) => Err(format!(
                "failed to evaluate the repository template {text:?}: {diag}"
            )),
        }
    }

    fn expression(&self) -> Result<Expr, String> {
        let text = &*self.0;
        let mut sources = Sources::new();
        let file = sources.add("repository_template", text);

        let (expr, diags) = parse_template(&sources, file);
        match diags.into_iter().next() {
            Some(diag) => Err(format!(
                "failed to parse the repository template {text:?}: {diag}"
            )),
            None => Ok(expr),
        }
    }
}

impl fmt::Display for Template {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(text: &str, include: &[&str], want: Result<&str, &str>) {
        let include: Vec<Pattern> = include.iter().map(|text| text.parse().unwrap()).collect();
        let kiln: Provider = "forge.test/studio/kiln".parse().unwrap();
        let got = Template::parse(text, &include).and_then(|template| template.repository(&kiln));
        match want {
            Ok(want) => assert_eq!(got.as_deref(), Ok(want), "{text}"),
            Err(part) => {
                let error = got.unwrap_err();
                assert!(error.contains(part), "{text}: {error}");
            }
        }
    }

    #[test]
    fn templates_evaluate_to_repository_addresses() {
        check(
            "r.test/${hostname}/${namespace}/${type}",
            &[],
            Ok("r.test/forge.test/studio/kiln"),
        );
        check("r.test/p/${type}", &["forge.test/studio/*"], Ok("r.test/p/kiln"));
        check(
            "r.test/p/${type}",
            &["forge.test/studio/*", "forge.test/other/*"],
            Err("add ${namespace}"),
        );
        check("r.test/x", &["forge.test/studio/kiln"], Ok("r.test/x"));
        check("r.test/${type}", &[], Err("add ${hostname}"));
        check("r.test/${host}", &[], Err("found \"host\""));
        check("r.test/${", &[], Err("failed to parse"));
        check("r.test/${b}${a}", &[], Err("found \"b\""));
        check("r.test/x", &["forge.test/studio/*"], Err("add ${type}"));
        check("r.test/${type}", &["a/b", "a/c"], Ok("r.test/kiln"));
        check("r.test/${type.size}", &["a/*"], Err("failed to evaluate"));
        check("${[type]}", &["a/*"], Err("expected a string"));
        check("x", &["forge.test/studio/kiln"], Err("must produce an address"));
    }
}
