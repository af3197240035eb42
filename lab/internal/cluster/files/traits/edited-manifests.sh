# A header, comments, quotes, a flag that is commented out, and an editor's swap file, which the kubelet ignores.
for file in $manifests/*.yaml; do
	[ -e "$file" ] || continue
	edit "$file" '
		1i # Ansible managed\n---
		s/^    - (--[a-z-]+=\/[^ ]+\.(crt|conf))$/    - "\1"/
		s/^    - (--[a-z-]+=\/[^ ]+\.key)$/    - '"'\\1'"'/
		s/^    - --(etcd-servers|data-dir|leader-elect)=.*/&  # do not change/
		s/^    image: .*/    # - --v=4\n\n&/'
done
[ ! -e $manifests/kube-apiserver.yaml ] || { printf 'b0VIM 9.0\0\0\0' && cat $manifests/kube-apiserver.yaml; } >$manifests/.kube-apiserver.yaml.swp
