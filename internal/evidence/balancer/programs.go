package balancer

import "strings"

func takes(leading ...form) arguments { return arguments{leading: leading} }

func (a arguments) with(options map[string]form) arguments {
	a.options = each(options)
	return a
}

// each splits the keys of a table at commas.
func each[T any](table map[string]T) map[string]T {
	out := map[string]T{}
	for keys, value := range table {
		for key := range strings.SplitSeq(keys, ", ") {
			out[key] = value
		}
	}
	return out
}

var haproxyServer = map[string]form{
	"check, no-check, check-ssl, no-check-ssl, ssl, no-ssl, backup, disabled, send-proxy, send-proxy-v2": nil,
	"inter, fastinter, downinter, rise, fall, slowstart, weight, maxconn, maxqueue, port":                number,

	"verify": matching(`none|required`), "on-marked-down": matching(`shutdown-sessions`), "addr": ip,
}

var haproxy = &Program{
	Name: "haproxy", Flags: []string{"f"}, syntax: haproxySyntax,
	Files: []string{"/etc/haproxy/haproxy.cfg", "/etc/haproxy/conf.d/*.cfg", "/usr/local/etc/haproxy/haproxy.cfg"},
	sections: each(map[string]bool{
		"global, defaults, frontend, backend, listen": true,

		"userlist, peers, resolvers, mailers, program, ring, cache, http-errors, fcgi-app, log-forward, crt-store, traces, acme": false,
	}),
	directives: each(map[string]arguments{
		"bind":             takes(addresses).with(map[string]form{"ssl, v4v6, v6only, transparent, accept-proxy": nil}),
		"mode":             takes(matching(`tcp|http|health|log`)),
		"balance":          takes(matching(`roundrobin|static-rr|leastconn|first|source|uri|random`)),
		"server":           takes(name, addresses).with(haproxyServer),
		"server-template":  takes(name, matching(`\d{1,4}(?:-\d{1,4})?`), addresses).with(haproxyServer),
		"default-server":   takes().with(haproxyServer),
		"default_backend":  takes(name),
		"use_backend":      takes(name, matching(`if|unless`)),
		"maxconn, retries": takes(number),
		"timeout":          takes(matching(`connect|(?:client|server)(?:-fin)?|check|queue|tunnel|http-request|http-keep-alive`), number),
		"option httpchk":   takes(request, request),
		"http-check":       takes(matching(`connect|send|expect|disable-on-404`)).with(map[string]form{"ssl, !": nil, "meth, uri": request, "status": status, "port": number}),

		"option tcp-check, option ssl-hello-chk, option redispatch, disabled, .if, .elif, .else, .endif": {},
	}),
}

var nginx = &Program{
	Name: "nginx", Flags: []string{"c"}, syntax: nginxSyntax, IncludesFromMain: true,
	Files:  []string{"/etc/nginx/nginx.conf", "/etc/nginx/conf.d/*.conf", "/usr/local/nginx/conf/nginx.conf"},
	blocks: each(map[string]arguments{"events, http, stream, server": {}, "upstream": takes(name), "location": takes(request, request)}),
	directives: each(map[string]arguments{
		"include": takes(filePattern),
		"listen":  takes(addresses).with(map[string]form{"ssl, udp, http2, proxy_protocol, default_server": nil}),
		"server":  takes(addresses).with(map[string]form{"backup, down": nil, "weight, max_fails, max_conns, fail_timeout": number}),

		"proxy_pass, grpc_pass":                  takes(upstream),
		"least_conn, ip_hash, hash, random":      {},
		"proxy_protocol, proxy_ssl, ssl_preread": takes(matching(`on|off`)),

		"proxy_timeout, proxy_connect_timeout, proxy_read_timeout, worker_connections": takes(number),
	}),
}

var keepalived = &Program{
	Name: "keepalived", Flags: []string{"f", "use-file"}, syntax: keepalivedSyntax,
	Files: []string{"/etc/keepalived/keepalived.conf", "/usr/local/etc/keepalived/keepalived.conf"},
	blocks: each(map[string]arguments{
		"global_defs, TCP_CHECK, HTTP_GET, SSL_GET, MISC_CHECK, url": {},
		"vrrp_instance, vrrp_script, vrrp_sync_group":                takes(name),
		"virtual_server, real_server":                                takes(ip, number),
	}),
	lists: each(map[string]arguments{
		"virtual_ipaddress, virtual_ipaddress_excluded, unicast_peer": takes(ip).with(map[string]form{"dev": name}),
		"track_script, track_interface, track_process, group":         takes(name).with(map[string]form{"weight": number}),
	}),
	directives: each(map[string]arguments{
		"script":              takes(commandLine),
		"state":               takes(matching(`MASTER|BACKUP`)),
		"interface":           takes(name),
		"protocol":            takes(matching(`TCP|UDP|SCTP`)),
		"path":                takes(request),
		"status_code":         takes(status),
		"lb_algo, lvs_sched":  takes(matching(`w?rr|w?lc|lblcr?|[sdm]h|fo|ovf|sed|nq`)),
		"lb_kind, lvs_method": takes(matching(`NAT|DR|TUN`)),

		"unicast_src_ip, mcast_src_ip":                              takes(ip),
		"nopreempt, vrrp_strict, use_vmac, enable_script_security":  {},
		"include, includer, includem, includew, includeb, includea": takes(filePattern),

		"virtual_router_id, priority, advert_int, preempt_delay, interval, timeout, weight, rise, fall, delay_loop, connect_port, connect_timeout": takes(number),
	}),
}
