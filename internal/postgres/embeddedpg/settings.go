package embeddedpg

import (
	"maps"
	"slices"
)

// settings returns the server's parameters as command-line arguments. They are not written to postgresql.conf, so
// that a new release can change them for an existing cluster.
func settings(opts Options) []string {
	s := map[string]string{
		"listen_addresses":        "",
		"unix_socket_permissions": "0700",
		"cluster_name":            "edigw",

		// Acknowledgements are sent only after a durable commit.
		"fsync":              "on",
		"full_page_writes":   "on",
		"synchronous_commit": "on",

		// A gateway's load: short transactions that write, payloads in TOAST.
		"shared_buffers":                  "128MB",
		"max_connections":                 "100",
		"max_wal_size":                    "2GB",
		"checkpoint_timeout":              "15min",
		"wal_compression":                 "lz4",
		"default_toast_compression":       "lz4",
		"jit":                             "off", // slows down short statements
		"max_parallel_workers_per_gather": "0",   // needs shared memory that containers do not have
		"track_io_timing":                 "on",

		// Abort the statements of a dead gateway. After a postmaster is killed, its
		// orphaned backends prevent a new one from starting.
		"client_connection_check_interval": "1s",

		// Times are UTC; the log carries no values and no statements.
		"timezone":                "UTC",
		"log_timezone":            "UTC",
		"lc_messages":             "C",
		"logging_collector":       "off",
		"log_destination":         "stderr",
		"log_line_prefix":         "",
		"log_error_verbosity":     "terse",
		"log_min_error_statement": "panic",
	}
	if opts.Unsafe {
		maps.Copy(s, map[string]string{
			"fsync":              "off",
			"full_page_writes":   "off",
			"synchronous_commit": "off",
			"max_connections":    "200",
			"autovacuum":         "off",
		})
	}
	maps.Copy(s, opts.Settings)
	var args []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		args = append(args, "-c", name+"="+s[name])
	}
	return args
}
