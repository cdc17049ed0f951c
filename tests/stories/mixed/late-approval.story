# An approval outlasts a password and noise, but does not reach another host.
mixed
create --login per-second --noisy
manual app
commit remove app db
check
expire
approve app
commit update app web
move-host
approve app
approve app
