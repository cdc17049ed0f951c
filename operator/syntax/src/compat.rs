//! Former names of exported items.

use crate::{Body, Expr, JsonBody, JsonContent, PropertyKind};
#[doc(hidden)]
pub use crate::{JsonBody as Unread, JsonContent as Reading, PropertyKind as Wanted};

#[doc(hidden)]
impl Body {
    pub fn read_once(&self, decode: impl Fn(JsonBody) -> Body) -> &Body {
        self.decode_once(decode)
    }

    pub fn as_read(&self) -> &Body {
        self.decoded()
    }
}

#[doc(hidden)]
impl JsonBody {
    pub fn read<'s>(self, schema: impl Fn(&str) -> Option<PropertyKind<'s>>) -> JsonContent {
        self.decode(schema)
    }
}

#[doc(hidden)]
impl Expr {
    pub fn in_json_string(&self) -> Option<(Expr, Vec<ashlar_diag::Diag>)> {
        self.parse_json_string()
    }
}
