//! The names of Terraform workspaces, for both stores.

/// Whether `name` is a valid workspace name. It must be safe as a directory name and as a URL path segment.
#[cfg_attr(not(unix), expect(unreachable_pub, reason = "only the file store exports it"))]
pub fn is_workspace_name(name: &str) -> bool {
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~$&+=:@".contains(&byte);
    !name.is_empty() && name.bytes().all(plain) && name != "." && name != ".."
}
