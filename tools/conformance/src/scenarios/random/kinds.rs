//! The resource types and data sources that the generator uses, with their attributes.

/// The type or purpose of a generated expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Ty {
    Text,
    Number,
    Bool,
    List,
    Map,
    Any,
    /// A condition that is usually true.
    Condition,
    /// The `error_message` of a condition.
    Message,
    /// The `origin` attribute of `kiln_pot`.
    Origin,
    /// The `label` attribute of `kiln_shelf`. The next three variants are its other nested attributes.
    Label,
    Slots,
    Hooks,
    Drawers,
    /// The `slot` attribute of `kilnv5_rack`, which uses the attributes-as-blocks mode.
    AsBlocks,
    /// The value of a variable whose object type has optional attributes.
    OptionalObject,
    /// The `fail` attribute of `kiln_cracked`, which lists the calls that fail.
    FailingCalls,
    /// A random ID that differs between Ashlar and Terraform. Derived values would differ too, so only
    /// `replace_triggered_by` refers to it.
    RandomId,
    /// An expression that is never regenerated. Its attribute is removed when one of its references becomes invalid.
    Fixed,
}

/// Whether the configuration or the provider sets an attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Usage {
    Optional,
    OptionalComputed,
    Required,
    /// Optional, and rarely set by the generator.
    Rare,
    Computed,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Attribute {
    pub(super) name: &'static str,
    pub(super) ty: Ty,
    pub(super) usage: Usage,
    pub(super) sensitive: bool,
}

/// A managed resource type or a data source.
#[derive(Debug)]
pub(super) struct ResourceType {
    pub(super) name: &'static str,
    /// The local name of its provider.
    pub(super) provider: &'static str,
    pub(super) data: bool,
    /// Whether its objects are stored in the world. Such objects have a `name`, and can drift or be imported.
    pub(super) in_world: bool,
    pub(super) attributes: &'static [Attribute],
    /// Whether it accepts the nested blocks `frame`, `bar` and `peg`.
    pub(super) has_rack_blocks: bool,
    /// Relative probability that the generator chooses this type.
    pub(super) weight: usize,
}

const fn attr(name: &'static str, ty: Ty, usage: Usage) -> Attribute {
    Attribute {
        name,
        ty,
        usage,
        sensitive: false,
    }
}

const fn sensitive_attr(name: &'static str, usage: Usage) -> Attribute {
    Attribute {
        name,
        ty: Ty::Text,
        usage,
        sensitive: true,
    }
}

use Ty::{
    Any, AsBlocks, Bool, Drawers, FailingCalls, Hooks, Label, List, Map, Number, Origin, RandomId, Slots,
    Text,
};
use Usage::{Computed, Optional, OptionalComputed, Rare, Required};

const ID: Attribute = attr("id", Text, Computed);

