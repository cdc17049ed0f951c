//! Reads the submodules that a package declares in `.gitmodules`.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, Read},
    path::Path,
};

const MAX_GITMODULES_BYTES: u64 = 1 << 20;

/// The relative paths of the Git submodules that a package declares but does not contain.
pub fn missing_submodules(package: &Path) -> io::Result<Vec<String>> {
    let path = package.join(".gitmodules");
    if !path.is_file() {
        return Ok(Vec::new());
    }

    let mut text = Vec::new();
    File::open(path)?
        .take(MAX_GITMODULES_BYTES)
        .read_to_end(&mut text)?;

    let is_inside = |path: &String| path.split('/').all(|name| !matches!(name, "" | "." | ".."));
    let has_files =
        |path: &String| fs::read_dir(package.join(path)).is_ok_and(|mut entries| entries.next().is_some());
    let declared = submodule_urls(&String::from_utf8_lossy(&text)).into_keys();
    Ok(declared
        .filter(|path| is_inside(path) && !has_files(path))
        .collect())
}

/// Parses a `.gitmodules` file into URLs by path.
pub(crate) fn submodule_urls(text: &str) -> BTreeMap<String, String> {
    let mut urls = BTreeMap::new();
    let mut path = None;
    let mut url = None;
    // A section is complete at the next section header. The appended `[` completes the last section.
    for line in text.lines().map(str::trim).chain(["["]) {
        if line.starts_with('[') {
            if let (Some(path), Some(url)) = (path.take(), url.take()) {
                urls.entry(path).or_insert(url);
            }
        } else if let Some((key, value)) = line.split_once('=') {
            let value = value.trim().trim_matches('"').to_owned();
            match key.trim() {
                "path" => path = Some(value),
                "url" => url = Some(value),
                _ => {}
            }
        }
    }
    urls
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gitmodules_files_are_parsed() {
        let text = "[submodule \"a\"]\n\tpath = lib/a\n\turl = ../a.git\n[submodule \"b\"]\nurl=https://h.test/b\n  path = \"b\"\n[x]\npath = c\n";
        let want =
            [("lib/a", "../a.git"), ("b", "https://h.test/b")].map(|(a, b)| (a.to_owned(), b.to_owned()));
        assert_eq!(submodule_urls(text), want.into());
    }
}
