//! Released names of items that have been renamed.

use crate::{Diag, ReferencedValue, Source, SourceRange, Sources, Span};
#[doc(hidden)]
pub use crate::{
    ReferencedValue as Named, SourceRange as Place, display_text as shown, invalid_byte as broken_byte,
    is_invalid_byte as is_broken,
};

#[doc(hidden)]
impl Diag {
    pub fn naming(self, values: Vec<ReferencedValue>) -> Self {
        self.with_values(values)
    }
    pub fn within(self, span: Span) -> Self {
        self.with_context(span)
    }
    pub fn place(&self) -> Option<Span> {
        self.primary_span()
    }
    pub fn about(self, address: impl std::fmt::Display) -> Self {
        self.or_address(address)
    }
}

#[doc(hidden)]
impl Source {
    pub fn set_seams(&self, offsets: Vec<u32>) {
        self.set_column_breaks(offsets);
    }
}

#[doc(hidden)]
impl Sources {
    pub fn place(&self, span: Span) -> Option<SourceRange> {
        self.resolve(span)
    }
}
