about: Nothing is wrong with a single node.
cluster: one
