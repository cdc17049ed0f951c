//! Paths inside a source: relative, normalized and separated by slashes. The top directory is `.`.

/// The prefix of the paths of the files in `directory`.
pub fn prefix(directory: &str) -> String {
    if directory == "." {
        String::new()
    } else {
        format!("{directory}/")
    }
}

/// The directories above `path`, except the top directory.
pub fn parents(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').map(|(end, _)| &path[..end])
}

/// The part of `path` below `directory`, or `None` if it is elsewhere.
pub fn relative_to<'a>(path: &'a str, directory: &str) -> Option<&'a str> {
    match path.strip_prefix(&*prefix(directory)) {
        None if path == directory => Some("."),
        rest => rest,
    }
}

/// Resolves the name of a file relative to `directory`. Returns `None` unless it is a valid path inside the source.
pub fn source_path(directory: &str, name: &str) -> Option<String> {
    let is_valid = !name.is_empty() && !name.starts_with('/') && !name.contains(char::is_control);
    let path = ashlar_config::source::clean(&format!("{directory}/{name}"));
    (is_valid && path != "." && !escapes(&path)).then_some(path)
}

/// Whether a normalized path leaves the directory in which it starts.
pub fn escapes(path: &str) -> bool {
    path == ".." || path.starts_with("../")
}
