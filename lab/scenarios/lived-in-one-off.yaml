about: One of three control plane nodes is off, and the report must agree with the calls to the application.
cluster: three
options:
  livedIn: true
break:
  - {node: cp1, powerOff: true}
wait:
  - {node: w1, run: sleep 70}
expect:
  reason: MembersDown
  outage: true
  advice:
    - {node: cp1, powerOn: true}
