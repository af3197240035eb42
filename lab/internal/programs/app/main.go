// Command app is the application of a lived-in cluster, and its client.
//
//	app serve ADDRESS   answers every request with the pod's name
//	app call URL        calls every second, and prints the time and the result
//	app get URL         calls once
//	app resolve NAME    looks a name up once
//
// A call sends $TOKEN as a bearer token, if it is set.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

const timeout = 2 * time.Second

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: app serve|call|get|resolve TARGET")
	}
	switch verb, target := os.Args[1], os.Args[2]; verb {
	case "serve":
		name, _ := os.Hostname()
		log.Fatal(http.ListenAndServe(target, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, name) })))
	case "call":
		for range time.Tick(time.Second) {
			report(get(target))
		}
	case "get":
		os.Exit(report(get(target)))
	case "resolve":
		os.Exit(report(resolve(target)))
	default:
		log.Fatalf("unknown command %q", verb)
	}
}

// report prints a result, and returns it as an exit code.
func report(answer string, err error) int {
	now := time.Now().UTC().Format(time.RFC3339)
	if err != nil {
		fmt.Println(now, "failed", err)
		return 1
	}
	fmt.Println(now, "ok", answer)
	return 0
}

// get uses a new connection, so that each call needs DNS and the Service's rules.
func get(url string) (string, error) {
	request, err := http.NewRequest(http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	request.Close = true
	if token := os.Getenv("TOKEN"); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	body, err := io.ReadAll(response.Body)
	return strings.TrimSpace(string(body)), err
}

func resolve(name string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	addresses, err := net.DefaultResolver.LookupHost(ctx, name)
	return strings.Join(addresses, " "), err
}
