database=cp1/var/lib/rancher/k3s/server/db/state.db
failed=0

# check WHAT COMMAND... prints whether a command succeeds, and if not, what it said.
check() {
	if "${@:2}" >said 2>&1; then echo "ok    $1"; else failed=1 && echo "FAIL  $1" && head -n 20 said; fi
}

# like_kubectl STATE INPUT FILTER compares each object with what kubectl printed, both through a filter of jq.
like_kubectl() {
	local file filter="[(.items // [.])[] | $3] | sort_by(.metadata.uid)"
	for file in "$1"/kubectl/*; do
		diff <(jq -S "$filter" "$file") <(coldplane -q get "${file##*/}" -A -o json "$2" | jq -S "$filter") || return
	done
}
whole='del(.metadata.managedFields, select(.kind == "Secret").data)'
identity='{metadata: .metadata | {namespace, name, uid, resourceVersion}}'

# counts_like_sqlite STATE compares etcd top with SQLite's count of the ConfigMaps and their rows.
counts_like_sqlite() {
	cp "$1/$database"* scratch
	diff <(sqlite3 scratch/state.db "SELECT count(DISTINCT name), count(*) FROM kine WHERE name LIKE '/registry/configmaps/%'") \
		<(coldplane -q etcd top "$1/cp1" -o json | jq -r '.[0].types[] | select(.type == "configmaps") | "\(.objects)|\(.revisions)"')
}

has_secrets() { [ "$(cat "$@" | grep -aoFf secrets | sort -u | wc -l)" = 3 ]; }
lacks_secrets() { [ -s "$1" ] && ! grep -aoFf secrets "$1"; }

# reports WANT QUERY ARGUMENT... compares a query of the report.
reports() { diff <(echo "$1") <(coldplane -q analyze --fail-on none -o json "${@:3}" | jq -r "$2"); }
ongoing='[.findings[] | select(.endedAt == null) | .rule | select(test("CAP11[789]"))] | unique | join(" ")'
# The headline if it tells of slow SQL, and QRM106 if that is not among its effects.
chain='.verdict as $v | .findings[] | select((.id == $v.headline and (.message | test("queries are slow"))) or (.rule == "QRM106" and (.id | IN($v.chain[].finding) | not))) | .rule'

for state in healthy stalled compacted; do
	rm -rf scratch && mkdir scratch
	check "$state: get prints what kubectl did" like_kubectl $state $state/cp1 "$whole"
	check "$state: etcd top counts what SQLite does" counts_like_sqlite $state
done

check "the files have the planted secrets" has_secrets healthy/$database*
check "scrub" coldplane scrub healthy/$database scratch/scrubbed.db
check "collect" coldplane collect --root healthy/cp1 -o scratch/bundle.tar.zst
zstd -qd scratch/bundle.tar.zst
for copy in scratch/scrubbed.db scratch/bundle.tar; do
	check "$copy has none of them" lacks_secrets $copy
	check "$copy has every object" like_kubectl healthy $copy "$identity"
done

check "healthy: no finding about the database" reports "" "$ongoing" healthy/cp1
check "stalled: the database alone shows it, and the -wal file" reports "CAP117 CAP118" "$ongoing" stalled/$database --set CAP117.minutes=5
for input in stalled/cp1 stalled/cp1/kine.log; do
	check "$input: the compaction explains the slow SQL" reports CAP117 "$chain" $input
done
check "compacted: free pages, and no stall" reports CAP119 "$ongoing" compacted/cp1 --rules -CAP118
rm -r scratch said
exit $failed
