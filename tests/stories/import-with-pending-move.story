# An import must succeed while a moved block of another resource is not applied yet.
suspend
state-remove a
move b f
import a
resume
