//! The keys, certificates and kubeconfigs of a control plane. One P-256 authority signs all certificates.
//!
//! They protect a temporary server on loopback. Nothing else may trust them.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use anyhow::{Context, Result};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose,
};
use serde_json::json;

use super::SERVICE_ADDRESS;
use crate::process;

const SERVER_NAMES: [&str; 6] = [
    "127.0.0.1",
    SERVICE_ADDRESS,
    "localhost",
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
];

/// Creates `directory` with all keys and certificates, unless it exists. The directory is complete or absent.
pub(super) fn create(directory: &Path) -> Result<()> {
    if directory.exists() {
        return Ok(());
    }
    let draft = directory.with_extension("draft");
    process::remove_directory(&draft)?;
    fs::create_dir(&draft)?;
    fs::set_permissions(&draft, fs::Permissions::from_mode(0o700))?;

    let mut authority = subject("ashlar test authority", &[])?;
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    authority.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let key = create_key(&draft, "ca")?;
    fs::write(draft.join("ca.crt"), authority.self_signed(&key)?.pem())?;
    let issuer = Issuer::new(authority, key);

    let mut admin = subject("ashlar-admin", &[])?;
    admin
        .distinguished_name
        .push(DnType::OrganizationName, "system:masters");
    for (name, mut parameters, usage) in [
        (
            "api-server",
            subject("kube-apiserver", &SERVER_NAMES)?,
            ExtendedKeyUsagePurpose::ServerAuth,
        ),
        ("admin", admin, ExtendedKeyUsagePurpose::ClientAuth),
        (
            "controller-manager",
            subject("system:kube-controller-manager", &[])?,
            ExtendedKeyUsagePurpose::ClientAuth,
        ),
    ] {
        parameters.is_ca = IsCa::ExplicitNoCa;
        parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        parameters.extended_key_usages = vec![usage];
        parameters.use_authority_key_identifier_extension = true;
        let certificate = parameters.signed_by(&create_key(&draft, name)?, &issuer)?;
        fs::write(draft.join(format!("{name}.crt")), certificate.pem())?;
    }
    let public_key = create_key(&draft, "service-accounts")?.public_key_pem();
    fs::write(draft.join("service-accounts.pub"), public_key)?;
    fs::rename(&draft, directory).with_context(|| format!("cannot rename {}", draft.display()))
}

fn subject(common_name: &str, alternative_names: &[&str]) -> Result<CertificateParams> {
    let names = Vec::from_iter(alternative_names.iter().map(|name| (*name).to_owned()));
    let mut parameters = CertificateParams::new(names)?;
    parameters.distinguished_name = DistinguishedName::new();
    parameters
        .distinguished_name
        .push(DnType::CommonName, common_name);
    Ok(parameters)
}

/// Generates a key and writes it to `NAME.key`.
///
/// The API server verifies the client's certificate for each request. With rcgen's default, P-384, that takes a tenth of
/// its CPU time.
fn create_key(directory: &Path, name: &str) -> Result<KeyPair> {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    fs::write(directory.join(format!("{name}.key")), key.serialize_pem())?;
    Ok(key)
}

/// Writes a kubeconfig that embeds the certificate of `client`. Only its owner can read the file.
pub(super) fn write_kubeconfig(directory: &Path, client: &str, server: &str, file: &Path) -> Result<()> {
    let data = |name: &str| -> Result<String> { Ok(STANDARD.encode(fs::read(directory.join(name))?)) };
    let config = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "ashlar",
        "clusters": [{"name": "ashlar", "cluster": {"server": server, "certificate-authority-data": data("ca.crt")?}}],
        "users": [{"name": client, "user": {
            "client-certificate-data": data(&format!("{client}.crt"))?,
            "client-key-data": data(&format!("{client}.key"))?,
        }}],
        "contexts": [{"name": "ashlar", "context": {"cluster": "ashlar", "user": client}}],
    });
    // JSON is YAML.
    fs::write(file, serde_json::to_vec_pretty(&config)?)
        .and_then(|()| fs::set_permissions(file, fs::Permissions::from_mode(0o600)))
        .with_context(|| format!("cannot write {}", file.display()))
}
