about: Nothing is wrong with a node whose etcd is a service.
cluster: service
