# firewalld rejects what is not allowed: the API and VRRP for all, and etcd and the kubelet for the nodes.
echo messagebus:x:991:991::/nonexistent:/usr/sbin/nologin >>/etc/passwd
echo messagebus:x:991: >>/etc/group
mkdir -p /etc/firewalld/zones
cat >/etc/firewalld/zones/public.xml <<'END'
<?xml version="1.0" encoding="utf-8"?>
<zone>
  <short>Public</short>
  <service name="ssh"/>
  <port port="6443" protocol="tcp"/>
  <port port="{{.EndpointPort}}" protocol="tcp"/>
  <protocol value="vrrp"/>
{{- range .AllNodes}}
  <rule family="ipv{{if $.IPv6}}6{{else}}4{{end}}"><source address="{{$.First .}}"/><port port="2379-2380" protocol="tcp"/><accept/></rule>
  <rule family="ipv{{if $.IPv6}}6{{else}}4{{end}}"><source address="{{$.First .}}"/><port port="10250" protocol="tcp"/><accept/></rule>
{{- end}}
  <forward/>
</zone>
END
cat >/etc/firewalld/zones/trusted.xml <<'END'
<?xml version="1.0" encoding="utf-8"?>
<zone target="ACCEPT">
  <short>Trusted</short>
  <source address="10.244.0.0/16"/>
  <source address="fd00:244::/56"/>
  <forward/>
</zone>
END
cat >/etc/systemd/system/system-bus.service <<'END'
[Unit]
Description=D-Bus for firewalld

[Service]
Type=notify
RuntimeDirectory=dbus
ExecStart=/usr/bin/dbus-daemon --system --nofork --nopidfile
END
cat >/etc/systemd/system/firewalld.service <<'END'
[Unit]
Description=firewalld - dynamic firewall daemon
Requires=system-bus.service
After=system-bus.service
Before=kubelet.service

[Service]
ExecStart=/usr/sbin/firewalld --nofork --nopid
ExecStartPost=/bin/sh -c 'until firewall-cmd --state --quiet; do sleep 1; done'
ExecReload=/bin/kill -HUP $MAINPID

[Install]
WantedBy=multi-user.target
END
systemctl enable --now firewalld
