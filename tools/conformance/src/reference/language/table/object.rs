//! Describes the blocks for resources, their lifecycle and changes to their addresses.

use super::{Chapter, RULES, reserved, row};

pub(super) const CHAPTERS: &[Chapter] = &[
    Chapter {
        block: "resource",
        schema: "resourceBlock",
        about: "Declares a managed resource. The provider's schema defines the other arguments and \
                 nested blocks.",
        has_custom_decoder: false,
        example: "resource \"terraform_data\" \"a\" {}\n",
        rows: &[
            row("count", ""),
            row("for_each", ""),
            row("provider", ""),
            row("depends_on", ""),
            reserved("locals"),
            row("lifecycle", "See below."),
            row("connection", "See below."),
            row("provisioner", "See below."),
            row(
                "_",
                "Contains arguments whose names conflict with meta-arguments.",
            ),
            row("*", ""),
        ],
    },
    Chapter {
        block: "dynamic",
        schema: "",
        about: "Generates one nested block per element of a collection. The label is the block type.",
        has_custom_decoder: true,
        example: "resource \"terraform_data\" \"a\" {\n  dynamic \"b\" {\n    for_each = []\n    content {}\n  }\n}\n",
        rows: &[
            row("for_each", ""),
            row("iterator", ""),
            row("labels", "Only for block types that have labels."),
            row("content", ""),
        ],
    },
    Chapter {
        block: "resource.lifecycle",
        schema: "resourceLifecycleBlock",
        about: "Controls how a resource is changed. Data sources and ephemeral resources support only \
                 conditions here.",
        has_custom_decoder: false,
        example: "resource \"terraform_data\" \"a\" {\n  lifecycle {\n    prevent_destroy = true\n  }\n}\n",
        rows: &[
            row("create_before_destroy", "Must be constant."),
            row(
                "prevent_destroy",
                "Must be constant in Terraform. OpenTofu allows expressions that do not use `each` or \
                 `count`.",
            ),
            row("ignore_changes", ""),
            row(
                "replace_triggered_by",
                "In OpenTofu, a creation also triggers the replacement. See \
                 [Triggered replacements](compatibility.md#triggered-replacements).",
            ),
            row(
                "destroy",
                "Must be constant. See [Retaining objects](#retaining-objects).",
            ),
            row("enabled", ""),
            row("precondition", "See below."),
            row("postcondition", "See below."),
            row("action_trigger", "See below."),
        ],
    },
    Chapter {
        block: "resource.lifecycle.precondition",
        schema: "checkRuleBlock",
        about: "Defines a condition that is checked before the resource instance is evaluated.",
        has_custom_decoder: false,
        example: "variable \"a\" {\n  default = 1\n}\n\nresource \"terraform_data\" \"a\" {\n  lifecycle {\n    precondition {\n      condition     = var.a > 0\n      error_message = \"More.\"\n    }\n  }\n}\n",
        rows: RULES,
    },
    Chapter {
        block: "resource.lifecycle.postcondition",
        schema: "checkRuleBlock",
        about: "Defines a condition on the resulting object, which is available as `self`.",
        has_custom_decoder: false,
        example: "resource \"terraform_data\" \"a\" {\n  lifecycle {\n    postcondition {\n      condition     = self.id != \"\"\n      error_message = \"No id.\"\n    }\n  }\n}\n",
        rows: RULES,
    },
    Chapter {
        block: "resource.lifecycle.action_trigger",
        schema: "actionTrigger",
        about: "Invokes [actions](../actions.md) before or after a change to the resource.",
        has_custom_decoder: false,
        example: "action \"kiln_stoke\" \"a\" {}\n\nresource \"terraform_data\" \"a\" {\n  lifecycle {\n    action_trigger {\n      events  = [after_create]\n      actions = [action.kiln_stoke.a]\n    }\n  }\n}\n",
        rows: &[
            row(
                "events",
                "`before_` or `after_`, followed by `create`, `update` or `destroy`.",
            ),
            row("actions", ""),
            row("condition", "Not allowed with a destroy event."),
            row("on_failure", "`halt` (default), `taint` or `continue`."),
        ],
    },
    Chapter {
        block: "resource.provisioner",
        schema: "provisionerBlock",
        about: "Runs a built-in provisioner when the resource is created or destroyed. In a cluster, \
                 `local-exec` requires the operator flag `--allow-local-exec`.",
        has_custom_decoder: false,
        example: "resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" {\n    command = \"true\"\n  }\n}\n",
        rows: &[
            row("when", ""),
            row("on_failure", ""),
            row("connection", "See below."),
            row(
                "_",
                "Contains arguments whose names conflict with meta-arguments.",
            ),
            reserved("lifecycle"),
            row("*", ""),
        ],
    },
    Chapter {
        block: "resource.connection",
        schema: "",
        about: "Configures how provisioners connect to a host. It can also appear inside a `provisioner` \
                 block.",
        has_custom_decoder: true,
        example: "resource \"terraform_data\" \"a\" {\n  connection {\n    host = \"b\"\n  }\n}\n",
        rows: &[row(
            "*",
            "See the [argument list](#provisioner-and-connection-arguments). Only SSH to Unix hosts \
                 is supported.",
        )],
    },
    Chapter {
        block: "data",
        schema: "dataBlock",
        about: "Declares a data source. The provider's schema defines the other arguments.",
        has_custom_decoder: false,
        example: "data \"kiln_shelf\" \"a\" {}\n",
        rows: &[
            row("count", ""),
            row("for_each", ""),
            row("provider", ""),
            row("depends_on", ""),
            row("lifecycle", "Supports only `precondition` and `postcondition`."),
            reserved("locals"),
            row(
                "_",
                "Contains arguments whose names conflict with meta-arguments.",
            ),
            row("*", ""),
        ],
    },
    Chapter {
        block: "ephemeral",
        schema: "dataBlock",
        about: "Declares an ephemeral resource. It is opened when needed and never stored in a plan or \
                 state.",
        has_custom_decoder: false,
        example: "ephemeral \"kiln_ember\" \"a\" {}\n",
        rows: &[
            row("count", ""),
            row("for_each", ""),
            row("provider", ""),
            row("depends_on", ""),
            row("lifecycle", "Supports only `precondition` and `postcondition`."),
            reserved("locals"),
            row(
                "_",
                "Contains arguments whose names conflict with meta-arguments.",
            ),
            row("*", ""),
        ],
    },
    Chapter {
        block: "action",
        schema: "actionBlock",
        about: "Declares a provider-defined operation that can be invoked directly or by a trigger.",
        has_custom_decoder: false,
        example: "action \"kiln_stoke\" \"a\" {}\n",
        rows: &[
            row("count", ""),
            row("for_each", ""),
            row("provider", ""),
            row("config", "Defined by the provider's schema."),
        ],
    },
    Chapter {
        block: "check",
        schema: "checkBlock",
        about: "Defines assertions that are checked at the end of each plan and apply. A failure is a \
                 warning.",
        has_custom_decoder: false,
        example: "variable \"a\" {\n  default = 1\n}\n\ncheck \"a\" {\n  assert {\n    condition     = var.a > 0\n    error_message = \"More.\"\n  }\n}\n",
        rows: &[
            row("data", "At most one. Visible only inside this `check` block."),
            row("assert", "At least one; see below."),
        ],
    },
    Chapter {
        block: "check.assert",
        schema: "checkRuleBlock",
        about: "Defines one assertion.",
        has_custom_decoder: false,
        example: "variable \"a\" {\n  default = 1\n}\n\ncheck \"a\" {\n  assert {\n    condition     = var.a > 0\n    error_message = \"More.\"\n  }\n}\n",
        rows: &[
            row("condition", "Must refer to another object in the configuration."),
            row("error_message", ""),
        ],
    },
    Chapter {
        block: "moved",
        schema: "movedBlock",
        about: "Records that a resource or module has a new address.",
        has_custom_decoder: false,
        example: "moved {\n  from = terraform_data.b\n  to   = terraform_data.a\n}\n\nresource \"terraform_data\" \"a\" {}\n",
        rows: &[row("from", ""), row("to", "")],
    },
    Chapter {
        block: "removed",
        schema: "removedBlock",
        about: "Records that a resource or module was removed from the configuration.",
        has_custom_decoder: false,
        example: "removed {\n  from = terraform_data.a\n}\n",
        rows: &[
            row("from", ""),
            row("lifecycle", "See below."),
            row("connection", "Used by the provisioners in this block."),
            row("provisioner", "Requires `when = destroy`."),
        ],
    },
    Chapter {
        block: "removed.lifecycle",
        schema: "removedLifecycleBlock",
        about: "Selects whether the objects are destroyed or only removed from the state.",
        has_custom_decoder: false,
        example: "removed {\n  from = terraform_data.a\n  lifecycle {\n    destroy = false\n  }\n}\n",
        rows: &[row(
            "destroy",
            "Defaults to `true` in Terraform and `false` in OpenTofu.",
        )],
    },
    Chapter {
        block: "import",
        schema: "importBlock",
        about: "Imports an existing object into the state. See also [Imports in child modules](#imports-in-child-modules).",
        has_custom_decoder: false,
        example: "import {\n  to = terraform_data.a\n  id = \"b\"\n}\n\nresource \"terraform_data\" \"a\" {}\n",
        rows: &[
            row("to", ""),
            row("provider", ""),
            row("for_each", ""),
            row("id", ""),
            row("identity", ""),
        ],
    },
    Chapter {
        block: "language",
        schema: "languageBlock",
        about: "Declares the module's language edition.",
        has_custom_decoder: false,
        example: "language {\n  edition = tofu2024\n}\n",
        rows: &[
            row("edition", "Only `tofu2024`."),
            row("experiments", "No experiments are available."),
            row("compatible_with", "See below."),
        ],
    },
    Chapter {
        block: "language.compatible_with",
        schema: "languageCompatibleWith",
        about: "Declares the tool versions that the module supports.",
        has_custom_decoder: false,
        example: "language {\n  compatible_with {\n    opentofu = \">= 1.12.0\"\n  }\n}\n",
        rows: &[row(
            "opentofu",
            "Must admit an [implemented release](compatibility.md#version-constraints).",
        )],
    },
];
