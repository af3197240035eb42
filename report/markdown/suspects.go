package markdown

import "coldplane/report/internal/brief"

// suspects prints the last changes before a failure whose cause was not found.
func (p *printer) suspects() {
	heading, lines := brief.Suspects(p.r, p.say)
	if len(lines) > 0 {
		p.head(heading)
	}
	for _, line := range lines {
		p.line("- %s", prose(line))
	}
}
