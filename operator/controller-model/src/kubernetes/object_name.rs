//! Names for the objects that belong to a Workspace.

/// Leaves room for a suffix within the limit of 253 characters.
const MAX_PREFIX_CHARS: usize = 230;

/// The start of a Workspace's name, to which a hyphen and a suffix can be appended.
pub fn name_prefix(workspace: &str) -> &str {
    workspace[..workspace.floor_char_boundary(MAX_PREFIX_CHARS)].trim_end_matches(['.', '-'])
}
