package documents

import (
	"flag"

	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

var (
	read   = maptest.Mapper(readers.Map).Read
	single = maptest.Mapper(readers.Map).Single
	update = flag.Bool("update", false, "rewrite the expected files")
)
