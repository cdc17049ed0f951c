# A rename replaces nothing that depends on a local_file.
mixed
create --file app
rename app
