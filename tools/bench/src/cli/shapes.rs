//! The configurations of the engine benchmark. Each generates an exact number of `terraform_data` instances, so no provider
//! process is involved.

use crate::cli::layers;

/// The files of a configuration, by relative path.
pub(crate) type Files = Vec<(&'static str, String)>;

/// A common way to write a large configuration.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum, serde::Serialize, serde::Deserialize,
)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Shape {
    /// Layers of 100 resource blocks. Each resource refers to one of the first ten in the previous layer.
    Layers,
    /// Two resources with `count`. The second reads `a[count.index].id`.
    Pairs,
    /// Like pairs, with `element(a[*].id, count.index)`.
    Splat,
    /// Four resources, each with `for_each` over the previous one.
    Chain,
    /// `for_each` over a module with four instances. A root resource reads its output by key.
    Modules,
    /// Calls of a module with ten resources, in `depends_on` chains of five. Each chain depends on one shared call.
    DependsOn,
    /// Each instance reads two local maps that have one entry per instance.
    Lookup,
    /// Each instance adds 10 kB to the state.
    LargeState,
}

impl Shape {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Shape::Layers => "layers",
            Shape::Pairs => "pairs",
            Shape::Splat => "splat",
            Shape::Chain => "chain",
            Shape::Modules => "modules",
            Shape::DependsOn => "depends-on",
            Shape::Lookup => "lookup",
            Shape::LargeState => "large-state",
        }
    }

    /// A configuration with `size` resource instances.
    pub(crate) fn files(self, size: usize) -> Files {
        // The shapes grow in units of several instances. An independent resource supplies the remainder.
        let (unit, generate): (usize, fn(usize) -> Files) = match self {
            Shape::Layers => (1, |size| root(layers::module(size))),
            Shape::Pairs => (2, |count| pairs(count, "terraform_data.a[count.index].id")),
            Shape::Splat => (2, |count| {
                pairs(count, "element(terraform_data.a[*].id, count.index)")
            }),
            Shape::Chain => (4, chain),
            Shape::Modules => (5, modules),
            Shape::DependsOn => (STAGE_RESOURCES, depends_on),
            Shape::Lookup => (1, lookup),
            Shape::LargeState => (1, large_state),
        };
        let mut files = generate(size / unit);
        let rest = size % unit;
        if rest > 0 {
            let text = format!("resource \"terraform_data\" \"rest\" {{\n  count = {rest}\n}}\n");
            files.push(("rest.tf", text));
        }
        files
    }
}

fn root(text: String) -> Files {
    vec![("main.tf", text)]
}

/// A local value `items` with `count` objects. It is a literal because `range` is limited to 1,024 elements.
fn items(count: usize) -> String {
    let entries = (0..count).map(|index| {
        let (zone, port) = (index % 3, 1024 + index);
        format!("    k{index} = {{ zone = \"zone-{zone}\", port = {port} }}\n")
    });
    format!(
        "locals {{\n  items = {{\n{}  }}\n}}\n",
        entries.collect::<String>()
    )
}

fn pairs(count: usize, reference: &str) -> Files {
    root(format!(
        r#"resource "terraform_data" "a" {{
  count = {count}
  input = "a-${{count.index}}"
}}

resource "terraform_data" "b" {{
  count = {count}
  input = {reference}
}}
"#
    ))
}

const CHAIN: &str = r#"resource "terraform_data" "a" {
  for_each = local.items
  input    = "${each.key}.${each.value.zone}"
}

resource "terraform_data" "b" {
  for_each = terraform_data.a
  input    = each.value.id
}

resource "terraform_data" "c" {
  for_each = terraform_data.b
  input    = "${each.key} ${each.value.id}"
}

resource "terraform_data" "d" {
  for_each = terraform_data.c
  input    = each.value.output
}
"#;

fn chain(keys: usize) -> Files {
    vec![("main.tf", CHAIN.into()), ("items.tf", items(keys))]
}

const MODULES: &str = r#"module "service" {
  source   = "./service"
  for_each = local.items
  name     = each.key
  zone     = each.value.zone
  port     = each.value.port
}

resource "terraform_data" "record" {
  for_each = local.items
  input    = module.service[each.key].endpoint
}

output "ids" {
  value = { for name, service in module.service : name => service.id }
}
"#;

const SERVICE: &str = r#"variable "name" {
  type = string
}

variable "zone" {
  type = string
}

variable "port" {
  type = number
}

locals {
  prefix = "${var.name}-${var.zone}"
}

resource "terraform_data" "network" {
  input = local.prefix
}

