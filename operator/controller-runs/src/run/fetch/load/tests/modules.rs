//! Child modules: their selection, their packages and their errors.

use super::*;

#[test]
fn a_downloaded_module_can_read_its_package_and_the_source() {
    let package = tempfile::tempdir().unwrap();
    let module =
        "output \"x\" { value = [file(\"${path.module}/../x\"), file(\"${path.root}/../teams.json\")] }\n";
    write(package.path(), "sub/main.tf", module);
    write(package.path(), "x", "");
    symlink("/", package.path().join("link")).unwrap();
    let main = format!(
        "module \"m\" {{ source = \"file://{}//sub\" }}\n",
        package.path().display()
    );
    let source = Source::new(&[("app/main.tf", &main)]);
    assert_eq!(source.selected(Ok(&[])), "teams.json");
    let bundle = source.load(Ok(&[]), Scope::Readable).unwrap().bundle;
    assert!(bundle.files.contains_key("app/.terraform/modules/m/x"));
    assert!(
        bundle
            .directories
            .contains("\0entry app/.terraform/modules/m/link")
    );
}

#[test]
fn a_local_module_in_a_package_must_be_completely_unpacked() {
    let package = tempfile::tempdir().unwrap();
    write(
        package.path(),
        "a/main.tf",
        "module \"b\" { source = \"../b\" }\n",
    );
    write(package.path(), "b/main.tf", "");
    let main = format!(
        "module \"a\" {{ source = \"file://{}//a\" }}\n",
        package.path().display()
    );
    let load = || Source::new(&[("app/main.tf", &main)]).load(Ok(&[]), Scope::Readable);
    let modules = load().unwrap().bundle.modules.unwrap();
    let directories = Vec::from_iter(modules.folders.values().map(|path| &**path));
    assert_eq!(directories, [".terraform/modules/a/a", ".terraform/modules/a/b"]);

    let outside = tempfile::tempdir().unwrap();
    symlink(outside.path(), package.path().join("b/link")).unwrap();
    assert!(matches!(load(), Err(FetchError::Download(_))));
}

#[test]
fn variables_and_files_can_select_modules() {
    let main = r#"
            variable "env" {
              type    = string
              const   = true
              default = "a"
            }
            module "m" { source = "./${var.env}" }
            module "f" { source = "./${trimspace(file("env"))}" }
        "#;
    let cache = tempfile::tempdir().unwrap();
    let directories = |variables: Result<RawValues, InputError>, tfvars: &str| {
        let texts = [
            ("main.tf", main),
            ("a/a.tf", ""),
            ("b/b.tf", ""),
            ("c/c.tf", ""),
            ("env", "c\n"),
            ("x.auto.tfvars", tfvars),
        ];
        let bundle = Arc::new(Bundle::of_texts(
            texts.map(|(name, text)| (name.into(), text.into())).into(),
        ));
        let request = FetchRequest {
            variables,
            ..FetchRequest::inline(bundle.clone())
        };
        let fetcher = Fetcher::new(
            cache.path().to_owned(),
            Limits::default(),
            EgressPolicy::restricted(Vec::new()),
        )
        .unwrap();
        load_blocking(
            &RootPackage::Inline(bundle),
            &request,
            "default",
            Scope::Readable,
            fetcher.into(),
            Instant::now(),
        )
        .map(|loaded| {
            assert!(loaded.depends_on_variables);
            Vec::from_iter(loaded.bundle.modules.unwrap().folders.into_values()).join(" ")
        })
    };
    assert_eq!(directories(Ok(RawValues::new()), "").unwrap(), "c a");
    assert_eq!(directories(Ok(RawValues::new()), "env = \"b\"\n").unwrap(), "c b");
    assert_eq!(
        directories(Ok([("env".to_owned(), RawValue::of_text("b"))].into()), "").unwrap(),
        "c b"
    );
    let error = directories(Err(InputError::Missing("No Secret.".to_owned())), "").unwrap_err();
    assert!(matches!(error, FetchError::Variables(cause) if cause == "No Secret."));
}

#[test]
fn a_downloaded_module_with_an_error_is_part_of_the_configuration() {
    let package = tempfile::tempdir().unwrap();
    write(package.path(), "main.tf", "output {");
    let main = format!(
        "module \"m\" {{ source = \"file://{}\" }}",
        package.path().display()
    );
    let loaded = Source::new(&[("app/main.tf", &main)]).load(Ok(&[]), Scope::Readable);
    let files = loaded
        .unwrap()
        .bundle
        .config_files(ashlar_value::Dialect::Terraform);
    assert_eq!(&*files[1].0, ".terraform/modules/m/main.tf");
}

#[test]
fn a_downloaded_module_for_the_other_dialect_names_it() {
    let package = tempfile::tempdir().unwrap();
    write(package.path(), "main.tofu", "");
    let main = format!(
        "module \"m\" {{ source = \"file://{}\" }}",
        package.path().display()
    );
    let loaded = Source::new(&[("app/main.tf", &main)]).load(Ok(&[]), Scope::Readable);
    let error = loaded.err().unwrap().to_string();
    assert!(error.contains("spec.dialect: OpenTofu"), "{error}");
}
