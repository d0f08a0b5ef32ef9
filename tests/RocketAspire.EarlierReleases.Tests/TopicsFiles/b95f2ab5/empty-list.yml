# --prune deletes all groups for the empty list, and no topic for the missing one.
groups: []
