//! Functions on files and Unix paths.
//!
//! Files are accessed only through [`crate::FunctionContext`]. Errors never contain a sensitive path.
//!
//! `path` has the operations on path strings. For `fileset`, `glob` searches the directories, and `wildcard` matches one
//! file name.

mod glob;
pub(crate) mod path;
mod wildcard;

use ashlar_value::{Type, Value};

use crate::{
    Args, Builtin, Code, FileAccess, FileError, FileKind, FuncError, Purity, Ty, TypeRule,
    budget::limits::unavailable_error,
    builtin::{Param, RETURNS_STRING, text},
    families::digest,
    families::encoding::base64,
    support::explain,
};

use self::glob::GlobError;

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "abspath",
        doc: "Converts a path to a normalized absolute path. The path does not need to exist.",
        params: &[text("path")],
        examples: &[r#"abspath("/a/./b//c") == "/a/b/c""#],
        code: Code::Run(absolute_path),
        ..RETURNS_STRING
    },
    Builtin {
        name: "basename",
        doc: "Returns the last component of a path.",
        params: &[text("path")],
        examples: &[
            r#"basename("charts/web/values.yaml") == "values.yaml""#,
            r#"basename("/") == "/""#,
        ],
        code: Code::Run(|args| Ok(Value::string(path::base(args.text(0)?)))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "dirname",
        doc: "Returns a path without its last component.",
        params: &[text("path")],
        examples: &[
            r#"dirname("charts/web/values.yaml") == "charts/web""#,
            r#"dirname("values.yaml") == ".""#,
        ],
        code: Code::Run(|args| Ok(Value::string(path::dir(args.text(0)?)))),
        ..RETURNS_STRING
    },
    Builtin {
        name: "file",
        doc: "Reads a UTF-8 file and returns its contents.",
        params: PATH,
        examples: &[r#"!can(file("no/such/file"))"#],
        code: Code::Run(file),
        ..FILE
    },
    Builtin {
        name: "filebase64",
        doc: "Reads a file and returns its contents encoded as base64.",
        params: PATH,
        examples: &[r#"!can(filebase64("no/such/file"))"#],
        code: Code::Run(|args| {
            args.with_text(Type::String, |path| {
                let bytes = read(args, path).map_err(|reason| FuncError::argument(0, reason))?;
                Ok(Value::string(base64(&bytes)))
            })
        }),
        ..FILE
    },
    Builtin {
        name: "filebase64sha256",
        doc: "Returns the SHA-256 digest of a file, base64-encoded.",
        examples: &[r#"!can(filebase64sha256("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| base64(&digest::sha256(bytes)))),
        ..FILE
    },
    Builtin {
        name: "filebase64sha512",
        doc: "Returns the SHA-512 digest of a file, base64-encoded.",
        examples: &[r#"!can(filebase64sha512("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| base64(&digest::sha512(bytes)))),
        ..FILE
    },
    Builtin {
        name: "fileexists",
        doc: "Returns true if a regular file exists at a path. Fails if the path is a directory or special file.",
        params: PATH,
        result: TypeRule::Is(Ty::Bool),
        examples: &[r#"!fileexists("no/such/file")"#],
        code: Code::Run(file_exists),
        ..FILE
    },
    Builtin {
        name: "filemd5",
        doc: "Returns the MD5 digest of a file, in hexadecimal.",
        examples: &[r#"!can(filemd5("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| hex::encode(digest::md5(bytes)))),
        ..FILE
    },
    Builtin {
        name: "fileset",
        doc: "Returns the relative paths of the files in a directory that match a pattern. Supports \
            `*`, `**`, `?`, `{a,b}` and `[a-z]`.",
        params: &[
            text("path").allow_unknown().allow_marked(),
            text("pattern").allow_unknown().allow_marked(),
        ],
        result: TypeRule::Is(Ty::Set(&Ty::String)),
        examples: &[r#"length(fileset("no/such/folder", "*")) == 0"#],
        code: Code::Run(file_set),
        ..FILE
    },
    Builtin {
        name: "filesha1",
        doc: "Returns the SHA-1 digest of a file, in hexadecimal.",
        examples: &[r#"!can(filesha1("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| hex::encode(digest::sha1(bytes)))),
        ..FILE
    },
    Builtin {
        name: "filesha256",
        doc: "Returns the SHA-256 digest of a file, in hexadecimal.",
        examples: &[r#"!can(filesha256("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| hex::encode(digest::sha256(bytes)))),
        ..FILE
    },
    Builtin {
        name: "filesha512",
        doc: "Returns the SHA-512 digest of a file, in hexadecimal.",
        examples: &[r#"!can(filesha512("no/such/file"))"#],
        code: Code::Run(|args| hash(args, |bytes| hex::encode(digest::sha512(bytes)))),
        ..FILE
    },
    Builtin {
        name: "pathexpand",
        doc: "Replaces a leading `~` in a path with the home directory.",
        params: &[text("path")],
        examples: &[r#"pathexpand("/etc/hosts") == "/etc/hosts""#],
        code: Code::Run(|args| {
            Ok(Value::string(
                expand_home(args, args.text(0)?).map_err(FuncError::call)?,
            ))
        }),
        ..RETURNS_STRING
    },
];

/// Defaults for a function that reads the file at a path and returns a string.
const FILE: Builtin = Builtin {
    params: &[text("path")],
    purity: Purity::Files,
    ..RETURNS_STRING
};

/// The parameter of the functions that use [`Args::with_text`], which handles unknown and marked paths.
const PATH: &[Param] = &[text("path").allow_unknown().allow_marked()];

fn absolute_path(args: &Args<'_>) -> Result<Value, FuncError> {
    let input = args.text(0)?;
    if input.starts_with('/') {
        return Ok(Value::string(path::clean(input)));
    }

    let cwd = args
        .context()
        .cwd()
        .map_err(|error| FuncError::call(error.to_string()))?;
    Ok(Value::string(path::join(&cwd, input)))
}

fn file(args: &Args<'_>) -> Result<Value, FuncError> {
    args.with_text(Type::String, |path| {
        let bytes = read(args, path).map_err(|reason| FuncError::argument(0, reason))?;
        let text = String::from_utf8(bytes).map_err(|error| {
            let quoted = args.quote(0, path);
            let reason = args.redact(0, explain::invalid_utf8(&error));
            FuncError::call(format!(
                "file {quoted} is not UTF-8: {reason}; convert it or use filebase64"
            ))
        })?;
        Ok(Value::string(text))
    })
}

/// Replaces a leading `~` or `~/` with the home directory.
fn expand_home(args: &Args<'_>, path: &str) -> Result<String, String> {
    match path.strip_prefix('~') {
        None => Ok(path.to_owned()),
        Some(rest) if rest.is_empty() || rest.starts_with('/') => {
            let home = args
                .context()
                .home()
                .map_err(|error| format!("cannot determine the home directory: {error}"))?;
            Ok(path::join(&home, rest))
        }
        Some(_) => Err("paths of the form ~user are not supported; use an absolute path".to_owned()),
    }
}

fn resolve(args: &Args<'_>, path: &str) -> Result<String, String> {
    Ok(path::clean(&expand_home(args, path)?))
}

/// A run can receive only a part of the source. This ends the run if `access` is outside that part, because any result
/// would be a guess. It fails the run's budget as well as the call, because `try` could catch an ordinary error.
fn require_available(args: &Args<'_>, access: FileAccess<'_>) -> Result<(), String> {
    let Err(reason) = args.context().check_available(access) else {
        return Ok(());
    };

    let (FileAccess::Read(path) | FileAccess::Exists(path) | FileAccess::Search(path)) = access;
    let redact = |text: String| match access {
        FileAccess::Search(_) => args.redact(0, args.redact(1, text)),
        FileAccess::Read(_) | FileAccess::Exists(_) => args.redact(0, text),
    };
    if let Some(budget) = args.context().budget() {
        let path = redact(format!("{path:?}"));
        budget.fail(unavailable_error(format!("Cannot access {path}. {reason}")));
    }
    Err(reason)
}

fn read(args: &Args<'_>, path: &str) -> Result<Vec<u8>, String> {
    let resolved = resolve(args, path)?;
    require_available(args, FileAccess::Read(&resolved))?;

    args.context().read_file(&resolved).map_err(|error| match error {
        FileError::Absent => format!(
            "file {} does not exist; the file must be part of the configuration, not created by a \
                 resource during apply",
            args.quote(0, path)
        ),
        FileError::Failed(reason) | FileError::Refused(reason) => {
            let path = args.quote(0, path);
            let reason = args.redact(0, reason);
            format!("cannot read file {path}: {reason}")
        }
    })
}

fn hash(args: &Args<'_>, digest: fn(&[u8]) -> String) -> Result<Value, FuncError> {
    let bytes = read(args, args.text(0)?).map_err(FuncError::call)?;
    Ok(Value::string(digest(&bytes)))
}

fn file_exists(args: &Args<'_>) -> Result<Value, FuncError> {
    args.with_text(Type::Bool, |path| {
        let resolved = resolve(args, path).map_err(FuncError::call)?;
        require_available(args, FileAccess::Exists(&resolved)).map_err(FuncError::call)?;

        let found = |kind: &str| {
            let path = args.quote(0, path);
            format!("found {kind} at {path}; pass the path of a file instead")
        };
        let message = match args.context().file_kind(&resolved) {
            Ok(FileKind::Regular) => return Ok(Value::bool(true)),
            Err(FileError::Absent) => return Ok(Value::bool(false)),
            Ok(FileKind::Directory) => found("a directory"),
            Ok(FileKind::Other) => found("a special file"),
            Err(error) => format!("cannot access {}: {}", args.quote(0, path), args.redact(0, error)),
        };
        Err(FuncError::call(message))
    })
}

fn file_set(args: &Args<'_>) -> Result<Value, FuncError> {
    let (Some(directory), Some(pattern)) = (args.get(0).as_str(), args.get(1).as_str()) else {
        return Ok(Value::unknown(Type::set(Type::String)).with_marks(args.shallow_marks()));
    };

    let directory = path::clean(directory);
    let search = path::join(&directory, pattern);
    require_available(args, FileAccess::Search(&search)).map_err(FuncError::call)?;

    let files = glob::matches(args.context(), &search).map_err(|error| search_error(args, pattern, error))?;
    let names = files
        .iter()
        .map(|file| path::relative(&directory, file).map(Value::string))
        .collect::<Option<_>>()
        .ok_or_else(|| FuncError::call("a matching path cannot be expressed relative to the directory"))?;
    Ok(Value::set(Type::String, names).with_marks(args.shallow_marks()))
}

fn search_error(args: &Args<'_>, pattern: &str, error: GlobError) -> FuncError {
    let redact = |text: String| args.redact(0, args.redact(1, text));
    FuncError::call(match error {
        GlobError::BadPattern => format!(
            "the pattern {} is malformed or too complex; check its brackets, braces and backslashes",
            args.quote(1, pattern)
        ),
        GlobError::Denied(reason) => redact(reason),
        GlobError::BrokenLink(link) => format!(
            "{} matches the pattern but is a broken symbolic link; remove it or narrow the pattern",
            redact(format!("{link:?}"))
        ),
        GlobError::Memory => return FuncError::memory(),
    })
}
