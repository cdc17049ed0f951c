//! Reads the items of a built-in block by name.
//!
//! A decoder requests each field of its model from a [`Reader`], in any order. The reader moves the item out of the
//! block, converts it and reports its errors. An invalid item counts as absent.

use std::{borrow::Cow, fmt::Display, sync::Arc};

use ashlar_diag::{Diag, Diags, Span};
use ashlar_eval::{CheckRule, Shape, ShapeContent};
use ashlar_syntax::{Attribute, Block, Body, Expr, Ident};
use ashlar_value::Dialect;

use super::common::{
    check_name, conflicting_repetition, constant_bool, declared_twice, merge_special_blocks,
};
use super::{ModuleBuilder, overrides::override_not_allowed};

/// A block that is being decoded.
pub(super) struct Reader<'m> {
    pub(super) builder: &'m mut ModuleBuilder,
    /// The dialect whose rules apply to this block.
    pub(super) dialect: Dialect,
    /// The source range of the block's type and labels.
    pub(super) header: Span,
    /// The opening brace, where a missing argument is reported.
    pub(super) open: Span,
    /// The items that have not been read yet.
    pub(super) content: ShapeContent,
    /// The block's type, such as `resource`.
    keyword: Ident,
    labels: Vec<Ident>,
    /// The index of this block's first diagnostic in the builder.
    first_diag: usize,
}

impl<'m> Reader<'m> {
    /// Starts reading a block, and reports its missing and unsupported items.
    ///
    /// `shape` lists the arguments and nested blocks that the language defines. Some blocks, such as `resource`, also
    /// have items that are defined elsewhere, for example by a provider's schema. Their shapes list the escaping block
    /// `_`. For such a shape, unlisted items are not errors, and [`Self::body`] returns them.
    pub(super) fn new(builder: &'m mut ModuleBuilder, block: Block, shape: &Shape) -> Self {
        let header = block.header();
        let first_diag = builder.diags.len();

        // An override of these blocks can omit the required arguments.
        let is_patch = builder.overriding && matches!(&*block.kind.name, "module" | "output");
        let check_required = !is_patch;
        let has_escaping_block = shape.blocks.iter().any(|(kind, _)| *kind == "_");
        let content = if has_escaping_block {
            shape.split_with_required(block.body, Some(block.open), check_required, &mut builder.diags)
        } else {
            shape.content_with_required(block.body, Some(block.open), check_required, &mut builder.diags)
        };

        Self {
            content,
            dialect: builder.module.dialect,
            builder,
            header,
            open: block.open,
            keyword: block.kind,
            labels: block.labels,
            first_diag,
        }
    }

