//! Converts Terraform-style arguments for clap: single dashes, Boolean flag values, `-chdir` and `TF_CLI_ARGS`.
//!
//! Behavior reference: Terraform `main.go`.

use std::{collections::BTreeMap, ffi::OsString, path::PathBuf};

use clap::{Arg, ArgAction};

use super::shared::parse_bool;

/// Adds arguments to every command. `TF_CLI_ARGS_<command>` adds them to one.
const ARGS_VARIABLE: &str = "TF_CLI_ARGS";

/// Commands that have subcommands.
const GROUPS: [&str; 3] = ["state", "workspace", "providers"];

/// The arguments to parse, and the directory to change to first.
pub(crate) struct Arguments {
    pub(crate) chdir: Option<PathBuf>,
    pub(crate) words: Vec<OsString>,
}

impl Arguments {
    /// Extracts `-chdir` and inserts the arguments from the environment. The first of `words` is the program.
    pub(crate) fn expand(
        mut words: Vec<OsString>,
        environment: impl Fn(&str) -> Option<OsString>,
    ) -> Result<Self, String> {
        let chdir = take_chdir(&mut words)?;
        if let Some((index, name)) = find_command(&words) {
            let per_command = format!("{ARGS_VARIABLE}_{}", name.replace([' ', '-'], "_"));
            let mut extra = Vec::new();
            for variable in [per_command.as_str(), ARGS_VARIABLE] {
                let Some(text) = environment(variable) else {
                    continue;
                };
                let text = text.to_str().ok_or_else(|| not_unicode(variable))?;
                let parsed = split(text)
                    .ok_or_else(|| format!("Failed to parse {variable}: a closing quote is missing."))?;
                extra.extend(parsed.into_iter().map(OsString::from));
            }
            words.splice(index..index, extra);
        }
        Ok(Self {
            chdir,
            words: with_two_dashes(words),
        })
    }
}

/// The error for an environment variable that cannot be ignored. It omits the value, which may be a secret.
pub(crate) fn not_unicode(name: &str) -> String {
    format!("The environment variable {name} is not valid UTF-8. Correct its encoding or unset it.")
}

/// Gives Boolean flags Go's semantics: `--json=true` becomes `--json`, `--json=false` is removed, and the last
/// occurrence wins.
pub(crate) fn normalize_flags(words: Vec<OsString>, cli: &clap::Command) -> Result<Vec<OsString>, String> {
    let mut command = cli;
    let mut global_args: Vec<&Arg> = Vec::new();
    // The name of the flag at each index, and for each name, the index and value of its last occurrence.
    let mut flag_names = BTreeMap::new();
    let mut last_occurrence = BTreeMap::new();
    for (index, word) in words.iter().enumerate().skip(1) {
        let Some(text) = word.to_str() else { continue };
        if text == "--" {
            break;
        }
        let Some(flag) = text.strip_prefix("--") else {
            if let Some(subcommand) = command.find_subcommand(text) {
                global_args.extend(command.get_arguments().filter(|arg| arg.is_global_set()));
                command = subcommand;
            }
            continue;
        };

        let (name, value) = match flag.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (flag, None),
        };
        // A flag with an environment variable is left alone: removing `--flag=false` would let the variable enable it.
        let is_matching_flag = |arg: &Arg| {
            let is_flag = matches!(arg.get_action(), ArgAction::SetTrue) && arg.get_env().is_none();
            is_flag && arg.get_long() == Some(name)
        };
        if !command
            .get_arguments()
            .chain(global_args.iter().copied())
            .any(is_matching_flag)
        {
            continue;
        }

        let is_set = value
            .map_or(Ok(true), parse_bool)
            .map_err(|reason| format!("Invalid option {text}: {reason}."))?;
        flag_names.insert(index, name.to_owned());
        last_occurrence.insert(name.to_owned(), (index, is_set));
    }

    // Copy the words. Of each flag, only the last occurrence remains, and only if it is true.
    let mut normalized = Vec::new();
    for (index, word) in words.into_iter().enumerate() {
        match flag_names.get(&index) {
            None => normalized.push(word),
            Some(name) if last_occurrence.get(name) == Some(&(index, true)) => {
                normalized.push(format!("--{name}").into())
            }
            Some(_) => {}
        }
    }
    Ok(normalized)
}

/// Removes a `-chdir=DIR` that precedes the command, and returns the directory.
fn take_chdir(words: &mut Vec<OsString>) -> Result<Option<PathBuf>, String> {
    let mut options = words
        .iter()
        .enumerate()
        .skip(1)
        .take_while(|(_, word)| word.as_encoded_bytes().starts_with(b"-"));
    let found = options.find_map(|(index, word)| {
        let option = word.to_str()?.trim_start_matches('-');
        let (name, dir) = option.split_once('=').unwrap_or((option, ""));
        (name == "chdir").then_some((index, dir))
    });

    match found {
        None => Ok(None),
        Some((_, "")) => Err("-chdir requires an equals sign and a directory: -chdir=DIR.".to_owned()),
        Some((index, dir)) => {
            let dir = PathBuf::from(dir);
            words.remove(index);
            Ok(Some(dir))
        }
    }
}

/// Returns the index after the command and its subcommand, and their names.
fn find_command(words: &[OsString]) -> Option<(usize, String)> {
    let is_positional = |index: &usize| {
        !words
            .get(*index)
            .is_some_and(|word| word.to_string_lossy().starts_with('-'))
    };
    let index = (1..words.len()).find(is_positional)?;
    let name = words.get(index)?.to_str()?;

    let subcommand = words.get(index + 1).and_then(|word| word.to_str());
    match subcommand.filter(|subcommand| GROUPS.contains(&name) && !subcommand.starts_with('-')) {
        Some(subcommand) => Some((index + 2, format!("{name} {subcommand}"))),
        None => Some((index + 1, name.to_owned())),
    }
}

