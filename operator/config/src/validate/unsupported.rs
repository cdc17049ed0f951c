//! Reports valid language features that Ashlar does not support or does not use, so that none is ignored silently.

use std::collections::BTreeMap;

use ashlar_diag::{Diag, DiagKind, Diags, Span};
use ashlar_eval::{evaluate_constant, only_arguments};
use ashlar_syntax::{Attribute, Expr};

use crate::model::{Module, ProviderBlock, Tree};

/// Returns errors for features that cannot be planned, and warnings for blocks that have no effect.
pub fn check_supported_features(tree: &Tree) -> Diags {
    let mut diags = Diags::new();
    for member in tree.members.values() {
        let blocks = member.module.providers.values();
        diags.extend(blocks.filter_map(unknown_repetition));
    }
    let resources = tree
        .members
        .values()
        .flat_map(|member| member.module.resources.values());
    diags.extend(resources.filter_map(|config| check_destroy(config.lifecycle.destroy.as_ref()?)));
    for member in tree.members.values() {
        diags.extend(unsupported_connections(&member.module));
    }

    diags.extend(ignored_in_children(tree));
    diags.extend(ignored_in_root(tree.root()));
    diags
}

/// Warns about the blocks of the root module that configure the state, which Ashlar stores itself.
fn ignored_in_root(root: &Module) -> Diags {
    let mut diags = Diags::new();
    if let Some(span) = root.encryption {
        let detail = "Ashlar ignores the encryption block. The operator stores state in Secrets and \
                      encrypts plans with its own key; a replica of an encrypted state needs \
                      allowPlaintext. The CLI writes unencrypted files, unless encryption is enforced. To \
                      migrate an encrypted state, export it with `tofu state pull`.";
        diags.push(Diag::warning("Unused encryption block", detail).at(span));
    }

    let unused = |keyword: &str, kind: DiagKind, span: Span| {
        let detail = format!(
            "Ashlar stores the state itself and ignores this {keyword} block. If a state already exists \
             there, migrate it first (`terraform state pull`); otherwise Ashlar plans to create its \
             resources again."
        );
        Diag::warning(kind, detail).at(span)
    };
    if let Some(span) = root.backend {
        diags.push(unused("backend", DiagKind::UnusedBackend, span));
    }
    if let Some(span) = root.cloud {
        diags.push(unused("cloud", DiagKind::UnusedCloud, span));
    }
    diags
}

/// Warns once about each block in a child module that configures the state.
fn ignored_in_children(tree: &Tree) -> impl Iterator<Item = Diag> {
    let mut summaries = BTreeMap::new();
    for (_, member) in tree.members.iter().filter(|(path, _)| !path.is_root()) {
        let module = &member.module;
        summaries.extend(module.backend.map(|span| (span, "Backend configuration ignored")));
        summaries.extend(module.cloud.map(|span| (span, "Cloud configuration ignored")));
        summaries.extend(
            module
                .encryption
                .map(|span| (span, "Encryption configuration ignored")),
        );
    }

    let detail =
        "This block has no effect in a child module, because only the root module configures the state.";
    summaries
        .into_iter()
        .map(move |(span, summary)| Diag::warning(summary, detail).at(span))
}

/// Reports a `provider` block whose `for_each` was unknown during loading. Its instances must be known before planning.
fn unknown_repetition(block: &ProviderBlock) -> Option<Diag> {
    let for_each = block.for_each.as_ref()?;
    if block.instances.is_some() {
        return None;
    }

    let detail = "The for_each value of a provider block must be known before planning. Use literals, \
        variables that are set, or local values derived from them.";
    Some(Diag::error(DiagKind::InvalidForEach, detail).at(for_each.span))
}

/// Reports constant `connection` arguments that select an unsupported transport or platform.
fn unsupported_connections(module: &Module) -> Vec<Diag> {
    let resources = module.resources.values();
    let resources = resources.map(|config| (&config.connection, &config.provisioners));
    let removed = module.removed.iter();
    let removed = removed.map(|removed| (&removed.connection, &removed.provisioners));

    let mut errors: BTreeMap<Span, Diag> = BTreeMap::new();
    for (outer, provisioners) in resources.chain(removed) {
        // `local-exec` does not use the connection.
        let remote = provisioners
            .iter()
            .filter(|provisioner| matches!(&*provisioner.kind, "remote-exec" | "file"));
        for provisioner in remote {
            let Some(connection) = provisioner.effective_connection(outer.as_ref()) else {
                continue;
            };
            let (arguments, _) = only_arguments(connection);
            errors.extend(arguments.iter().filter_map(unsupported_argument));
        }
    }
    errors.into_values().collect()
}

fn unsupported_argument(argument: &Attribute) -> Option<(Span, Diag)> {
    let (value, errors) = evaluate_constant(&argument.expr);
    let text = value
        .as_str()
        .filter(|text| !errors.has_errors() && !text.is_empty())?;

    let detail = match (&*argument.name.name, &**text) {
        ("type", "winrm") => "Connections of type winrm are not supported. Use type = \"ssh\".",
        ("target_platform", "windows") => {
            "The target_platform value \"windows\" is not supported. Only \"unix\" is supported."
        }
        ("proxy_host", _) => {
            "Connections through a proxy (proxy_host) are not supported. Use bastion_host instead."
        }
        _ => return None,
    };
    let span = argument.expr.span;
    Some((span, Diag::error("Unsupported connection", detail).at(span)))
}

