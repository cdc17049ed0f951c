# A successor in PlanOnly mode prevents an automatic destroy.
mixed
create
rename app --first plan-only
