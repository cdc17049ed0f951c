use std::{fs, path::Path};

use ashlar_install::Cache;

use super::*;

const TERRAFORM: &str = "registry.terraform.io";
const OPENTOFU: &str = "registry.opentofu.org";

fn installer(root: &Path) -> Installer {
    Installer::of_folders(vec![root.join("mirror")], Cache::new(root.join("cache"), 1 << 30))
}

fn locks(entries: &[(&str, &str)]) -> LockFile {
    let entry = |(address, version): &(&str, &str)| {
        let locked = LockEntry {
            version: version.parse().unwrap(),
            constraints: String::new(),
            hashes: ["h1:other".to_owned()].into(),
        };
        (address.parse().unwrap(), locked)
    };
    LockFile(entries.iter().map(entry).collect())
}

#[test]
fn opentofus_entry_applies_in_its_dialect_or_with_its_registry() {
    let own = ("registry.terraform.io/hashicorp/a", "1.0.0");
    let other = ("registry.opentofu.org/hashicorp/a", "2.0.0");
    for (dialect, registry, entries, expected) in [
        (Dialect::Terraform, "terraform", &[other][..], None),
        (Dialect::OpenTofu, "terraform", &[other], Some("2.0.0")),
        (Dialect::OpenTofu, "terraform", &[own], Some("1.0.0")),
        (Dialect::OpenTofu, "terraform", &[own, other], Some("1.0.0")),
        (Dialect::Terraform, "opentofu", &[own], Some("1.0.0")),
        (Dialect::Terraform, "opentofu", &[own, other], Some("2.0.0")),
    ] {
        let installer = installer(Path::new("unused")).with_public_registry(registry.parse().unwrap());
        let origin = PackageOrigin::new(&installer, &Provider::implied("a"), dialect, &locks(entries));
        let version = origin.entry().map(|(_, locked)| locked.version.to_string());
        assert_eq!(version.as_deref(), expected, "{dialect:?} {registry} {entries:?}");
    }
}

#[tokio::test]
async fn a_mirror_of_either_layout_is_verified_unless_it_has_another_build() {
    for (layout, namespace, is_verified) in [
        (OPENTOFU, "hashicorp", true),
        (OPENTOFU, "team", true),
        (TERRAFORM, "team", true),
        (TERRAFORM, "hashicorp", false),
    ] {
        let root = tempfile::tempdir().unwrap();
        let package = root.path().join(format!(
            "mirror/{layout}/{namespace}/a/1.0.0/{}",
            Platform::here()
        ));
        fs::create_dir_all(&package).unwrap();
        fs::write(package.join("terraform-provider-a"), "").unwrap();
        let locks = locks(&[(&format!("{OPENTOFU}/{namespace}/a"), "1.0.0")]);
        let provider = format!("{namespace}/a").parse().unwrap();
        let origin = PackageOrigin::new(&installer(root.path()), &provider, Dialect::OpenTofu, &locks);
        let result = origin.install(&"1.0.0".parse().unwrap()).await;
        if is_verified {
            assert!(
                matches!(result, Err(InstallError::Locked { .. })),
                "{layout} {namespace}: {result:?}"
            );
        } else {
            let installed = result.unwrap();
            assert!(origin.warning(&installed).is_some());
            assert_eq!(origin.updated_entry(&installed, String::new()), None);
        }
    }
}