/// Reports a `destroy` argument of a `lifecycle` block that is not a constant bool.
fn check_destroy(expr: &Expr) -> Option<Diag> {
    let (value, errors) = evaluate_constant(expr);
    if !errors.has_errors() && value.as_bool().is_some() {
        return None;
    }

    let detail = "The destroy argument must be the constant true or false.";
    Some(Diag::error("Invalid lifecycle destroy expression", detail).at(expr.span))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use ashlar_diag::{Diags, Sources};
    use ashlar_value::Dialect;

    use crate::{ModuleRequest, ModuleResolver, ResolvedModule};

    /// Resolves every call to an empty module.
    struct EmptyModules;

    impl ModuleResolver for EmptyModules {
        fn find(&mut self, _: &ModuleRequest<'_>) -> Result<ResolvedModule, Diags> {
            Ok(ResolvedModule {
                folder: "m".into(),
                files: Vec::new(),
            })
        }
    }

    #[test]
    fn unsupported_features_are_errors_and_unused_blocks_are_warnings() {
        let check = |text: &str, expected: &[(&str, &str)]| {
            let files = vec![("main.tf".into(), text.into())];
            let constants = BTreeMap::new();
            let mut sources = Sources::new();
            let (tree, diags) = crate::load(
                files,
                Dialect::OpenTofu,
                &constants,
                &mut EmptyModules,
                &mut sources,
            );
            assert!(diags.is_empty(), "{text}: {diags}");
            let diags = super::check_supported_features(&tree);
            let actual: Vec<_> = diags.iter().map(|diag| (&*diag.summary, &*diag.detail)).collect();
            assert_eq!(actual.len(), expected.len(), "{text}: {diags}");
            for ((summary, detail), (expected_summary, keyword)) in actual.iter().zip(expected) {
                assert!(
                    summary == expected_summary && detail.contains(keyword),
                    "{text}: {detail}"
                );
            }
        };
        let resource = |lifecycle: &str| {
            format!("resource \"a_b\" \"c\" {{\n  lifecycle {{\n    {lifecycle}\n  }}\n}}\n")
        };
        check(&resource("enabled = true"), &[]);
        check(&resource("prevent_destroy = var.a"), &[]);
        check(&resource("prevent_destroy = true"), &[]);
        check(&resource("destroy = false"), &[]);
        let invalid = "Invalid lifecycle destroy expression";
        check(
            &resource("destroy = var.a"),
            &[(invalid, "constant true or false")],
        );
        check(
            &resource("destroy = \"false\""),
            &[(invalid, "constant true or false")],
        );
        check(&resource("destroy = true"), &[]);
        let call = "module \"m\" {\n  source = \"./m\"\n  lifecycle {\n    enabled = true\n  }\n}\n";
        check(call, &[]);
        let provider =
            |each: &str| format!("provider \"a\" {{\n  alias    = \"b\"\n  for_each = {each}\n}}\n");
        check(&provider("{}"), &[]);
        check(&provider("toset([\"k\"])"), &[]);
        check(
            &(provider("var.each") + "variable \"each\" {}\n"),
            &[("Invalid for_each argument", "must be known")],
        );
        let with_winrm = |inner: &str| {
            format!(
                "resource \"a_b\" \"c\" {{\n  connection {{\n    host = \"h\"\n    type = \"winrm\"\n  }}\n{inner}}}\n"
            )
        };
        let file = |inner: &str| {
            format!("  provisioner \"file\" {{\n    destination = \"/d\"\n    content = \"c\"\n{inner}  }}\n")
        };
        let unsupported = "Unsupported connection";
        check(&with_winrm(&file("")), &[(unsupported, "ssh")]);
        // A shared connection is reported once.
        check(&with_winrm(&(file("") + &file(""))), &[(unsupported, "winrm")]);
        check(&with_winrm(""), &[]);
        check(
            &with_winrm("  provisioner \"local-exec\" {\n    command = \"c\"\n  }\n"),
            &[],
        );
        let with_connection = |arguments: &str| file(&format!("    connection {{\n{arguments}\n    }}\n"));
        check(&with_winrm(&with_connection("type = \"ssh\"")), &[]);
        check(&with_winrm(&with_connection("type = var.kind")), &[]);
        check(
            &with_winrm(&with_connection(
                "type = \"ssh\"\ntarget_platform = \"windows\"\nproxy_host = \"p\"",
            )),
            &[(unsupported, "unix"), (unsupported, "bastion_host")],
        );
        check(
            "removed {\n  from = a_b.c\n  lifecycle {\n    destroy = true\n  }\n  provisioner \
             \"remote-exec\" {\n    when   = destroy\n    inline = [\"x\"]\n    connection {\n      host \
             = \"h\"\n      type = \"winrm\"\n    }\n  }\n}\n",
            &[(unsupported, "winrm")],
        );
        check(
            "terraform {\n  encryption {}\n}\n",
            &[("Unused encryption block", "unencrypted files")],
        );
    }
}
