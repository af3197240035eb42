about: Nothing is wrong with three nodes.
cluster: three
