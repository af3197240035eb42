# An outsider on the lab's own network keeps trying ports that the nodes' firewalls close to it.
{{- if .IPv6}}
ip address add fd00:77::1/64 dev br0 nodad
{{- end}}
while sleep 5; do
	for address in{{range .AllNodes}} {{$.First .}}{{end}}; do
		for port in 23 2379 2380 3389 10250; do
			timeout 1 bash -c ": </dev/tcp/$address/$port" &
		done
	done
	wait
done
