# A generated file that is also committed causes no replacement.
mixed
create --file app --committed
reconcile app
