package cli

import (
	"log/slog"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

type keysList struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	keyFlags
}

func (c *keysList) Run(a *app) error {
	return c.with(a, func(s *keys.Store) error {
		list, err := s.List(a.ctx)
		if err != nil {
			return err
		}
		ring := &keys.Ring{Store: s, Log: slog.New(slog.DiscardHandler)} // failures are reported below
		if err := ring.Load(a.ctx); err != nil {
			return err
		}
		closed := map[string]bool{}
		for _, k := range ring.Closed() {
			closed[k.ID.String()] = true
		}
		all, err := (&partners.Store{Pool: s.Pool}).List(a.ctx)
		if err != nil {
			return err
		}
		now := time.Now()
		items, rows := []server.KeyInfo{}, [][]string{}
		for _, k := range list {
			t := server.DescribeKey(k)
			t.State = keys.State(keys.Successors(list, k, all), k, now)
			if opens := !closed[t.ID]; k.Retired == nil {
				t.Opens = &opens
				if !opens {
					t.State += "; cannot be opened"
				}
			}
			if k.Retired == nil {
				named, err := partners.NamingKey(a.ctx, s.Pool, k.Organisation, k.Label)
				if err != nil {
					return err
				}
				if len(named) > 0 {
					t.State += "; route.key of " + strings.Join(named, ", ")
				}
			}
			items = append(items, t)
			rows = append(rows, []string{t.Organisation, t.Label, strings.Join(t.Purposes, " "), t.Algorithm, t.State,
				display.Shorten(t.Fingerprint, 24)})
		}
		if c.Output == "json" {
			return a.json(struct {
				Items []server.KeyInfo `json:"items"`
			}{items})
		}
		if err := a.table([]string{"ORGANISATION", "KEY", "FOR", "ALGORITHM", "STATE", "FINGERPRINT"}, rows); err != nil {
			return err
		}
		for _, k := range ring.Closed() {
			a.progress("%v; see docs/operations/keys.md", k.Err)
		}
		return nil
	})
}
