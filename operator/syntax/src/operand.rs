//! The operands of binary operators.
//!
//! `a + b + c + …` is a tree as deep as the chain is long. Cloning and dropping follow its left operands in a loop, so a
//! chain does not count toward the nesting limit.

use std::{mem, ops::Deref};

use crate::ast::{Expr, ExprKind};

/// A boxed operand of a binary operator. Code that visits left operands must not recurse.
#[derive(Debug)]
pub struct Operand(Box<Expr>);

impl From<Box<Expr>> for Operand {
    fn from(expr: Box<Expr>) -> Self {
        Self(expr)
    }
}

impl Deref for Operand {
    type Target = Expr;

    fn deref(&self) -> &Expr {
        &self.0
    }
}

impl AsRef<Expr> for Operand {
    fn as_ref(&self) -> &Expr {
        self
    }
}

impl Clone for Operand {
    fn clone(&self) -> Self {
        let (mut first, mut links) = (&**self, Vec::new());
        while let ExprKind::Binary { op, left, right } = &first.kind {
            links.push((*op, right.clone(), first.span));
            first = left;
        }
        let first = Self(Box::new(first.clone()));
        links.into_iter().rfold(first, |left, (op, right, span)| {
            let kind = ExprKind::Binary { op, left, right };
            Self(Box::new(Expr { kind, span }))
        })
    }
}

impl Drop for Operand {
    fn drop(&mut self) {
        let mut kind = mem::replace(&mut self.0.kind, ExprKind::Broken);
        while let ExprKind::Binary { mut left, .. } = kind {
            kind = mem::replace(&mut left.0.kind, ExprKind::Broken);
        }
    }
}
