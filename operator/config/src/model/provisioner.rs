//! The schemas of the built-in provisioners and the `connection` block.
//!
//! Behavior reference: Terraform `builtin/provisioners`, `node_resource_validate.go`.

use std::sync::LazyLock;

use ashlar_eval::arguments_schema;
use ashlar_syntax::Body;
use ashlar_value::{Type, schema::Block};

use super::{Provisioner, ResourceConfig};

/// An argument: name, type, whether it is required.
type Argument = (&'static str, fn() -> Type, bool);

const STRING: fn() -> Type = || Type::String;
const STRINGS: fn() -> Type = || Type::list(Type::String);

fn block(arguments: &[Argument]) -> Block {
    let arguments = arguments.iter();
    arguments_schema(arguments.map(|&(name, ty, required)| (name.into(), ty(), required)))
}

static LOCAL_EXEC: LazyLock<Block> = LazyLock::new(|| {
    block(&[
        ("command", STRING, true),
        ("environment", || Type::map(Type::String), false),
        ("interpreter", STRINGS, false),
        ("quiet", || Type::Bool, false),
        ("working_dir", STRING, false),
    ])
});

static REMOTE_EXEC: LazyLock<Block> = LazyLock::new(|| {
    block(&[
        ("inline", STRINGS, false),
        ("script", STRING, false),
        ("scripts", STRINGS, false),
    ])
});

static FILE: LazyLock<Block> = LazyLock::new(|| {
    block(&[
        ("content", STRING, false),
        ("destination", STRING, true),
        ("source", STRING, false),
    ])
});

/// The arguments of all connection types.
static CONNECTION: LazyLock<Block> = LazyLock::new(|| {
    const NUMBER: fn() -> Type = || Type::Number;
    const BOOL: fn() -> Type = || Type::Bool;
    block(&[
        ("agent", BOOL, false),
        ("agent_identity", STRING, false),
        ("bastion_certificate", STRING, false),
        ("bastion_host", STRING, false),
        ("bastion_host_key", STRING, false),
        ("bastion_password", STRING, false),
        ("bastion_port", NUMBER, false),
        ("bastion_private_key", STRING, false),
        ("bastion_user", STRING, false),
        ("cacert", STRING, false),
        ("certificate", STRING, false),
        ("host", STRING, true),
        ("host_key", STRING, false),
        ("https", BOOL, false),
        ("insecure", BOOL, false),
        ("password", STRING, false),
        ("port", NUMBER, false),
        ("private_key", STRING, false),
        ("proxy_host", STRING, false),
        ("proxy_port", NUMBER, false),
        ("proxy_scheme", STRING, false),
        ("proxy_user_name", STRING, false),
        ("proxy_user_password", STRING, false),
        ("script_path", STRING, false),
        ("target_platform", STRING, false),
        ("timeout", STRING, false),
        ("type", STRING, false),
        ("use_ntlm", BOOL, false),
        ("user", STRING, false),
    ])
});

/// The schemas of the built-in provisioners and the `connection` block by name, for the language reference.
pub fn provisioner_schemas() -> [(&'static str, &'static Block); 4] {
    [
        ("local-exec", &LOCAL_EXEC),
        ("remote-exec", &REMOTE_EXEC),
        ("file", &FILE),
        ("connection", &CONNECTION),
    ]
}

/// The schema of a `connection` block.
pub fn connection_schema() -> &'static Block {
    &CONNECTION
}

/// The schema of a provisioner type, or `None` if the type does not exist.
pub fn provisioner_schema(kind: &str) -> Option<&'static Block> {
    match kind {
        "local-exec" => Some(&LOCAL_EXEC),
        "remote-exec" => Some(&REMOTE_EXEC),
        "file" => Some(&FILE),
        _ => None,
    }
}

impl ResourceConfig {
    /// The bodies of the resource's `provisioner` and `connection` blocks, each with its schema.
    pub fn provisioner_bodies(&self) -> impl Iterator<Item = (&Body, &'static Block)> {
        let inner = self.provisioners.iter().flat_map(|provisioner| {
            let body = provisioner_schema(&provisioner.kind).map(|schema| (&provisioner.body, schema));
            let connection = provisioner.connection.iter().map(|body| (body, &*CONNECTION));
            body.into_iter().chain(connection)
        });
        inner.chain(self.connection.iter().map(|body| (body, &*CONNECTION)))
    }
}

impl Provisioner {
    /// Merges this provisioner's `connection` block over `outer`, the one of the enclosing block.
    pub fn effective_connection(&self, outer: Option<&Body>) -> Option<Body> {
        match (&self.connection, outer) {
            (Some(inner), Some(outer)) => {
                let mut merged = outer.clone();
                merged.overlay(inner.clone());
                Some(merged)
            }
            (inner, outer) => inner.as_ref().or(outer).cloned(),
        }
    }
}
