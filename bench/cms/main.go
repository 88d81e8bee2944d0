// Command cms exchanges messages in every algorithm between package cms and Bouncy Castle, on which most AS2 products
// are built. The exit status is 1 if either side cannot open a message.
//
//	go run ./bench/cms [-peers bin/peers]
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	peers := flag.String("peers", "bin/peers", "directory for Bouncy Castle, which is downloaded if it is missing")
	flag.Parse()
	failed, err := interop(ctx, os.Stdout, *peers)
	if err != nil {
		fmt.Fprintln(os.Stderr, "cms:", err)
	}
	if err != nil || failed > 0 {
		os.Exit(1)
	}
}