pub(super) const RESOURCE_TYPES: &[ResourceType] = &[
    ResourceType {
        name: "kiln_pot",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("region", Text, Computed),
            attr("revision", Number, Computed),
            attr("glaze", Text, Optional),
            attr("clay", Text, Optional),
            attr("firing_temp", Number, Optional),
            attr("size", Number, OptionalComputed),
            attr("color", Text, OptionalComputed),
            attr("finish", Text, OptionalComputed),
            attr("fired", Bool, Optional),
            attr("mass", Number, Optional),
            attr("tags", Map, Optional),
            attr("parts", List, Optional),
            attr("marks", List, Optional),
            attr("origin", Origin, Optional),
            sensitive_attr("secret", Optional),
            sensitive_attr("token", Computed),
            attr("old_name", Text, Rare),
        ],
        has_rack_blocks: false,
        weight: 30,
    },
    ResourceType {
        name: "kiln_shelf",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("revision", Number, Computed),
            attr("label", Label, Optional),
            attr("slots", Slots, Optional),
            attr("hooks", Hooks, Optional),
            attr("drawers", Drawers, Optional),
            attr("anything", Any, Optional),
            attr("stamp.maker", Text, Computed),
            attr("stamp.batch", Number, Computed),
        ],
        has_rack_blocks: false,
        weight: 12,
    },
    ResourceType {
        name: "kiln_rack",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[ID, attr("note", Text, Optional)],
        has_rack_blocks: true,
        weight: 10,
    },
    ResourceType {
        name: "kiln_glaze",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("recipe", Text, Required),
            attr("checksum", Text, Computed),
            attr("batch", Text, Computed),
            attr("series", Text, Optional),
            attr("writes", Text, Computed),
            attr("protect", Bool, Rare),
            attr("warn", Text, Rare),
        ],
        has_rack_blocks: false,
        weight: 8,
    },
    ResourceType {
        name: "kiln_brick",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("site", Text, OptionalComputed),
            attr("note", Text, Optional),
        ],
        has_rack_blocks: false,
        weight: 6,
    },
    ResourceType {
        name: "kiln_jar",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[ID, attr("volume", Number, Optional)],
        has_rack_blocks: false,
        weight: 5,
    },
    ResourceType {
        name: "kiln_urn",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[ID, attr("volume", Number, Optional), attr("lid", Text, Optional)],
        has_rack_blocks: false,
        weight: 3,
    },
    ResourceType {
        name: "kiln_cracked",
        provider: "kiln",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("note", Text, Optional),
            attr("out", Text, Computed),
            attr("fail", FailingCalls, Rare),
        ],
        has_rack_blocks: false,
        weight: 5,
    },
    ResourceType {
        name: "kilnv5_pot",
        provider: "kilnv5",
        data: false,
        in_world: true,
        attributes: &[
            ID,
            attr("region", Text, Computed),
            attr("revision", Number, Computed),
            attr("glaze", Text, Optional),
            attr("clay", Text, Optional),
            attr("size", Number, OptionalComputed),
            attr("color", Text, OptionalComputed),
            attr("fired", Bool, Optional),
            attr("weight", Number, Optional),
            attr("slug", Text, Optional),
            attr("image", Text, Optional),
            attr("tags", Map, Optional),
            attr("parts", List, Optional),
            attr("marks", List, Optional),
            sensitive_attr("secret", Optional),
            attr("fingerprint", Text, Computed),
        ],
        has_rack_blocks: false,
        weight: 14,
    },
    ResourceType {
        name: "kilnv5_rack",
        provider: "kilnv5",
        data: false,
        in_world: true,
        attributes: &[ID, attr("note", Text, Optional), attr("slot", AsBlocks, Optional)],
        has_rack_blocks: true,
        weight: 6,
    },
    ResourceType {
        name: "kilnv5_brick",
        provider: "kilnv5",
        data: false,
        in_world: true,
        attributes: &[ID, attr("site", Text, Optional), attr("note", Text, Optional)],
        has_rack_blocks: false,
        weight: 3,
    },
    ResourceType {
        name: "terraform_data",
        provider: "terraform",
        data: false,
        in_world: false,
        attributes: &[
            attr("id", RandomId, Computed),
            attr("input", Any, Optional),
            attr("triggers_replace", Any, Optional),
            attr("output", Any, Computed),
        ],
        has_rack_blocks: false,
        weight: 9,
    },
    ResourceType {
        name: "kiln_echo",
        provider: "kiln",
        data: true,
        in_world: false,
        attributes: &[
            attr("input", Text, Required),
            attr("output", Text, Computed),
            attr("region", Text, Computed),
            attr("payload", Any, Optional),
        ],
        has_rack_blocks: false,
        weight: 12,
    },
];

/// Looks up a data source if `data` is true, and a managed resource type otherwise.
pub(super) fn kind(name: &str, data: bool) -> Option<&'static ResourceType> {
    RESOURCE_TYPES
        .iter()
        .find(|kind| kind.name == name && kind.data == data)
}
