about: The API server looks for etcd on a port where nothing listens.
cluster: one
break:
  - run: edit $manifests/kube-apiserver.yaml '/--etcd-servers/s/2379/2397/'
wait:
  - until: logged kube-apiserver 'Error creating leases|error creating storage factory'
expect:
  reason: WrongEndpoint
  mentions: ["2397"]
  plan: fix-flag
