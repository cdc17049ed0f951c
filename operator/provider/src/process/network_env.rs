//! Passes the operator's proxy and CA settings to processes that do not inherit its environment.
//!
//! A sandboxed process is never given access to a custom CA directory, because that directory may also contain a token
//! or a private key. Certificates outside the system directories are copied to the process's private directory instead.

use std::{
    env,
    ffi::OsString,
    fs::{self, File, Permissions},
    io::{self, Write},
    os::unix::fs::PermissionsExt,
    path::Path,
};

use base64::{Engine, engine::general_purpose::STANDARD};
use rustls::pki_types::{CertificateDer, pem::PemObject};

type Variables = Vec<(OsString, OsString)>;

/// Certificate locations that the sandbox already allows.
const SYSTEM_DIRECTORIES: [&str; 3] = ["/etc/ssl", "/etc/pki", "/usr"];

/// 48 bytes encode to a PEM line of 64 characters.
const PEM_LINE_BYTES: usize = 48;

/// Returns the proxy and CA variables for a process. `lookup` reads the operator's environment. A variable that the
/// Workspace sets itself, in `own`, is left out.
///
/// Certificates are copied into the directory `private`, which must not be accessible to another process yet.
pub(crate) fn prepare(
    lookup: impl Fn(&str) -> Option<OsString>,
    own: &[(OsString, OsString)],
    private: &Path,
) -> io::Result<Variables> {
    let get = |name: &str| {
        let is_overridden = own.iter().any(|(key, _)| key.eq_ignore_ascii_case(name));
        lookup(name).filter(|value| !is_overridden && !value.is_empty())
    };
    let mut variables = Variables::new();

    // Programs disagree on whether the uppercase or the lowercase name takes precedence, so both get the same value. If
    // the Workspace sets either name, both are left out.
    for upper in ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"] {
        let lower = upper.to_ascii_lowercase();
        if let Some(value) = get(upper).or_else(|| get(&lower)) {
            variables.extend([(upper.into(), value.clone()), (lower.into(), value)]);
        }
    }

    for (name, prefix) in [("SSL_CERT_FILE", "ca-file"), ("SSL_CERT_DIR", "ca-dir")] {
        let Some(value) = get(name) else { continue };
        let mut paths: Vec<_> = env::split_paths(&value).collect();
        for (index, path) in paths.iter_mut().enumerate() {
            if !SYSTEM_DIRECTORIES.iter().any(|system| path.starts_with(system)) {
                let copy = private.join(format!("{prefix}-{index}"));
                copy_location(path, &copy)?;
                *path = copy;
            }
        }
        variables.push((name.into(), env::join_paths(paths).map_err(io::Error::other)?));
    }
    Ok(variables)
}

/// Copies the certificates of a file, or of each file in a directory.
fn copy_location(from: &Path, to: &Path) -> io::Result<()> {
    let Ok(entries) = fs::read_dir(from) else {
        return copy_certificates(from, to);
    };

    fs::create_dir(to)?;
    fs::set_permissions(to, Permissions::from_mode(0o755))?;
    entries
        .flatten()
        .try_for_each(|entry| copy_certificates(&entry.path(), &to.join(entry.file_name())))
}

/// Copies only the certificates of a PEM file. Unreadable files are skipped, as TLS libraries skip them.
fn copy_certificates(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_file() {
        return Ok(());
    }
    let Ok(content) = fs::read(from) else {
        return Ok(());
    };

    let mut pem = Vec::new();
    for certificate in CertificateDer::pem_slice_iter(&content).map_while(Result::ok) {
        writeln!(pem, "-----BEGIN CERTIFICATE-----")?;
        for line in certificate.chunks(PEM_LINE_BYTES) {
            writeln!(pem, "{}", STANDARD.encode(line))?;
        }
        writeln!(pem, "-----END CERTIFICATE-----")?;
    }

    if pem.is_empty() {
        return Ok(());
    }
    let mut file = File::create_new(to)?;
    file.set_permissions(Permissions::from_mode(0o644))?;
    file.write_all(&pem)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_workspace_variable_overrides_both_spellings() {
        let lookup = |name: &str| ["HTTPS_PROXY", "no_proxy"].contains(&name).then(|| "x".into());
        let own = [("https_proxy".into(), OsString::new())];
        let added = prepare(lookup, &own, Path::new("/unused")).unwrap();
        assert_eq!(
            added,
            [("NO_PROXY".into(), "x".into()), ("no_proxy".into(), "x".into())]
        );
    }

    #[test]
    fn only_certificates_are_copied() {
        let (source, private) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let pair = rcgen::generate_simple_self_signed(["a.test".to_owned()]).unwrap();
        fs::write(
            source.path().join("ca.crt"),
            pair.signing_key.serialize_pem() + &pair.cert.pem(),
        )
        .unwrap();
        fs::write(source.path().join("token"), "secret").unwrap();
        let with_system = |path: &Path| env::join_paths([Path::new("/etc/ssl/certs"), path]).unwrap();
        let lookup = |name: &str| (name == "SSL_CERT_DIR").then(|| with_system(source.path()));
        let added = prepare(lookup, &[], private.path()).unwrap();
        let copy = private.path().join("ca-dir-1");
        assert_eq!(added, [("SSL_CERT_DIR".into(), with_system(&copy))]);
        assert_eq!(fs::read_dir(&copy).unwrap().count(), 1);
        assert_eq!(fs::read_to_string(copy.join("ca.crt")).unwrap(), pair.cert.pem());
    }
}
