package pro

import (
	"net/netip"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/analyze/vip"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PRO102", Name: "nodes-advertise-one-address", Scope: analyze.PerCluster, Kubeadm: true,
	Severities: []report.Severity{report.Critical},
	Component:  component.Host, Reason: reason.AddressShared,
	Doc: analyze.Doc{
		Title: "Several control plane nodes advertise the same address",
		Why: "kubeadm takes the address of the interface with the default route. Virtual machines behind NAT all have the same one there. " +
			"A node that joins then looks for the first node's etcd on itself.",
		Fix:   "Give every node its address on the shared network, with --apiserver-advertise-address.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/create-cluster-kubeadm/#network-setup"},
		Since: "v0.4",
	},
	Uses: []analyze.Need{host.Interfaces, vip.Addresses},
	Run:  sharedAddress,
})

// An advertiser is a node whose API server advertises an address of one of its interfaces.
type advertiser struct {
	node   *bundle.Node
	flag   staticpod.Flag
	others []netip.Addr
}

func advertiserOf(p *analyze.Pass, n *bundle.Node) (a advertiser, own bool, err error) {
	api := config.Of(p, n, staticpod.APIServer)
	if api == nil {
		return a, false, nil
	}
	links, err := host.Interfaces.Try(p, n)
	if err != nil {
		return a, false, err
	}
	a.node = n
	a.flag, _ = api.Flag("advertise-address")
	for _, link := range links.Items {
		for _, text := range link.Addresses {
			switch address, err := netip.ParsePrefix(text); {
			case err != nil, address.IsSingleIP(), !address.Addr().IsGlobalUnicast(): // a virtual IP has no network of its own
			case address.Addr().String() == a.flag.Value:
				own = true
			default:
				a.others = append(a.others, address.Addr())
			}
		}
	}
	return a, own, nil
}

func sharedAddress(p *analyze.Pass) error {
	if len(p.Nodes()) < 2 {
		return p.NotApplicable("the input has only one node")
	}
	virtual, _ := vip.Addresses.Try(p, nil)
	var all []advertiser
	for _, n := range p.Nodes() {
		a, own, err := advertiserOf(p, n)
		if err != nil {
			p.UnknownErr(bundle.KindHost, n, err)
		}
		if !own || slices.Contains(virtual, a.flag.Value) {
			continue
		}
		// The same machine, collected before and after it was renamed, has all its addresses in common.
		i := slices.IndexFunc(all, func(o advertiser) bool {
			return o.flag.Value == a.flag.Value && a.others != nil && o.others != nil && !slices.Equal(o.others, a.others)
		})
		if all = append(all, a); i >= 0 {
			p.Report(analyze.Finding{Subject: "advertise address", Severity: report.Critical, Defect: defect.SharedAddress{Address: a.flag.Value},
				Text:     msg.Sprintf("%s and %s both advertise the address %s, so each reaches itself in place of the other.", all[i].node.Name, n.Name, a.flag.Value),
				Evidence: []analyze.Evidence{analyze.See(a.flag.Ref, a.flag.Text()), analyze.See(all[i].flag.Ref, all[i].flag.Text())}})
			return nil
		}
	}
	return nil
}
