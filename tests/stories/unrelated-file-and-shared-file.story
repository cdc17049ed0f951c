# Reading one file outside the module must not put the whole repository into the digest.
freeze
list-path literal
reconcile
readme
reconcile
