# A cascade deletes a dependency first, and the message names its dependent.
fleet
argo-cd
add net --wave 1
add app net
delete-application first
follow net
