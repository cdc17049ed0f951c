//! Describes the blocks of query files, which do not affect plans.

use super::{Chapter, row};

pub(super) const CHAPTERS: &[Chapter] = &[
    Chapter {
        block: "query file",
        schema: "",
        about: "The blocks allowed in the root module's `*.tfquery.hcl` and `*.tfquery.json` files. Only \
                 `ashlar query` reads these files.",
        has_custom_decoder: false,
        example: "",
        rows: &[
            row("list", "See below."),
            row("provider", "As in a module."),
            row("variable", "As in a module."),
            row("locals", "As in a module."),
        ],
    },
    Chapter {
        block: "list",
        schema: "",
        about: "Lists existing objects of a resource type, including unmanaged ones.",
        has_custom_decoder: false,
        example: "",
        rows: &[
            row("count", ""),
            row("for_each", ""),
            row("provider", "Required."),
            row("include_resource", ""),
            row("limit", ""),
            row("config", "Defined by the provider's schema."),
        ],
    },
];
