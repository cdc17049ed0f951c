//! The arguments with which `plan`, `approve` and `reject` select plans.

use anyhow::bail;

use crate::names;

#[derive(clap::Args)]
pub(crate) struct Selection {
    /// Name of the Workspace. With --pull-request, give several, or none for all affected Workspaces.
    #[arg(id = "name", value_name = "NAME", value_parser = names::parse, required_unless_present = "pull_request")]
    pub(crate) names: Vec<String>,
    /// Number of a pull request. Selects its previews instead of the Workspace's own plan.
    #[arg(long, value_name = "NUMBER", value_parser = parse_number)]
    pub(crate) pull_request: Option<i64>,
}

impl Selection {
    /// The Workspace of a command without `--pull-request`.
    pub(crate) fn single(&self) -> anyhow::Result<&str> {
        match self.names.as_slice() {
            [name] => Ok(name),
            _ => bail!("Name one Workspace. Several names need --pull-request."),
        }
    }
}

pub(crate) fn parse_number(text: &str) -> Result<i64, &'static str> {
    let number = text.parse::<i64>().ok().filter(|number| *number > 0);
    number.ok_or("expected the number of a pull request, such as 12")
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use crate::args::Cli;

    #[test]
    fn only_a_pull_request_makes_the_name_optional() {
        let digest = format!("--digest sha256:{}", "a".repeat(64));
        let commit = "a".repeat(40);
        for (words, is_valid) in [
            ("plan".to_owned(), false),
            ("plan app".to_owned(), true),
            ("plan --pull-request 12".to_owned(), true),
            ("plan app --pull-request 0".to_owned(), false),
            ("approve --pull-request 12 --yes".to_owned(), false),
            (
                format!("approve a b --pull-request 12 {digest} {digest} --yes"),
                true,
            ),
            ("logs app --pull-request 12 --run a".to_owned(), false),
            (format!("preview app --pull-request 12 --commit {commit}"), true),
            (
                format!("preview app --pull-request 12 --commit {commit:.12}"),
                false,
            ),
        ] {
            let arguments = ["kubectl-ashlar"].into_iter().chain(words.split(' '));
            assert_eq!(Cli::try_parse_from(arguments).is_ok(), is_valid, "{words}");
        }
    }
}
