//! The schemas of the built-in provisioners and the `connection` block.
//!
//! Behavior reference: Terraform `builtin/provisioners`, `node_resource_validate.go`.

use std::sync::LazyLock;

use ashlar_eval::arguments_schema;
use ashlar_syntax::Body;
use ashlar_value::{Type, schema::Block};

use super::{Provisioner, ResourceConfig};

/// An argument in a built-in schema.
struct Argument {
    name: &'static str,
    ty: Type,
    is_required: bool,
}

fn required(name: &'static str, ty: Type) -> Argument {
    Argument {
        name,
        ty,
        is_required: true,
    }
}

fn optional(name: &'static str, ty: Type) -> Argument {
    Argument {
        name,
        ty,
        is_required: false,
    }
}

fn block(arguments: impl IntoIterator<Item = Argument>) -> Block {
    let arguments = arguments.into_iter();
    arguments_schema(arguments.map(|argument| (argument.name.into(), argument.ty, argument.is_required)))
}

static LOCAL_EXEC: LazyLock<Block> = LazyLock::new(|| {
    block([
        required("command", Type::String),
        optional("environment", Type::map(Type::String)),
        optional("interpreter", Type::list(Type::String)),
        optional("quiet", Type::Bool),
        optional("working_dir", Type::String),
    ])
});

static REMOTE_EXEC: LazyLock<Block> = LazyLock::new(|| {
    block([
        optional("inline", Type::list(Type::String)),
        optional("script", Type::String),
        optional("scripts", Type::list(Type::String)),
    ])
});

static FILE: LazyLock<Block> = LazyLock::new(|| {
    block([
        optional("content", Type::String),
        required("destination", Type::String),
        optional("source", Type::String),
    ])
});

/// The arguments of all connection types.
static CONNECTION: LazyLock<Block> = LazyLock::new(|| {
    block([
        optional("agent", Type::Bool),
        optional("agent_identity", Type::String),
        optional("bastion_certificate", Type::String),
        optional("bastion_host", Type::String),
        optional("bastion_host_key", Type::String),
        optional("bastion_password", Type::String),
        optional("bastion_port", Type::Number),
        optional("bastion_private_key", Type::String),
        optional("bastion_user", Type::String),
        optional("cacert", Type::String),
        optional("certificate", Type::String),
        required("host", Type::String),
        optional("host_key", Type::String),
        optional("https", Type::Bool),
        optional("insecure", Type::Bool),
        optional("password", Type::String),
        optional("port", Type::Number),
        optional("private_key", Type::String),
        optional("proxy_host", Type::String),
        optional("proxy_port", Type::Number),
        optional("proxy_scheme", Type::String),
        optional("proxy_user_name", Type::String),
        optional("proxy_user_password", Type::String),
        optional("script_path", Type::String),
        optional("target_platform", Type::String),
        optional("timeout", Type::String),
        optional("type", Type::String),
        optional("use_ntlm", Type::Bool),
        optional("user", Type::String),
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
    /// Returns the connection that the provisioner uses. `outer` is the `connection` block of the enclosing resource or
    /// `removed` block. An argument in the provisioner's own block overrides the same argument in `outer`.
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
