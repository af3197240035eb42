# Messages of etcd's raft library.

- name: raft-became-leader
  id: R01
  texts: [became leader at term]
  by: [etcd]
  means: A member became leader
  event: LeaderElected
  effect: event
  timeline: recovery
  pattern: '(?P<leader>[0-9a-f]+) became leader at term (?P<term>\d+)'
  sample: '{"level":"info","ts":"2026-05-28T21:00:00.000000Z","caller":"a/b.go:1","msg":"a1 became leader at term 11"}'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft raft.go
  rules: [QRM105]

- name: raft-elected-leader
  id: R02
  texts: [elected leader]
  by: [etcd]
  means: Leader elected
  event: LeaderElected
  effect: event
  pattern: 'raft.node: ([0-9a-f]+) elected leader (?P<leader>[0-9a-f]+) at term (?P<term>\d+)'
  sample: '2026-05-31 23:58:00.000000 I | raft: 6fb0a4d1c3a1f2b3 elected leader 1c8d6c9a3b6fd0a1 at term 50'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft node.go
  rules: [QRM105]

- name: raft-changed-leader
  id: R03
  texts: [changed leader from]
  by: [etcd]
  means: Leader changed
  event: LeaderElected
  effect: event
  timeline: recovery
  pattern: 'changed leader from (?P<old>[0-9a-f]+) to (?P<leader>[0-9a-f]+) at term (?P<term>\d+)'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft node.go
  rules: [QRM105]

- name: raft-lost-leader
  id: R04
  texts: [lost leader]
  by: [etcd]
  means: Leader lost
  event: LeaderLost
  reason: NoLeader
  effect: lasting
  timeline: failure
  pattern: 'lost leader (?P<old>[0-9a-f]+) at term (?P<term>\d+)'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft node.go
  rules: [QRM105, QRM101]

- name: raft-election-started
  id: R05
  texts: [is starting a new election at term]
  by: [etcd]
  means: Election started
  event: ElectionStarted
  reason: NoLeader
  effect: lasting
  pattern: '(?P<member>[0-9a-f]+) is starting a new election at term (?P<term>\d+)'
  sample: '2026-05-31 23:50:12.100000 I | raft: 8211f1d0f64f3269 is starting a new election at term 31'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft raft.go
  rules: [QRM101]

- name: raft-vote-requested
  id: R09
  texts: ['[logterm: … sent Msg…Vote request to ']
  by: [etcd]
  means: Vote requested
  event: VoteRequested
  effect: note
  pattern: '\[logterm: (?P<logterm>\d+), index: \d+\] sent Msg\w+ request to (?P<peer>[0-9a-f]+) at term (?P<term>\d+)'
  sample: 'raft2021/01/24 12:50:57 INFO: fbc1bfbaa1d27662 [logterm: 1, index: 3] sent MsgVote request to 548d40eee1c4f858 at term 1247'
  versions: all
  source: etcd-io/raft raft.go
  rules: [QRM101]

- name: raft-pre-candidate
  id: R06
  texts: [became pre-candidate at term]
  by: [etcd]
  means: Pre-vote started
  event: LeaderLost
  reason: NoLeader
  effect: lasting
  pattern: '(?P<member>[0-9a-f]+) became pre-candidate at term (?P<term>\d+)'
  sample: '{"level":"info","ts":"2026-05-10T09:29:58.354513Z","logger":"raft","caller":"v3@v3.7.0/raft.go:930","msg":"de4d8f404d32b5b7 became pre-candidate at term 1"}'
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft raft.go
  rules: [QRM101, QRM105]

- name: raft-snapshot-restored
  id: R07
  texts: ['restored snapshot [index']
  by: [etcd]
  means: Member restored a snapshot from the leader
  effect: note
  timeline: entry
  versions: '3.6.0,3.7.0'
  source: etcd-io/raft raft.go
  rules: [QRM111]

- name: raft-commit-out-of-range
  id: R08
  texts:
    - 'tocommit(… is out of range [lastIndex('
    - 'state.commit … is out of range ['
  by: [etcd]
  in: text
  means: The raft log is shorter than what this member had acknowledged
  reason: RaftLogBehind
  effect: fatal
  timeline: failure
  pattern: '(?:tocommit\(|state\.commit )(?P<commit>\d+)\)? is out of range \[(?:lastIndex\(|\d+, )(?P<last>\d+)'
  sample: 'panic: d241f35f522492d6 state.commit 18523916 is out of range [18521854, 18523915]'
  versions: all
  source: etcd-io/raft log.go
  rules: [QRM116]

- name: raft-log-is-new
  texts: ['], term: 1, commit: ']
  by: [etcd]
  means: etcd starts with a raft log that has seen no election
  event: RaftLogIsNew
  effect: note
  sample: '{"level":"info","ts":"2026-12-26T04:24:14.318486Z","logger":"raft","caller":"v3@v3.6.0/raft.go:493","msg":"newRaft 8e9e05c52164694d [peers: [8e9e05c52164694d], term: 1, commit: 1, applied: 1, lastindex: 1, lastterm: 1]"}'
  versions: '3.6.8'
  source: etcd-io/raft raft.go
