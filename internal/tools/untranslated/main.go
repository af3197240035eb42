// Untranslated prints the messages that have no Korean, as lines for report/words/ko/messages.
// Run it in the root of the repository, with the directories to look in.
package main

import (
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

func main() {
	log.SetFlags(0)
	korean, err := catalogue(".", "*.yaml")
	if err != nil {
		log.Fatal(err)
	}
	ids, err := messageIDs(os.Args[1:]...)
	if err != nil {
		log.Fatal(err)
	}
	for _, id := range ids {
		if korean[id] == "" {
			fmt.Printf("%q: \"\"\n", id)
		}
	}
}

// catalogue reads the Korean messages in the files of a pattern, from the repository at root.
func catalogue(root, pattern string) (map[string]string, error) {
	files, err := filepath.Glob(filepath.Join(root, "report/words/ko/messages", pattern))
	all := map[string]string{}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var part map[string]string
		if err := yaml.UnmarshalStrict(data, &part); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		maps.Copy(all, part)
	}
	return all, err
}
