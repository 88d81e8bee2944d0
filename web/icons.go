package web

import (
	"fmt"
	"html/template"
)

const (
	iconCircle = "M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0"
	iconSheet  = "M14 3H7a2 2 0 0 0-2 2v14a2 2 0 0 0 2 2h10a2 2 0 0 0 2-2V8zM14 3v5h5"
	iconTray   = "M4 15v3a2 2 0 0 0 2 2h12a2 2 0 0 0 2-2v-3"
)

// icons holds the path data of each icon, drawn as strokes on a grid of 24 by 24.
var icons = map[string]string{
	"alert":         "M12 4 2.5 20h19zM12 10v4M12 17v.1",
	"approval":      iconCircle + "M8 12.5l3 3 5-6",
	"archive":       "M3 4h18v5H3zM5 9v11h14V9M10 13h4",
	"arrow-left":    "M20 12H4M10 6l-6 6 6 6",
	"arrow-right":   "M4 12h16M14 6l6 6-6 6",
	"bank":          "M3 9l9-5 9 5zM6 12v5M12 12v5M18 12v5M3 20h18",
	"chart":         "M4 4v16h16M9 16v-4M13.5 16V7M18 16v-6",
	"check":         "M5 12.5l5 5L19 7",
	"chevron-right": "M9 6l6 6-6 6",
	"clock":         iconCircle + "M12 7v5l3 2",
	"document":      iconSheet + "M9 13h6M9 17h4",
	"download":      iconTray + "M12 4v11M7.5 10.5 12 15l4.5-4.5",
	"drift":         "M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4",
	"duplicate":     "M9 9h11v11H9zM5 15H4V4h11v1",
	"filter":        "M4 6h16M7 12h10M10 18h4",
	"info":          iconCircle + "M12 11v5M12 8v.1",
	"key":           "M3 16a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0-9 0M11 12.5 20 3.5M16.5 7l3 3",
	"keyboard":      "M2.5 6h19v12h-19zM7 10v.1M12 10v.1M17 10v.1M8 14.5h8",
	"mail":          "M3 5h18v14H3zM3 7l9 6 9-6",
	"menu":          "M4 6h16M4 12h16M4 18h16",
	"message":       iconTray + "M12 4v10M8 10l4 4 4-4",
	"organisation":  "M5 21V3h10v18M15 9h4v12M3 21h18M9 7h2M9 11h2M9 15h2",
	"outbox":        iconTray + "M12 15V4M8 8l4-4 4 4",
	"overview":      "M4 4h6v8H4zM14 4h6v4h-6zM4 16h6v4H4zM14 12h6v8h-6z",
	"partners":      "M5.5 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0M3 20a6 5 0 0 1 12 0M16 4.7a3.5 3.5 0 0 1 0 6.6M18 15.5q3 1.3 3 4.5",
	"plug":          "M9 3v4M15 3v4M6 7h12v4a6 6 0 0 1-12 0zM12 17v4",
	"plus":          "M12 5v14M5 12h14",
	"queue":         "M3 13l3-8h12l3 8v6H3zM3 13h5l1.5 2.5h5L16 13h5",
	"retry":         "M20 12a8 8 0 1 1-2.5-5.8L20 8.5M20 4v4.5h-4.5",
	"search":        "M4 10.5a6.5 6.5 0 1 0 13 0a6.5 6.5 0 1 0-13 0M15.5 15.5 20 20",
	"send":          "M21 3 3 10l7.5 3.5L14 21zM10.5 13.5 21 3",
	"settings":      "M4 7h9M17 7h3M4 17h3M11 17h9M13 7a2 2 0 1 0 4 0a2 2 0 1 0-4 0M7 17a2 2 0 1 0 4 0a2 2 0 1 0-4 0",
	"shield":        "M12 3 4.5 6v6q0 6 7.5 9 7.5-3 7.5-9V6zM9 12l2 2 4-4.5",
	"sign-out":      "M10 4H5v16h5M10 12h11M17 8l4 4-4 4",
	"user":          "M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M5 20a7 5 0 0 1 14 0",
	"x":             "M6 6l12 12M18 6 6 18",
}

// iconElement returns the named icon as inline SVG. Icons are decorative: screen readers skip them.
func iconElement(name string) (template.HTML, error) {
	path, ok := icons[name]
	if !ok {
		return "", fmt.Errorf("unknown icon %q", name)
	}
	return template.HTML(`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d="` + path + `"/></svg>`), nil
}
