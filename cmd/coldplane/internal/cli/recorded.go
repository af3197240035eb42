package cli

import (
	"fmt"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/recorder"
)

// mentionRecorded points to the bundles that the timer has kept on this machine.
func mentionRecorded(e *env, g *globals) {
	folder, err := recorder.Open(recorder.DefaultDir)
	if err != nil || g.quiet {
		return
	}
	if kept := folder.Kept(); len(kept) > 0 {
		fmt.Fprintf(e.err, "coldplane: bundles were kept during failures, of which the last was noticed at %s. To read them: sudo coldplane analyze %s\n",
			bundle.FormatTime(kept[len(kept)-1].Began), recorder.DefaultDir)
	}
}
