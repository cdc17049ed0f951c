# An import must see a resource block that was just committed.
add e
outside-create e
import e
