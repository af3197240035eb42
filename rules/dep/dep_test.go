package dep

import (
	"testing"

	"coldplane/analyze/analyzetest"
)

func TestRules(t *testing.T) { analyzetest.Run(t, &Rules, ".", analyzetest.Store()) }
