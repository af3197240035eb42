# ufw drops what is not allowed: the API for all, and etcd, the kubelet and VRRP for the nodes.
mkdir -p /etc/ufw/applications.d
cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw/
chmod 640 /etc/ufw/*.rules
sed -i 's/^IPT_SYSCTL=/#&/' /etc/default/ufw
cat >/etc/systemd/system/ufw.service <<'END'
[Unit]
Description=Uncomplicated firewall
Before=kubelet.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/lib/ufw/ufw-init start quiet
ExecStop=/lib/ufw/ufw-init stop

[Install]
WantedBy=multi-user.target
END
ufw default allow routed
ufw allow 22,6443,{{.EndpointPort}}/tcp
{{- range .AllNodes}}{{if ne .Name $.Node.Name}}
ufw allow proto tcp from {{$.First .}} to any port 2379,2380,10250
{{- end}}{{end}}
ufw allow to {{if .IPv6}}ff02::12{{else}}224.0.0.18{{end}} comment VRRP
ufw --force enable
systemctl enable --now ufw
