package kubetable

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// listed is how many addresses, ports or hosts a cell shows.
const listed = 3

var services = kind{
	columns: []column{
		name,
		text("Type", "spec.type"),
		derived("Cluster-IP", func(o object) string {
			return cmp.Or(cmp.Or(o.strings("spec.clusterIPs")...), o.text("spec.clusterIP"), none)
		}),
		derived("External-IP", externalIPs),
		derived("Port(s)", servicePorts),
		age,
		labelSet("Selector", "spec.selector").wide(),
	},
	fields: textFields("spec.clusterIP", "spec.type"),
}

func externalIPs(o object) string {
	assigned := o.strings("spec.externalIPs")
	switch o.text("spec.type") {
	case "ClusterIP", "NodePort":
		return cmp.Or(commas(assigned), none)
	case "LoadBalancer":
		return cmp.Or(commas(append(loadBalancers(o), assigned...)), "<pending>")
	case "ExternalName":
		return o.text("spec.externalName")
	}
	return unknown
}

func loadBalancers(o object) []string {
	var addresses []string
	for _, point := range o.list("status.loadBalancer.ingress") {
		if address := cmp.Or(point.text("ip"), point.text("hostname")); address != "" {
			addresses = append(addresses, address)
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

func servicePorts(o object) string {
	var ports []string
	for _, p := range o.list("spec.ports") {
		ports = append(ports, appendNonEmpty(p.text("port"), ":", p.text("nodePort"))+"/"+p.text("protocol"))
	}
	return cmp.Or(commas(ports), none)
}

var endpoints = kind{columns: []column{name, derived("Endpoints", endpointAddresses), age}}

// endpointAddresses lists each ready address with each port.
func endpointAddresses(o object) string {
	subsets := o.list("subsets")
	if len(subsets) == 0 {
		return none
	}
	var first []string
	total := 0
	for _, subset := range subsets {
		ips, ports := subset.each("addresses", "ip"), subset.each("ports", "port")
		n := len(ips) * max(len(ports), 1)
		total += n
		for i := range min(n, listed-len(first)) {
			address := ips[i%len(ips)]
			if len(ports) > 0 {
				address = net.JoinHostPort(address, ports[i/len(ips)])
			}
			first = append(first, address)
		}
	}
	return abridged(first, ",", listed, total)
}

var endpointSlices = kind{columns: []column{
	name,
	text("AddressType", "addressType"),
	sliceList("Ports", "ports", func(p object) []string { return []string{cmp.Or(p.text("port"), p.text("name"), "*")} }),
	sliceList("Endpoints", "endpoints", func(e object) []string { return e.strings("addresses") }),
	age,
}}

func sliceList(title, path string, values func(object) []string) column {
	return derived(title, func(o object) string {
		var all []string
		for _, item := range o.list(path) {
			all = append(all, values(item)...)
		}
		return cmp.Or(abridged(all, ",", listed, len(all)), unset)
	})
}

var networkingKinds = map[string]kind{
	"IPAddress": {columns: []column{name, derived("ParentRef", addressParent)}},
	"Ingress": {columns: []column{
		name,
		textOr("Class", "spec.ingressClassName", none),
		derived("Hosts", ingressHosts),
		derived("Address", func(o object) string { return commas(loadBalancers(o)) }),
		derived("Ports", ingressPorts),
		age,
	}},
	"IngressClass": {columns: []column{
		name.before(36), defaultName("ingressclass.kubernetes.io/is-default-class").from(36),
		text("Controller", "spec.controller"), derived("Parameters", ingressParameters), age,
	}},
	"NetworkPolicy": {columns: []column{name, labelQuery("Pod-Selector", "spec.podSelector"), age}},
	"ServiceCIDR":   {columns: []column{name, joined("CIDRs", "spec.cidrs", ""), age}},
}

func addressParent(o object) string {
	ref := o.child("spec.parentRef")
	if ref == nil {
		return none
	}
	resource := strings.ToLower(appendNonEmpty(ref.text("resource"), ".", ref.text("group")))
	return appendNonEmpty(resource, "/", ref.text("namespace")) + "/" + ref.text("name")
}

// ingressHosts counts rules without a host among those left out, but only if a rule follows
// the last host that is shown.
func ingressHosts(o object) string {
	rules := o.each("spec.rules", "host")
	var hosts []string
	for _, host := range rules {
		if len(hosts) == listed {
			return abridged(hosts, ",", listed, len(rules))
		}
		if host != "" {
			hosts = append(hosts, host)
		}
	}
	return cmp.Or(commas(hosts), "*")
}

func ingressPorts(o object) string {
	if o.len("spec.tls") > 0 {
		return "80, 443"
	}
	return "80"
}

func ingressParameters(o object) string {
	ref := o.child("spec.parameters")
	if ref == nil {
		return none
	}
	return appendNonEmpty(ref.text("kind"), ".", ref.text("apiGroup")) + "/" + ref.text("name")
}
