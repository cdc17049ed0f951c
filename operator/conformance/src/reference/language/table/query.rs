//! Query files, which no plan reads.

use super::{Chapter, ENGINE, EXPAND, PASSING, REPEAT, row};

const LISTS: &str = "plan/src/walk/lists.rs";

pub(super) const CHAPTERS: &[Chapter] = &[
    Chapter {
        block: "query file",
        schema: "",
        about: "What stands in `*.tfquery.hcl` and `*.tfquery.json` of the root module. Only `ashlar query` reads them.",
        read: "",
        example: "",
        rows: &[
            row("list", "", "", "See below."),
            row("provider", "", "", "As in a module."),
            row("variable", "", "", "As in a module."),
            row("locals", "", "", "As in a module."),
        ],
    },
    Chapter {
        block: "list",
        schema: "",
        about: "Asks a provider for the objects of a type that exist, whoever made them.",
        read: "",
        example: "",
        rows: &[
            row("count", REPEAT, EXPAND, ""),
            row("for_each", REPEAT, EXPAND, ""),
            row("provider", PASSING, ENGINE, "Must be given."),
            row("include_resource", LISTS, LISTS, ""),
            row("limit", LISTS, LISTS, ""),
            row("config", LISTS, LISTS, "By the provider's schema."),
        ],
    },
];