resource "terraform_data" "server" {
  count = 2
  input = "${local.prefix}-${count.index} ${terraform_data.network.id}"
}

resource "terraform_data" "balancer" {
  input = {
    port    = var.port
    targets = terraform_data.server[*].id
  }
}

output "id" {
  value = terraform_data.network.id
}

output "endpoint" {
  value = "${terraform_data.balancer.id}:${var.port}"
}
"#;

fn modules(keys: usize) -> Files {
    vec![
        ("main.tf", MODULES.into()),
        ("items.tf", items(keys)),
        ("service/main.tf", SERVICE.into()),
    ]
}

const STAGE_RESOURCES: usize = 10;
const STAGES_PER_STACK: usize = 5;

/// One base module call, and stacks of calls on top of it. Each call depends on the one below.
fn depends_on(calls: usize) -> Files {
    let calls = (0..calls).map(|index| {
        let depends_on = match index.checked_sub(1) {
            None => String::new(),
            Some(previous) if previous % STAGES_PER_STACK == 0 => "\n  depends_on = [module.m0]\n".into(),
            Some(previous) => format!("\n  depends_on = [module.m{previous}]\n"),
        };
        format!("module \"m{index}\" {{\n  source = \"./stage\"\n  name   = \"m{index}\"\n{depends_on}}}\n\n")
    });
    let resources = (0..STAGE_RESOURCES).map(|index| {
        format!("\nresource \"terraform_data\" \"r{index}\" {{\n  input = \"${{var.name}}-{index}\"\n}}\n")
    });
    let stage = format!(
        "variable \"name\" {{\n  type = string\n}}\n{}",
        resources.collect::<String>()
    );
    vec![("main.tf", calls.collect()), ("stage/main.tf", stage)]
}

fn lookup(count: usize) -> Files {
    let main = format!(
        r#"locals {{
  zones = {{ for name, item in local.items : name => item.zone }}
}}

resource "terraform_data" "a" {{
  count = {count}
  input = {{
    port = local.items["k${{count.index}}"].port
    zone = lookup(local.zones, "k${{count.index}}", "none")
  }}
}}
"#
    );
    vec![("main.tf", main), ("items.tf", items(count))]
}

/// Each instance takes about 10 kB of state, which holds the value twice: as `input` and as `output`.
fn large_state(count: usize) -> Files {
    root(format!(
        r#"locals {{
  tags   = {{ for i in range(10) : "tag-${{i}}" => "value-${{i}}" }}
  script = join(" ", [for i in range(56) : sha256(tostring(i))])
}}

resource "terraform_data" "a" {{
  count = {count}
  input = {{
    name      = "server-${{count.index}}"
    tags      = local.tags
    user_data = "${{count.index}} ${{local.script}}"
  }}
}}
"#
    ))
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::*;

    /// Counts the instances of a module. Every `for_each` in the shapes has the keys of `local.items`.
    fn instances(files: &Files, dir: &str) -> usize {
        let in_dir = |name: &str| name.rsplit_once('/').map_or("", |(parent, _)| parent) == dir;
        let text: String = files
            .iter()
            .filter(|file| in_dir(file.0))
            .map(|file| &*file.1)
            .collect();
        let keys = text.matches("= { zone =").count();
        let block_instances = |block: &str| {
            let argument = |name| {
                let mut pairs = block.lines().filter_map(|line| line.split_once('='));
                pairs
                    .find(|(key, _)| key.trim() == name)
                    .map(|(_, value)| value.trim())
            };
            let each = match argument("source") {
                Some(source) => instances(files, source.trim_matches(['"', '.', '/'])),
                None => block.matches("resource \"terraform_data\"").count(),
            };
            let count = argument("count").map(|count| count.parse().unwrap());
            each * count.or(argument("for_each").map(|_| keys)).unwrap_or(1)
        };
        text.split("\n}\n").map(block_instances).sum()
    }

    #[test]
    fn every_shape_has_the_requested_size() {
        for shape in Shape::value_variants() {
            assert_eq!(shape.to_possible_value().unwrap().get_name(), shape.name());
            for size in [1, 23, 2000] {
                assert_eq!(instances(&shape.files(size), ""), size, "{shape:?}");
            }
        }
    }

    #[test]
    fn stacks_depend_on_the_base_module() {
        let main = &depends_on(8)[0].1;
        let targets: Vec<&str> = main
            .lines()
            .filter_map(|line| line.strip_prefix("  depends_on = [module."))
            .collect();
        assert_eq!(targets, ["m0]", "m1]", "m2]", "m3]", "m4]", "m0]", "m6]"]);
    }
}
