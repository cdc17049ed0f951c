//! Former names of exported items.

use std::sync::Arc;

use crate::lazy_map::{LazyMap, Loader};
#[doc(hidden)]
pub use crate::lazy_map::{LazyMap as Offered, Loader as Maker};

#[doc(hidden)]
impl<T> LazyMap<T> {
    pub fn made_by(names: impl IntoIterator<Item = Arc<str>>, loader: Loader<T>) -> Self {
        Self::with_loader(names, loader)
    }
}
