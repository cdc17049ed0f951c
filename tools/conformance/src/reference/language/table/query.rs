//! Query files, which no plan reads.

use super::{Chapter, ENGINE, EXPAND, PASSING, REPEAT, row};

const LISTS: &str = "plan/src/walk/lists.rs";

pub(super) const CHAPTERS: &[Chapter] = &[
    Chapter {
        block: "query file",
        schema: "",
        about: "The blocks allowed in the root module's `*.tfquery.hcl` and `*.tfquery.json` files. Only \
                 `ashlar query` reads these files.",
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
        about: "Lists existing objects of a resource type, including unmanaged ones.",
        read: "",
        example: "",
        rows: &[
            row("count", REPEAT, EXPAND, ""),
            row("for_each", REPEAT, EXPAND, ""),
            row("provider", PASSING, ENGINE, "Required."),
            row("include_resource", LISTS, LISTS, ""),
            row("limit", LISTS, LISTS, ""),
            row("config", LISTS, LISTS, "Defined by the provider's schema."),
        ],
    },
];
