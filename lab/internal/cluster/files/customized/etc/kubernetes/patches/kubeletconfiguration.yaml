maxPods: 90
