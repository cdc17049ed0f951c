# Only approved applies have the write key, whatever rotates or restarts meanwhile.
production
apply-identity
edit a b --as alice
rotate
approve a --as bob
rotate --inherited
restart
approve b --as bob
approve b --as alice
switch-identity a --as alice
switch-identity a --as alice
edit a --as bob
approve a --as alice
delete b --as bob
