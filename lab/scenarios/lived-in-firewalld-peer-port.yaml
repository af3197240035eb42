about: firewalld on one member rejects etcd's peers.
cluster: three
options:
  livedIn: true
  traits: [firewalld]
break:
  - node: cp2
    run: |
      sed -i 's/2379-2380/2379/' /etc/firewalld/zones/public.xml
      firewall-cmd --reload
      stop_etcd
      start_etcd
wait:
  - run: sleep 30
expect:
  reason: PacketsFiltered
  mentions: ["2380", firewalld]
  outage: true
  advice:
    - node: cp2
      addresses: [10.77.0.11, 10.77.0.13]
