package server

import (
	"log/slog"

	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/tracing"
)

// MasterKeyConfig holds the keys that encrypt private keys at rest.
type MasterKeyConfig struct {
	MasterKey        string   `setting:"" secret:"" placeholder:"KEY" help:"Key that encrypts private keys at rest: 32 random bytes in base64 or hex, such as the output of \"openssl rand -base64 32\". It is safer to put the key in a file and set EDIGW_MASTER_KEY_FILE. With the embedded PostgreSQL, the gateway generates a key by default."`
	FormerMasterKeys []string `setting:"" secret:"" placeholder:"KEY" help:"Comma-separated previous master keys, needed until \"edigw keys reseal\" has run."`
}

// IntakeConfig limits payload size and disk use.
type IntakeConfig struct {
	MaxBody  int64  `setting:"" default:"2147483648" placeholder:"BYTES" help:"Maximum payload size after decompression."`
	SpoolDir string `setting:"" placeholder:"DIR" help:"Directory that holds payloads over 1 MiB while they are being received (default: the system's temporary directory)."`
	SpoolCap int64  `setting:"" default:"8589934592" placeholder:"BYTES" help:"Maximum total size of the payloads in the spool."`

	DiskLow        int64  `setting:"" default:"0" placeholder:"BYTES" help:"Minimum free disk space. If the database volume has less, all deliveries are refused; if the spool volume has less, large deliveries are refused. 0 means 5% of the volume, up to 1 GiB."`
	DatabaseVolume string `setting:"" placeholder:"DIR" help:"Directory on the data volume of an external PostgreSQL server that runs on this machine. If set, --disk-low also applies to that volume."`
}

// Config holds the settings of a [Server]. The struct tags define the flags of "edigw serve" and their defaults.
// Start does not apply those defaults, so a caller that builds a Config must set the listen addresses and limits.
type Config struct {
	ListenConfig
	DatabaseConfig
	MasterKeyConfig
	IntakeConfig
	WorkerConfig
	SubscriptionConfig
	PurgeConfig
	ArchiveConfig
	OutboundConfig
	ReceiptLogConfig
	AS2Config
	OIDCConfig
	PublicURL  string `setting:"" name:"public-url" placeholder:"URL" help:"External URL of --listen, such as https://edi.example. It is shown to partners in their connection sheet."`
	ConsoleURL string `setting:"" name:"console-url" placeholder:"URL" help:"External URL of --ops-listen, such as https://edigw.example. It is used for links in emails and for password setup links."`

	DataDir   string                      `kong:"-"` // holds the embedded database, the receipt log and api.json
	Version   string                      `kong:"-"` // reported by the API and in metrics
	Tables    *structure.Tables           `kong:"-"` // message structure tables; nil disables structure validation
	Settings  func() []api.Setting        `kong:"-"` // effective settings, for the console; may be nil
	LookupEnv func(string) (string, bool) `kong:"-"` // source of subscription secrets; nil means os.LookupEnv
	Log       *slog.Logger                `kong:"-"` // nil means slog.Default
	Sockets   Sockets                     `kong:"-"` // used instead of Listen and OpsListen

	// NoStatistics omits the jobs that compute the traffic baselines and the report's figures. The demo sets it while it
	// loads a history: each step of the database clock would count as an outage, and cause hours to be counted again.
	NoStatistics bool `kong:"-"`

	OpenTracing tracing.OpenFunc `kong:"-"` // called if the environment asks for traces; nil disables tracing
}