    /// Starts reading a nested block. Its errors also count as errors of this block.
    pub(super) fn enter(&mut self, block: Block, shape: &Shape) -> Reader<'_> {
        Reader::new(self.builder, block, shape)
    }

    pub(super) fn diags(&mut self) -> &mut Diags {
        &mut self.builder.diags
    }

    /// Whether the parts of this block that were read so far have errors.
    pub(super) fn has_errors(&self) -> bool {
        self.builder
            .diags
            .iter()
            .skip(self.first_diag)
            .any(Diag::is_error)
    }

    /// Reports an error at the header.
    pub(super) fn error(&mut self, summary: impl Into<Cow<'static, str>>, detail: impl Into<String>) {
        self.builder.error(summary, detail, self.header);
    }

    /// Reports that this block is the second declaration of `object`.
    pub(super) fn duplicate(&mut self, kind: impl Display, object: impl Display) {
        self.error(format!("Duplicate {kind}"), declared_twice(object));
    }

    /// Returns a label. The shape of the enclosing body guarantees that it exists.
    pub(super) fn label(&self, index: usize) -> &Ident {
        self.labels.get(index).unwrap_or(&self.keyword)
    }

    /// Returns the labels, and reports each one that is not an identifier. `nouns` has the word for each label in that
    /// error.
    pub(super) fn names<const N: usize>(&mut self, nouns: [&str; N]) -> [Arc<str>; N] {
        for (label, noun) in self.labels.iter().zip(nouns) {
            check_name(label, noun, &mut self.builder.diags);
        }
        std::array::from_fn(|index| self.label(index).name.clone())
    }

    pub(super) fn expr(&mut self, name: &str) -> Option<Expr> {
        self.content.take_expr(name)
    }

    /// Decodes an argument, if it is set.
    pub(super) fn read<T>(
        &mut self,
        name: &str,
        decode: impl FnOnce(&Expr, &mut Diags) -> Option<T>,
    ) -> Option<T> {
        decode(&self.expr(name)?, self.diags())
    }

    /// Like [`Self::read`], for a decoder that returns its errors.
    pub(super) fn parse<T, E: Into<Diags>>(
        &mut self,
        name: &str,
        parse: impl FnOnce(&Expr) -> Result<T, E>,
    ) -> Option<T> {
        self.read(name, |expr, diags| diags.take(parse(expr).map_err(E::into)))
    }

    pub(super) fn bool(&mut self, name: &str) -> Option<bool> {
        self.read(name, constant_bool)
    }

    /// Returns `count` and `for_each`, which exclude each other and the lifecycle argument `enabled`.
    pub(super) fn repetition(&mut self, enabled: Option<&Attribute>) -> [Option<Expr>; 2] {
        let count = self.content.take("count");
        let for_each = self.content.take("for_each");

        let conflict = conflicting_repetition([count.as_ref(), for_each.as_ref(), enabled], self.dialect);
        self.diags().extend(conflict);

        [
            count.map(|count| count.expr),
            for_each.map(|for_each| for_each.expr),
        ]
    }

    /// Removes the nested blocks of one type.
    pub(super) fn blocks(&mut self, kind: &str) -> Vec<Block> {
        self.content
            .blocks
            .extract_if(.., |block| &*block.kind.name == kind)
            .collect()
    }

    /// Returns the first block of a type. `rule` explains why the others are errors.
    pub(super) fn single(&mut self, kind: &str, rule: impl Display) -> Option<Block> {
        let mut blocks = self
            .content
            .blocks
            .extract_if(.., |block| &*block.kind.name == kind);
        let first = blocks.next()?;

        for extra in blocks {
            let detail = format!("{rule}. Merge the blocks.");
            self.builder
                .error(format!("Duplicate {kind} block"), detail, extra.header());
        }
        Some(first)
    }

    pub(super) fn lifecycle(&mut self, shape: &Shape) -> Option<Reader<'_>> {
        let block = self.single("lifecycle", "Only one lifecycle block is allowed here")?;
        Some(self.enter(block, shape))
    }

    pub(super) fn connection(&mut self, parent: &str) -> Option<Body> {
        let rule = format_args!("This {parent} already has a connection block");
        Some(self.single("connection", rule)?.body)
    }

    /// Decodes the custom conditions of one type. `inspect` can report more errors for each block.
    pub(super) fn conditions(&mut self, kind: &str, inspect: impl Fn(&Block, &mut Diags)) -> Vec<CheckRule> {
        let blocks = self.blocks(kind);
        if self.builder.overriding {
            self.diags().extend(blocks.iter().map(override_not_allowed));
            return Vec::new();
        }

        let rules = blocks.iter().filter_map(|block| {
            let (rule, errors) = CheckRule::read(block);
            self.diags().extend(errors);
            inspect(block, self.diags());
            rule
        });
        rules.collect()
    }

    /// Removes the blocks of one type, and reports each at the range that `subject` selects.
    pub(super) fn forbid(&mut self, kind: &str, subject: fn(&Block) -> Span, summary: &str, detail: &str) {
        for block in self.blocks(kind) {
            self.builder.error(summary.to_owned(), detail, subject(&block));
        }
    }

    /// Returns the items that the shape does not list, together with those in the escaping block `_`.
    ///
    /// Call this after reading the nested blocks. A listed block type that is still unread then counts as reserved, and
    /// is reported.
    pub(super) fn body(&mut self) -> Body {
        let body = std::mem::take(&mut self.content.rest);
        if self.content.blocks.is_empty() {
            return body;
        }

        let special = std::mem::take(&mut self.content.blocks);
        merge_special_blocks(body, special, &self.keyword.name, &mut self.builder.diags)
    }
}
