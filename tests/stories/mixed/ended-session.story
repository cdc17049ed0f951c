# A reused process whose session has ended neither loses objects nor fails an apply.
mixed
create --login blind-session
expire
commit update app web
manual app
commit remove app db
expire
approve app
