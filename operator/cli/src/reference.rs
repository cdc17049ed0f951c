//! Generates the command reference pages from the clap definitions, and fails if a committed page is out of date.

use std::collections::BTreeMap;

use clap::{Arg, Command, CommandFactory, builder::StyledStr};

use crate::args;

const INTRODUCTION: &str = "\
# CLI reference

<!-- Generated. To update: UPDATE_EXPECT=1 cargo test -p ashlar-cli --lib reference -->

This page lists every command and option. For an introduction, see [The command line](../command-line.md).
";
const PLUGIN_INTRODUCTION: &str = "\
# kubectl plugin reference

<!-- Generated. To update: UPDATE_EXPECT=1 cargo test -p ashlar-cli --lib reference -->

This page lists every command and option of `kubectl ashlar`. See [Installation](../installation.md#kubectl-plugin) to set it up.
Unless a command describes it, `<NAME>` is the name of the Workspace.
";
/// This row is omitted from the tables, because `PLUGIN_INTRODUCTION` explains `<NAME>` once for all commands.
const WORKSPACE_ROW: &str = "| `<NAME>` | Name of the Workspace. |\n";
const TABLE_HEADER: &str = "\n| Argument | Description |\n|---|---|\n";
/// An option that is identical in this many commands is described once, under "Shared options".
const SHARED_THRESHOLD: usize = 3;

fn descendants(command: &Command) -> Vec<&Command> {
    command
        .get_subcommands()
        .filter(|child| !child.is_hide_set() && child.get_name() != "help")
        .flat_map(|child| std::iter::once(child).chain(descendants(child)))
        .collect()
}

fn own_arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command
        .get_arguments()
        .filter(|arg| !arg.is_hide_set() && !arg.is_global_set() && arg.get_id() != "help")
}

/// Joins help text into one paragraph and restores the final period that clap removes.
fn paragraph(help: &StyledStr) -> String {
    format!("{}.", help.to_string().replace("\n\n", " ").trim_end_matches('.'))
}

fn row(arg: &Arg) -> String {
    let help = arg.get_long_help().or(arg.get_help());
    let mut description = paragraph(help.unwrap_or_else(|| panic!("{arg} has no help text")));
    let mut append = |label: &str, values: Vec<String>| {
        if values.iter().any(|value| !value.is_empty()) {
            description += &format!(" {label}: `{}`.", values.join("`, `"));
        }
    };
    if arg.get_action().takes_values() {
        let values = arg.get_possible_values();
        append(
            "Values",
            values.iter().map(|value| value.get_name().to_owned()).collect(),
        );
        let defaults = arg.get_default_values().iter();
        append(
            "Default",
            defaults.map(|value| value.display().to_string()).collect(),
        );
    }
    let aliases = arg.get_visible_aliases().unwrap_or_default();
    append(
        "Alias",
        aliases.iter().map(|alias| format!("--{alias}")).collect(),
    );
    append(
        "Environment",
        Vec::from_iter(arg.get_env().map(|name| name.display().to_string())),
    );
    let short = arg
        .get_short()
        .map(|short| format!("-{short}, "))
        .unwrap_or_default();
    format!("| `{short}{arg}` | {} |\n", description.replace('|', "\\|"))
}

fn section(command: &Command, shared_rows: &BTreeMap<String, usize>) -> String {
    let name = command.get_bin_name().unwrap();
    let about = paragraph(command.get_long_about().or(command.get_about()).unwrap());
    let mut text = format!("\n## {name}\n\n{about}\n");
    text.extend(
        command
            .get_visible_aliases()
            .map(|alias| format!("Alias: `{alias}`.\n")),
    );
    if command.get_positionals().next().is_some() {
        let usage = command.clone().render_usage().to_string();
        text += &format!("Usage: `{}`\n", usage.trim_start_matches("Usage: "));
    }
    let (shared, own): (Vec<_>, Vec<_>) = own_arguments(command)
        .filter(|arg| row(arg) != WORKSPACE_ROW)
        .partition(|arg| shared_rows.contains_key(&row(arg)));
    if !own.is_empty() {
        text += TABLE_HEADER;
        text.extend(own.into_iter().map(row));
    }
    if !shared.is_empty() {
        let names: Vec<_> = shared.into_iter().filter_map(Arg::get_long).collect();
        text += &format!(
            "\n[Shared options](#shared-options): `--{}`\n",
            names.join("`, `--")
        );
    }
    text
}

#[test]
fn reference_page_is_current() {
    check_page(args::Cli::command(), INTRODUCTION, "cli-reference.md");
}

#[test]
fn plugin_reference_is_current() {
    check_page(ashlar_plugin::command(), PLUGIN_INTRODUCTION, "kubectl-plugin.md");
}

fn check_page(mut root: Command, introduction: &str, file: &str) {
    root.build();
    let commands = descendants(&root);
    let mut shared_rows = BTreeMap::new();
    let arguments = commands.iter().copied().flat_map(own_arguments);
    for option in arguments.filter(|arg| !arg.is_positional()) {
        *shared_rows.entry(row(option)).or_default() += 1;
    }
    shared_rows.retain(|_, uses: &mut usize| *uses >= SHARED_THRESHOLD);

    let mut page = format!("{introduction}\n## Global options\n{TABLE_HEADER}");
    page.extend(root.get_arguments().filter(|arg| arg.is_global_set()).map(row));
    if !shared_rows.is_empty() {
        page += "\n## Shared options\n\nEach command lists the shared options that it accepts.\n";
        page += TABLE_HEADER;
        page.extend(shared_rows.keys().map(String::as_str));
    }
    page.extend(commands.iter().map(|command| section(command, &shared_rows)));
    let path = format!("{}/../../docs/reference/{file}", env!("CARGO_MANIFEST_DIR"));
    expect_test::expect_file![path].assert_eq(&page);
}
