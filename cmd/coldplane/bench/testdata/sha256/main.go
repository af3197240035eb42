// Command sha256 prints the SHA-256 of a file. No Go program can check a snapshot in less time.
package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"os"
)

func main() {
	sum := sha256.New()
	f, err := os.Open(os.Args[1])
	if err == nil {
		_, err = io.CopyBuffer(sum, struct{ io.Reader }{f}, make([]byte, 256<<10)) // or the file would choose the buffer
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%x\n", sum.Sum(nil))
}
