//! Generates random expressions of a given type from the references in scope.

use super::{case::Expr, kinds::Ty};
use crate::rng::Rng;

/// A reference that expressions can use.
#[derive(Clone, Debug)]
pub(super) struct Ref {
    /// The source text, such as `var.a`.
    pub(super) text: String,
    /// [`Ty::Fixed`] for a whole resource or module call, which only meta-arguments refer to.
    pub(super) ty: Ty,
    pub(super) sensitive: bool,
    /// Whether the value is known during every plan.
    pub(super) known: bool,
    pub(super) nullable: bool,
}

/// String values. The list is short so that some edits change nothing or restore an earlier value.
pub(super) const WORDS: [&str; 10] = [
    "red", "blue", "ash", "tin", "new-1", "new-2", "a b", "Red", "", "ünï",
];

const KEYS: [&str; 4] = ["k", "l", "m", "n"];

pub(super) struct ExprGenerator<'a> {
    pub(super) rng: &'a mut Rng,
    pub(super) scope: &'a [Ref],
    /// If true, avoid values that are sensitive or unknown during planning.
    pub(super) plain: bool,
}

impl ExprGenerator<'_> {
    pub(super) fn expr(&mut self, ty: Ty) -> Expr {
        let mut uses = Vec::new();
        let text = self.text(ty, 2, &mut uses);
        Expr { text, uses, ty }
    }

    /// Generates an expression without function calls or references.
    pub(super) fn constant(&mut self, ty: Ty) -> Expr {
        let mut generator = ExprGenerator {
            rng: self.rng,
            scope: &[],
            plain: true,
        };
        let word = |generator: &mut ExprGenerator<'_>| generator.word();
        let text = match ty {
            Ty::Number | Ty::Bool => generator.text(ty, 0, &mut Vec::new()),
            Ty::List => format!("[{}, {}]", word(&mut generator), word(&mut generator)),
            Ty::Map => format!("{{ k = {}, l = {} }}", word(&mut generator), word(&mut generator)),
            Ty::Any => format!("{{ on = [{}] }}", word(&mut generator)),
            Ty::OptionalObject => format!("{{ size = {} }}", generator.rng.below(40)),
            _ => word(&mut generator),
        };
        Expr {
            text,
            uses: Vec::new(),
            ty,
        }
    }

    /// Like [`Self::expr`], but occasionally returns `null`.
    pub(super) fn optional(&mut self, ty: Ty) -> Expr {
        if self.rng.percent(6) {
            return Expr {
                text: "null".to_owned(),
                uses: Vec::new(),
                ty,
            };
        }
        self.expr(ty)
    }

    fn reference(&mut self, ty: Ty, nullable: bool, uses: &mut Vec<String>) -> Option<String> {
        let candidates: Vec<&Ref> = self
            .scope
            .iter()
            .filter(|candidate| candidate.ty == ty && (nullable || !candidate.nullable))
            .filter(|candidate| !self.plain || (candidate.known && !candidate.sensitive))
            .collect();
        // Prefer recent declarations, to produce longer dependency chains.
        let index = self
            .rng
            .below(candidates.len())
            .max(self.rng.below(candidates.len()));
        let found = candidates.get(index)?;
        uses.push(found.text.clone());
        Some(found.text.clone())
    }

    fn word(&mut self) -> String {
        format!("{:?}", self.rng.pick(&WORDS).unwrap_or_default())
    }

    fn key(&mut self) -> &'static str {
        self.rng.pick(&KEYS).unwrap_or("k")
    }

    /// Generates a non-null string, for a required argument.
    pub(super) fn required_string(&mut self) -> Expr {
        let mut uses = Vec::new();
        let text = self.non_null_string(&mut uses);
        Expr {
            text,
            uses,
            ty: Ty::Text,
        }
    }

    fn text(&mut self, ty: Ty, depth: usize, uses: &mut Vec<String>) -> String {
        let simple = depth == 0 || self.rng.percent(30);
        match ty {
            Ty::Text if simple => self.word(),
            Ty::Text => self.compound_string(depth - 1, uses),
            Ty::Number if simple => self.rng.below(40).to_string(),
            Ty::Number => self.number(depth - 1, uses),
            Ty::Bool if simple => if self.rng.percent(50) { "true" } else { "false" }.to_owned(),
            Ty::Bool => self.boolean(depth - 1, uses),
            Ty::List => self.list(depth, uses),
            Ty::Map => self.map(depth, uses),
            Ty::Any => self.any(depth, uses),
            Ty::Condition => self.condition(uses),
            Ty::Message => self.message(uses),
            Ty::FailingCalls => self.failing_calls(),
            Ty::Fixed | Ty::RandomId => "null".to_owned(),
            structured => self.structured(structured, depth.saturating_sub(1), uses),
        }
    }

    fn non_null_string(&mut self, uses: &mut Vec<String>) -> String {
        let found = match self.rng.below(10) {
            0..=4 => self.reference(Ty::Text, false, uses),
            5 => self
                .reference(Ty::Number, false, uses)
                .map(|it| format!("\"n${{{it}}}\"")),
            6 => self
                .reference(Ty::Text, true, uses)
                .map(|it| format!("coalesce({it}, \"none\")")),
            _ => None,
        };
        found.unwrap_or_else(|| self.word())
    }

    fn compound_string(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        match self.rng.below(15) {
            0..=5 => self.reference(Ty::Text, true, uses),
            6 => self
                .reference(Ty::Text, false, uses)
                .map(|it| format!("\"${{{it}}}-x\"")),
            7 => self
                .reference(Ty::Number, false, uses)
                .map(|it| format!("\"n${{{it}}}\"")),
            8 => self
                .reference(Ty::Text, false, uses)
                .map(|it| format!("format(\"%s/%s\", {it}, \"a\")")),
            9 => {
                let list = self.text(Ty::List, depth, uses);
                Some(format!("join(\"-\", {list})"))
            }
            10 => {
                let (yes, no) = (self.text(Ty::Text, depth, uses), self.text(Ty::Text, depth, uses));
                let condition = self.text(Ty::Bool, depth, uses);
                Some(format!("{condition} ? {yes} : {no}"))
            }
            11 => self
                .reference(Ty::Map, true, uses)
                .map(|it| format!("try({it}[\"{}\"], \"none\")", self.key())),
            12 => self
                .reference(Ty::List, true, uses)
                .map(|it| format!("try({it}[0], \"none\")")),
            13 => {
                let any = self.text(Ty::Any, depth, uses);
                Some(format!("jsonencode({any})"))
            }
            _ if self.rng.percent(30) && !self.plain => {
                let text = self.word();
                Some(format!("sensitive({text})"))
            }
            _ => self
                .reference(Ty::Text, true, uses)
                .map(|it| format!("coalesce({it}, \"none\")")),
        }
        .unwrap_or_else(|| self.word())
    }

    fn number(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        match self.rng.below(6) {
            0..=2 => self.reference(Ty::Number, true, uses),
            3 => self
                .reference(Ty::Number, false, uses)
                .map(|it| format!("{it} + 1")),
            4 => {
                let list = self.text(Ty::List, depth, uses);
                Some(format!("length({list})"))
            }
            _ => self
                .reference(Ty::Number, false, uses)
                .map(|it| format!("max({it}, 7)")),
        }
        .unwrap_or_else(|| self.rng.below(40).to_string())
    }

    fn boolean(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        match self.rng.below(6) {
            0 | 1 => self.reference(Ty::Bool, false, uses),
            2 => {
                let word = self.word();
                self.reference(Ty::Text, true, uses)
                    .map(|it| format!("{it} == {word}"))
            }
            3 => self
                .reference(Ty::Number, false, uses)
                .map(|it| format!("{it} > 9")),
            4 => {
                let list = self.text(Ty::List, depth, uses);
                let word = self.word();
                Some(format!("contains({list}, {word})"))
            }
            _ => self.reference(Ty::Bool, false, uses).map(|it| format!("!{it}")),
        }
        .unwrap_or_else(|| "true".to_owned())
    }

    fn list(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        let generated = match self.rng.below(9) {
            0 | 1 if depth > 0 => self.reference(Ty::List, false, uses),
            2 if depth > 0 => self
                .reference(Ty::List, false, uses)
                .map(|it| format!("[for x in {it} : \"${{x}}!\"]")),
            3 if depth > 0 => self.reference(Ty::List, false, uses).map(|it| {
                let extra = self.non_null_string(uses);
                format!("concat({it}, [{extra}])")
            }),
            4 if depth > 0 => self
                .reference(Ty::Map, false, uses)
                .map(|it| format!("keys({it})")),
            _ => None,
        };
        generated.unwrap_or_else(|| {
            let count = self.rng.below(4);
            let items: Vec<String> = (0..count).map(|_| self.non_null_string(uses)).collect();
            format!("[{}]", items.join(", "))
        })
    }

    fn map(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        let generated = match self.rng.below(9) {
            0 | 1 if depth > 0 => self.reference(Ty::Map, false, uses),
            2 if depth > 0 => self
                .reference(Ty::Map, false, uses)
                .map(|it| format!("{{ for k, v in {it} : k => \"${{k}}-x\" }}")),
            3 if depth > 0 => self.reference(Ty::Map, false, uses).map(|it| {
                let extra = self.non_null_string(uses);
                format!("merge({it}, {{ {} = {extra} }})", self.key())
            }),
            4 if depth > 0 => self
                .reference(Ty::List, false, uses)
                .map(|it| format!("{{ for i, v in {it} : \"i${{i}}\" => v }}")),
            _ => None,
        };
        generated.unwrap_or_else(|| {
            let count = self.rng.below(4);
            let items: Vec<String> = (0..count)
                .map(|index| format!("{} = {}", KEYS[index], self.non_null_string(uses)))
                .collect();
            format!("{{ {} }}", items.join(", "))
        })
    }

    fn any(&mut self, depth: usize, uses: &mut Vec<String>) -> String {
        let inner = depth.saturating_sub(1);
        match self.rng.below(8) {
            0 | 1 => self.text(Ty::Text, inner, uses),
            2 => self.text(Ty::Number, inner, uses),
            3 => self.text(Ty::List, inner, uses),
            4 => self.text(Ty::Map, inner, uses),
            5 => self
                .reference(Ty::Any, true, uses)
                .unwrap_or_else(|| "null".to_owned()),
            6 => {
                let (flag, string) = (self.text(Ty::Bool, inner, uses), self.text(Ty::Text, inner, uses));
                format!("{{ on = {flag}, of = [{string}, 1] }}")
            }
            _ => {
                let list = self.text(Ty::List, inner, uses);
                format!("toset({list})")
            }
        }
    }

    fn condition(&mut self, uses: &mut Vec<String>) -> String {
        let fails = self.rng.percent(8);
        let generated = match self.rng.below(5) {
            0 | 1 => {
                let sign = if fails { "==" } else { "!=" };
                self.reference(Ty::Text, true, uses)
                    .map(|it| format!("{it} {sign} \"nobody\""))
            }
            2 => {
                let sign = if fails { ">" } else { "<" };
                self.reference(Ty::Number, false, uses)
                    .map(|it| format!("{it} {sign} 1000"))
            }
            3 => {
                let sign = if fails { "<" } else { ">=" };
                self.reference(Ty::List, false, uses)
                    .map(|it| format!("length({it}) {sign} 0"))
            }
            _ => self.reference(Ty::Map, false, uses).map(|it| {
                let not = if fails { "" } else { "!" };
                format!("{not}contains(keys({it}), \"nobody\")")
            }),
        };
        generated.unwrap_or_else(|| if fails { "false" } else { "true" }.to_owned())
    }

    fn message(&mut self, uses: &mut Vec<String>) -> String {
        let number = self.rng.below(1000);
        match self.rng.percent(15) {
            true => self
                .reference(Ty::Text, false, uses)
                .map(|it| format!("\"Because of ${{{it}}}, {number}.\"")),
            false => None,
        }
        .unwrap_or_else(|| format!("\"Because of {number}.\""))
    }

    fn failing_calls(&mut self) -> String {
        let calls = [
            "plan",
            "plan_delete",
            "create",
            "read",
            "update",
            "delete",
            "create_partial",
            "update_partial",
        ];
        format!("[{:?}]", self.rng.pick(&calls).unwrap_or("create"))
    }

    fn structured(&mut self, ty: Ty, depth: usize, uses: &mut Vec<String>) -> String {
        let items = self.rng.below(3) + 1;
        match ty {
            Ty::Origin => {
                let (quarry, origin_depth) = (
                    self.text(Ty::Text, depth, uses),
                    self.text(Ty::Number, depth, uses),
                );
                format!("{{ quarry = {quarry}, depth = {origin_depth} }}")
            }
            Ty::Label => {
                let mut parts = vec![format!("text = {}", self.non_null_string(uses))];
                for name in ["ink", "paper", "secret"] {
                    if self.rng.percent(40) {
                        parts.push(format!("{name} = {}", self.text(Ty::Text, depth, uses)));
                    }
                }
                format!("{{ {} }}", parts.join(", "))
            }
            Ty::Slots | Ty::Hooks => {
                let extra = if ty == Ty::Slots { "width" } else { "grade" };
                let generated: Vec<String> = (0..items)
                    .map(|_| {
                        let key = self.non_null_string(uses);
                        if self.rng.percent(50) {
                            format!(
                                "{{ key = {key}, {extra} = {} }}",
                                self.text(Ty::Number, depth, uses)
                            )
                        } else {
                            format!("{{ key = {key} }}")
                        }
                    })
                    .collect();
                match self.rng.percent(20) {
                    true => self
                        .reference(Ty::List, false, uses)
                        .map(|it| format!("[for x in {it} : {{ key = x }}]")),
                    false => None,
                }
                .unwrap_or_else(|| format!("[{}]", generated.join(", ")))
            }
            Ty::Drawers => {
                let generated: Vec<String> = (0..items)
                    .map(|index| {
                        let item = self.non_null_string(uses);
                        let note = if self.rng.percent(40) {
                            format!(", note = {}", self.text(Ty::Text, depth, uses))
                        } else {
                            String::new()
                        };
                        format!("{} = {{ item = {item}{note} }}", KEYS[index])
                    })
                    .collect();
                format!("{{ {} }}", generated.join(", "))
            }
            Ty::AsBlocks => {
                let generated: Vec<String> = (0..items)
                    .map(|_| {
                        let key = self.non_null_string(uses);
                        format!("{{ key = {key}, width = {} }}", self.rng.below(9))
                    })
                    .collect();
                format!("[{}]", generated.join(", "))
            }
            _ => {
                let size = self.text(Ty::Number, depth, uses);
                let tags = if self.rng.percent(50) {
                    format!(", tags = {}", self.text(Ty::Map, depth, uses))
                } else {
                    String::new()
                };
                format!("{{ size = {size}{tags} }}")
            }
        }
    }
}
