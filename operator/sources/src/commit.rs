//! The metadata of a git commit, read from the object that a download already contains.

use gix_object::CommitRefIter;
use serde::{Deserialize, Serialize};

const MAX_CHARACTERS: usize = 200;

/// What a commit says about itself. The text is unverified, and may contain control characters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CommitMetadata {
    /// The first line of the message, shortened to 200 characters.
    pub subject: Option<String>,
    /// The name of the author, without the email address.
    pub author: Option<String>,
    /// The ID of the first parent.
    pub parent: Option<String>,
}

impl CommitMetadata {
    /// Reads the metadata from a raw commit object. A malformed part is omitted, because the files are usable without it.
    pub(crate) fn parse(object: &[u8]) -> Self {
        let fields = || CommitRefIter::from_bytes(object, gix_hash::Kind::Sha1);
        Self {
            subject: fields().message().ok().and_then(|message| first_line(message)),
            author: fields().author().ok().and_then(|author| first_line(author.name)),
            parent: fields().parent_ids().next().map(|id| id.to_string()),
        }
    }
}

/// The first line that is not empty, shortened to [`MAX_CHARACTERS`].
fn first_line(bytes: &[u8]) -> Option<String> {
    // A character has at most four bytes, so this prefix shows whether the line is too long.
    let bytes = bytes.trim_ascii_start();
    let prefix = &bytes[..bytes.len().min(4 * (MAX_CHARACTERS + 1))];
    let text = String::from_utf8_lossy(prefix);

    let line = text.lines().next()?.trim_end();
    if line.chars().count() <= MAX_CHARACTERS {
        return Some(line.to_owned());
    }
    Some(line.chars().take(MAX_CHARACTERS - 1).chain(['…']).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_message_gives_at_most_one_short_line() {
        let [first, second] = ["1", "2"].map(|digit| digit.repeat(40));
        let header = format!(
            "tree {first}\nparent {first}\nparent {second}\nauthor Zoë <z@a.test> 1 +0000\n\
             committer Bot <b@a.test> 1 +0000\ngpgsig a\n \n b\n\n"
        );
        let (long, shortened) = ("𝄞".repeat(5000), "𝄞".repeat(199) + "…");
        for (message, subject) in [
            (&b"\nAdd a bucket\r\n\nDetails\n"[..], Some("Add a bucket")),
            (b"caf\xe9", Some("caf\u{fffd}")),
            (long.as_bytes(), Some(&*shortened)),
            (b"", None),
        ] {
            let parsed = CommitMetadata::parse(&[header.as_bytes(), message].concat());
            assert_eq!(parsed.subject.as_deref(), subject);
            assert_eq!(
                (parsed.author.as_deref(), parsed.parent.as_ref()),
                (Some("Zoë"), Some(&first))
            );
        }
        let malformed = CommitMetadata::parse(format!("tree {first}\nauthor\n").as_bytes());
        assert_eq!((malformed.author, malformed.parent), (None, None));
    }
}