/// Splits text into words, with a shell's quotes and backslashes. Returns `None` if a quote is not closed.
fn split(text: &str) -> Option<Vec<String>> {
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    let mut rest = text.chars();
    while let Some(next) = rest.next() {
        match (quote, next) {
            (Some(end), _) if next == end => quote = None,
            (None, '\'' | '"') => {
                quote = Some(next);
                word.get_or_insert_default();
            }
            (None | Some('"'), '\\') => word.get_or_insert_default().extend(rest.next()),
            (None, _) if next.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(next),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

/// Converts long options such as `-json` to `--json`. Single-letter options are unchanged.
fn with_two_dashes(words: Vec<OsString>) -> Vec<OsString> {
    let add_dash = |word: OsString| match word.to_str().and_then(|text| text.strip_prefix('-')) {
        Some(name) if name.len() > 1 && name.starts_with(|first: char| first.is_ascii_alphabetic()) => {
            format!("--{name}").into()
        }
        _ => word,
    };
    words.into_iter().map(add_dash).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(command_line: &str, environment: &[(&str, &str)]) -> Result<(Option<PathBuf>, String), String> {
        let command_line = command_line.split_whitespace().map(OsString::from).collect();
        let value = |name: &str| {
            let found = environment.iter().find(|(known, _)| *known == name);
            found.map(|(_, value)| OsString::from(value))
        };
        let Arguments { chdir, words } = Arguments::expand(command_line, value)?;
        let words: Vec<String> = words
            .iter()
            .map(|word| word.to_string_lossy().into_owned())
            .collect();
        Ok((chdir, words.join("|")))
    }

    #[test]
    fn environment_arguments_are_inserted_after_the_command() {
        let check = |command_line: &str, environment: &[(&str, &str)], expected: &str| {
            assert_eq!(
                words(command_line, environment).unwrap(),
                (None, expected.to_owned())
            );
        };
        let all = ("TF_CLI_ARGS", "-no-color");
        check("ashlar plan -json", &[all], "ashlar|plan|--no-color|--json");
        check(
            "ashlar -no-color plan x",
            &[("TF_CLI_ARGS_plan", "-var 'a=b c'")],
            "ashlar|--no-color|plan|--var|a=b c|x",
        );
        let arg = ("TF_CLI_ARGS_state_replace_provider", "-auto-approve");
        check(
            "ashlar state replace-provider a b",
            &[all, arg],
            "ashlar|state|replace-provider|--auto-approve|--no-color|a|b",
        );
        check("ashlar apply", &[("TF_CLI_ARGS_plan", "-json")], "ashlar|apply");
        check("ashlar", &[all], "ashlar");
        check(
            "ashlar plan",
            &[("TF_CLI_ARGS", r#"a\ b "c \"d" '' e"f"g"#)],
            r#"ashlar|plan|a b|c "d||efg"#,
        );
        assert!(
            words("ashlar plan", &[("TF_CLI_ARGS", "'a")])
                .unwrap_err()
                .contains("TF_CLI_ARGS")
        );
    }

    #[test]
    fn boolean_flags_have_go_semantics() {
        use clap::CommandFactory;
        let cli = crate::args::Cli::command();
        let normalized = |command_line: &str| {
            let words = words(&format!("ashlar {command_line}"), &[]).unwrap().1;
            let words = words.split('|').map(OsString::from).collect();
            normalize_flags(words, &cli).map(|words| {
                let words: Vec<String> = words
                    .iter()
                    .map(|word| word.to_string_lossy().into_owned())
                    .collect();
                words[1..].join(" ")
            })
        };
        let check = |command_line: &str, expected: &str| {
            assert_eq!(normalized(command_line).unwrap(), expected, "{command_line}")
        };
        check("plan -refresh-only=true -json=1", "plan --refresh-only --json");
        check("apply -auto-approve=true x", "apply --auto-approve x");
        check("plan -compact-warnings=false -json=F x", "plan x");
        check("-no-color=true plan -no-color", "plan --no-color");
        check(
            "plan -json=false -json -destroy -json=true",
            "plan --destroy --json",
        );
        check("plan -json -json=false", "plan");
        check("state mv -dry-run=true a b", "state mv --dry-run a b");
        check("providers lock -no-color=false", "providers lock");
        // Anything that is not a flag of this command is left to clap.
        check("plan -dry-run=true", "plan --dry-run=true");
        check(
            "plan -refresh=false -var=a=true",
            "plan --refresh=false --var=a=true",
        );
        check("import a.b -- --json=true", "import a.b -- --json=true");
        check("init -upgrade=true", "init --upgrade=true");
        assert!(
            normalized("plan -json=maybe")
                .unwrap_err()
                .starts_with("Invalid option --json=maybe")
        );
    }

    #[test]
    fn chdir_must_precede_the_command() {
        let check = |command_line: &str, dir: Option<&str>, expected: &str| {
            let found = words(command_line, &[]).unwrap();
            assert_eq!(
                found,
                (dir.map(PathBuf::from), expected.to_owned()),
                "{command_line}"
            );
        };
        check("ashlar -chdir=a/b plan", Some("a/b"), "ashlar|plan");
        check(
            "ashlar --no-color --chdir=x plan",
            Some("x"),
            "ashlar|--no-color|plan",
        );
        check("ashlar plan -chdir=x", None, "ashlar|plan|--chdir=x");
        assert!(words("ashlar -chdir x plan", &[]).is_err());
        assert!(words("ashlar -chdir= plan", &[]).is_err());
    }
}
