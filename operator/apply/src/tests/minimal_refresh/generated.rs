//! Edits generated configurations, and compares the reads with a model of their references.

use ashlar_plan::RefreshScope::{All, Changed, Referenced};

use super::*;

const BLOCKS: usize = 5;
const COUNT: usize = 3;

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }
}

/// How each instance of a block refers to an earlier block.
#[derive(Clone, Copy)]
enum Link {
    SameIndex,
    Sensitive,
    Module,
    Local,
    Splat,
}

struct Block {
    link: Option<(Link, usize)>,
    create_before_destroy: bool,
}

/// The index of a block, and that of its instance.
type Position = (usize, usize);

fn generate(random: &mut Random) -> Vec<Block> {
    let links = [
        Link::SameIndex,
        Link::Sensitive,
        Link::Module,
        Link::Local,
        Link::Splat,
    ];
    let block = |index| Block {
        link: (index > 0).then(|| (links[random.below(links.len())], random.below(index))),
        create_before_destroy: random.below(4) == 0,
    };
    (0..BLOCKS).map(block).collect()
}

fn render(blocks: &[Block], count: usize, edited: Option<Position>) -> String {
    let mut text = String::new();
    for (n, block) in blocks.iter().enumerate() {
        let input = match block.link {
            None => "null".to_owned(),
            Some((Link::SameIndex, to)) => format!("f_box.r{to}[count.index].name"),
            Some((Link::Sensitive, to)) => format!("sensitive(f_box.r{to}[count.index].name)"),
            Some((Link::Splat, to)) => format!("element(f_box.r{to}[*].name, 0)"),
            Some((Link::Local, to)) => {
                text += &format!("locals {{ l{n} = f_box.r{to}[1].name }}\n");
                format!("local.l{n}")
            }
            Some((Link::Module, to)) => {
                text += &format!(
                    r#"module "m{n}" {{; source = "./m"; count = {count}; name = "m{n}.${{count.index}}"
                       input = f_box.r{to}[count.index].name; }};"#
                );
                format!("module.m{n}[count.index].name")
            }
        };
        let index = edited
            .filter(|(block, _)| *block == n)
            .map_or(count, |(_, index)| index);
        text += &format!(
            r#"resource "f_box" "r{n}" {{; count = {count}; name = "r{n}.${{count.index}}"; input = {input}
               size = count.index == {index}; lifecycle {{ create_before_destroy = {} }}; }};"#,
            block.create_before_destroy
        );
    }
    text
}

/// The names of an instance and of those that it refers to. An index of `None` stands for all instances.
fn referenced(blocks: &[Block], block: usize, index: Option<usize>) -> Vec<String> {
    let names = |prefix: &str| {
        let indexes = index.map_or(0..COUNT, |index| index..index + 1);
        Vec::from_iter(indexes.map(|index| format!("{prefix}{block}.{index}")))
    };
    let indirect = match blocks[block].link {
        None => Vec::new(),
        Some((Link::SameIndex | Link::Sensitive, to)) => referenced(blocks, to, index),
        Some((Link::Module, to)) => [names("m"), referenced(blocks, to, index)].concat(),
        Some((Link::Local, to)) => referenced(blocks, to, Some(1)),
        Some((Link::Splat, to)) => referenced(blocks, to, None),
    };
    [names("r"), indirect].concat()
}

#[test]
fn a_minimal_plan_reads_the_referenced_objects_and_equals_the_full_plan() {
    for seed in 0..16 {
        println!("seed {seed}");
        let mut random = Random(seed);
        let mut blocks = generate(&mut random);
        let mut stack = Stack::default();
        stack.apply(&render(&blocks, COUNT - random.below(2), None), All);
        let original = render(&blocks, COUNT, None);
        stack.apply(&original, [All, Referenced][random.below(2)]);

        let (block, index) = (random.below(BLOCKS), random.below(COUNT));
        blocks[random.below(BLOCKS)].create_before_destroy ^= true;
        let text = render(&blocks, COUNT, Some((block, index)));
        let names = referenced(&blocks, block, Some(index));
        let expected = BTreeSet::from_iter(names.iter().map(String::as_str));

        // Some objects have not been read since their creation.
        assert!(stack.plan_like_full(&text).reads().is_superset(&expected));
        stack.plan_like_full(&render(&blocks, COUNT - 1, None));
        stack.options.replace = vec![format!("f_box.r{block}[{index}]").parse().unwrap()];
        assert!(stack.plan_like_full(&original).reads().is_superset(&expected));
        stack.options.replace.clear();

        stack.apply(&original, All);
        let planned = stack.plan_like_full(&text);
        assert_eq!(planned.reads(), expected, "{text}");
        assert_eq!((planned.calls.len(), planned.starts), (expected.len(), 1));
        assert_eq!(stack.plan(&text, Changed).calls, names[..1]);

        let drifted = format!("r{}.{}", random.below(BLOCKS), random.below(COUNT));
        let is_referenced = names.contains(&drifted);
        stack
            .provider
            .0
            .lock()
            .drift
            .insert(drifted, [None, Some("size")][random.below(2)]);
        assert_eq!(
            stack.plan(&text, Referenced).report.needs_full_plan,
            is_referenced
        );
        assert!(
            !stack
                .plan(&text, All)
                .plan
                .found_same_objects(&planned.plan, ashlar_addr::Mode::Managed)
        );
    }
}
