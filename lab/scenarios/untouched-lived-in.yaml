about: Nothing is wrong with three control plane nodes and a worker, whose workloads have troubles of their own.
cluster: three
options:
  livedIn: true
