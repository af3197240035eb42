about: All of three control plane nodes are off, and the report must agree with the calls to the application.
cluster: three
options:
  livedIn: true
break:
  - {node: cp1, powerOff: true}
  - {node: cp2, powerOff: true}
  - {node: cp3, powerOff: true}
wait:
  - {node: w1, run: sleep 70}
expect:
  reason: DependencyUnavailable
  mentions: [A worker is cut off]
  outage: true
  advice:
    - {node: cp1, powerOn: true}
    - {node: cp2, powerOn: true}
    - {node: cp3, powerOn: true}
