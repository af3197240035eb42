# Makes the certificates of etcd as a service, under the names that kubespray gives them.
mkdir -p -m 700 /etc/ssl/etcd/ssl
cd /etc/ssl/etcd/ssl
request() { openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 3650 -keyout "$1-key.pem" -out "$1.pem" -subj "/CN=etcd-$1" "${@:2}"; }
request ca -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,digitalSignature
{{- range .EtcdUsers}}
for role in member admin node; do
	request $role-{{.Name}} -CA ca.pem -CAkey ca-key.pem -addext basicConstraints=CA:FALSE \
		-addext keyUsage=digitalSignature,keyEncipherment -addext extendedKeyUsage=serverAuth,clientAuth \
		-addext subjectAltName=DNS:localhost,IP:127.0.0.1{{range $.EtcdUsers}},DNS:{{.Name}},IP:{{.Address}}{{end}}
done
{{- end}}
