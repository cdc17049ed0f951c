//! Decodes an attributes-as-blocks field: a list or set attribute that is written as nested blocks.

use ashlar_diag::Diags;
use ashlar_value::{Value, convert, schema};

use super::{Child, Decoder};
use crate::body::nested_schema;

impl Decoder<'_> {
    /// Returns null if `dynamic` blocks expanded to nothing. Null leaves the field unmanaged, whereas an empty collection
    /// makes the provider delete every element.
    ///
    /// As in Terraform, an unknown `for_each` gives one element with unknown fields. The plugin SDK would plan no change for a
    /// wholly unknown set.
    pub(super) fn blocks_as_attribute(
        &self,
        blocks: &[Child<'_>],
        name: &str,
        schema: &schema::Block,
        attribute: &schema::Attribute,
        diags: &mut Diags,
    ) -> Value {
        let Some(inner) = nested_schema(schema, name).filter(|_| !blocks.is_empty()) else {
            return Value::null(attribute.ty());
        };
        let items: Vec<Value> = blocks
            .iter()
            .map(|block| self.body(&block.source, &inner, diags))
            .collect();
        let items = Value::list(inner.ty(), items);
        convert(&items, &attribute.ty()).unwrap_or_else(|_| Value::unknown(attribute.ty()))
    }
}
