package nod

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// listedElsewhere reports a node whose etcd no longer uses the address that the member list
// has for it. etcd ignores --initial-advertise-peer-urls once it has data, so the other
// members keep dialing the old address.
func listedElsewhere(p *analyze.Pass, etcd quorum.Settings) bool {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil || etcd == nil {
		return false
	}
	name, _ := etcd.Setting("name")
	advertised, _ := etcd.Setting("initial-advertise-peer-urls")
	listen, _ := etcd.Setting("listen-peer-urls")
	own, ok := routable(slices.Concat(advertised.List(), listen.List()))
	if !ok || len(listen.List()) == 0 {
		return false // on a wildcard address it may still be reached
	}
	for _, c := range v.Clusters {
		for _, m := range c.Members {
			listed, ok := routable(m.PeerURLs)
			if !ok || m.Ghost || m.Home() != p.Node() || m.Name != name.Value || len(c.Voters()) < 2 ||
				slices.ContainsFunc(listed, func(h string) bool { return slices.Contains(own, h) }) {
				continue
			}
			p.Report(analyze.Finding{
				Subject: "address of etcd", Severity: report.High, Confidence: report.Probable, Component: component.Etcd, Reason: reason.AddressNotAvailable,
				Args:     report.Args{Member: m.Name, MemberID: quorum.ID(m.ID), Address: listed[0]},
				Text:     msg.Sprintf("etcd listens for peers on %s, but the member list has %s for it.", listen.Value, strings.Join(m.PeerURLs, ",")),
				Evidence: []analyze.Evidence{analyze.See(listen.Ref, listen.Text()), analyze.Expect(m.Claims[0].Ref, m.Claims[0].Text)},
				Defect:   defect.WrongPeerURL{Member: quorum.ID(m.ID), Moved: true},
			})
			return true
		}
	}
	return false
}

// routable returns the hosts of URLs if all are IP addresses that other machines can dial.
func routable(urls []string) (hosts []string, ok bool) {
	for _, u := range urls {
		h := quorum.Host(u)
		if !endpoint.IsIP(h) || endpoint.Wildcard(h) || endpoint.Loopback(h) {
			return nil, false
		}
		hosts = append(hosts, h)
	}
	return hosts, len(hosts) > 0
}
