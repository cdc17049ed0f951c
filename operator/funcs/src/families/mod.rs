//! The built-in functions, with one module for each section of the manual.
//!
//! Each module has a `TABLE` of [`Builtin`](crate::Builtin) entries that is sorted by name, followed by the
//! implementations. The registry lists the tables.
//!
//! | Module | Functions, for example |
//! |---|---|
//! | `assume` | OpenTofu's `assumenotnull`, `assumeequal` |
//! | `collection` | `length`, `contains`, `element`, `coalesce` |
//! | `convert` | `tostring`, `tolist`; the signatures of `try`, `can` and `templatefile` |
//! | `digest` | `sha256`, `bcrypt`, `uuid`, `rsadecrypt` |
//! | `encoding` | `base64encode`, `jsondecode`, `csvdecode`, `urlencode` |
//! | `files` | `file`, `fileset`, `filesha256`, `dirname` |
//! | `format` | `format`, `formatlist` |
//! | `mapping` | `keys`, `lookup`, `merge`, `zipmap` |
//! | `marks` | `sensitive`, `nonsensitive`, `ephemeralasnull` |
//! | `net` | `cidrhost`, `cidrsubnet` |
//! | `numeric` | `max`, `pow`, `range`, `sum` |
//! | `regex` | `regex`, `regexall` |
//! | `sequence` | `concat`, `distinct`, `flatten`, `slice` |
//! | `sets` | `setunion`, `setproduct` |
//! | `text` | `join`, `replace`, `sort`, `substr` |
//! | `time` | `timestamp`, `formatdate`, `timeadd` |
//! | `yaml` | `yamlencode`, `yamldecode` |

pub(crate) mod assume;
pub(crate) mod collection;
pub(crate) mod convert;
pub(crate) mod digest;
pub(crate) mod encoding;
pub(crate) mod files;
pub(crate) mod format;
pub(crate) mod mapping;
pub(crate) mod marks;
pub(crate) mod net;
pub(crate) mod numeric;
pub(crate) mod regex;
pub(crate) mod sequence;
pub(crate) mod sets;
pub(crate) mod text;
pub(crate) mod time;
pub(crate) mod yaml;
