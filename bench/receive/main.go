// Command receive measures what receiving over HTTP costs, as ratios in one run
// on one machine: the built program against the database's own limit
// (pg-limit: the least that any receiver must write, by pgbench), and duplicates
// against a bare net/http handler. Every message is an INVOIC of 20 lines whose
// effect is committed with full durability before it is answered.
//
//	go run ./bench/receive [-seconds 3] [-rounds 5] [-against PATH]
//	go run ./bench/receive -what defaults [-rows small,batch,…] [-against PATH]
//	go run ./bench/receive -what flood|storm [-against PATH]
//	go run ./bench/receive -what cost [-invoices 10000] [-idle 1m] [-against PATH]
//	go run ./bench/receive -what idle [-rounds 5] [-idle 1m] [-quiet 40s] [-against PATH]
//	go run ./bench/receive -what count|count-database|count-gateway [-against PATH] [-profiles DIR]
//	go run ./bench/receive -what pipeline [-invoices 4000] [-cases 1,20,500,slow] [-against PATH] [-profiles DIR]
//	go run ./bench/receive -what sustained [-duration 5m] [-stored 100000] [-cases 20,hub,checks] [-against PATH] [-profiles DIR]
//	go run ./bench/receive -what compare -against PATH
//
// Beside the rates it measures what a partner's storm leaves of another one's rate
// (storm.go).
//
// Rounds are interleaved, so that other load on the machine hits all alike; the
// table shows medians. Every answer is checked: one wrong status ends the run.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/rate"
)

func main() {
	rate.Main(isPositive)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "receive:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) > 0 {
		switch args[0] { // what this program starts itself as
		case "bare":
			return bare()
		case "load":
			return generate(args[1:])
		}
	}
	b := &bench{}
	flags := flag.NewFlagSet("receive", flag.ContinueOnError)
	flags.Float64Var(&b.seconds, "seconds", fromEnv("BENCH_SECONDS", 3), "length of one measurement (BENCH_SECONDS)")
	rounds := flags.Float64("rounds", fromEnv("BENCH_ROUNDS", 5), "rounds of which the medians are shown (BENCH_ROUNDS)")
	clients := flags.String("clients", "1,8,32,128", "numbers of clients")
	flags.StringVar(&b.limit, "limit", "", "external program that measures the database limit (default: built in)")
	what := flags.String("what", "rates,flood,storm", "what is measured: rates, defaults, flood, storm, cost, idle, count, count-database, count-gateway, pipeline, sustained, compare")
	rows := flags.String("rows", allWorkloads, "workloads for -what defaults")
	flags.Float64Var(&b.scale, "scale", 1, "factor for the numbers of payloads of -what defaults")
	invoices := flags.Int64("invoices", 10_000, "number of invoices for -what cost and pipeline")
	idle := flags.Duration("idle", time.Minute, "how long -what cost counts the statements of an idle gateway")
	quiet := flags.Duration("quiet", 40*time.Second, "how long -what cost leaves a gateway idle before each first document")
	flags.BoolVar(&b.checks, "checks", false, "keep the payment checks on for rates, defaults, flood, storm, cost and compare")
	cases := flags.String("cases", "", "workloads for -what pipeline (1, 20, 500, slow, 10k, 100k) or sustained (20, hub, checks)")
	duration := flags.Duration("duration", 5*time.Minute, "how long -what sustained sends")
	stored := flags.Int64("stored", 100_000, "the least number of invoices in the database when -what sustained drains a backlog")
	flags.StringVar(&b.against, "against", "", "a second edigw binary for rates, defaults, flood, storm, cost, count, pipeline, sustained and compare; storm needs -tags faults")
	flags.StringVar(&b.profiles, "profiles", "", "a directory in which -what count, pipeline and sustained save their profiles")
	flags.StringVar(&b.program, "program", "", "the gateway to measure; empty: built from here")
	if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
		return nil
	} else if err != nil {
		return err
	}
	b.rounds = max(int(*rounds), 1)
	for text := range strings.SplitSeq(*clients, ",") {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			return fmt.Errorf("-clients %q: must be numbers with commas between", *clients)
		}
		b.clients = append(b.clients, n)
	}
	selected := strings.Split(*what, ",")
	if slices.Contains(selected, "storm") {
		if err := b.checkFaults(); err != nil {
			return err
		}
	}
	for _, one := range selected {
		var err error
		switch one {
		case "rates":
			err = b.run(ctx)
		case "defaults":
			err = b.defaults(ctx, *rows)
		case "flood":
			err = b.defaults(ctx, "flood")
		case "storm":
			err = b.storms(ctx)
		case "cost":
			err = b.cost(ctx, costPlan{invoices: *invoices, idle: *idle, quiet: *quiet})
		case "idle":
			err = b.idling(ctx, costPlan{idle: *idle, quiet: *quiet})
		case "count":
			err = b.count(ctx, (*countRun).countDatabase, (*countRun).countGateway)
		case "count-database":
			err = b.count(ctx, (*countRun).countDatabase)
		case "count-gateway":
			err = b.count(ctx, (*countRun).countGateway)
		case "pipeline":
			err = b.pipeline(ctx, cmp.Or(*cases, "1,20,500,slow"), *invoices)
		case "sustained":
			err = b.sustained(ctx, cmp.Or(*cases, "20,hub,checks"), *duration, *stored)
		case "compare":
			err = b.compare(ctx)
		default:
			err = fmt.Errorf("-what %q: expected rates, defaults, flood, storm, cost, idle, count, count-database, count-gateway, pipeline, sustained or compare", one)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// generate is the load as a process of its own, so that its processor time is
// told apart: a load in, its figures out, as JSON.
func generate(args []string) error {
	if len(args) != 1 {
		return errors.New("load takes its description as JSON")
	}
	var l load
	if err := json.Unmarshal([]byte(args[0]), &l); err != nil {
		return err
	}
	f, err := l.run()
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(f)
}

// fromEnv gives a number from the environment.
func fromEnv(name string, otherwise float64) float64 {
	if v, err := strconv.ParseFloat(os.Getenv(name), 64); err == nil {
		return v
	}
	return otherwise
}
