package server

import (
	"log/slog"

	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/partners/keys"
	"github.com/edigw/edigw/structure"
	"github.com/edigw/edigw/web"
)

// MasterKeyConfig say what private keys are sealed under.
type MasterKeyConfig struct {
	MasterKey        string   `setting:"" secret:"" placeholder:"KEY" help:"32 random bytes in base64 or hex, under which private keys are sealed; best from a file."`
	FormerMasterKeys []string `setting:"" secret:"" placeholder:"KEY" help:"Master keys from before, with commas between, until edigw keys reseal has run."`
}

func (f MasterKeyConfig) Master() (*keys.Master, error) {
	m, err := keys.ParseMaster(f.MasterKey, f.FormerMasterKeys...)
	if err != nil {
		return nil, usage.Errorf("%w", err)
	}
	return m, nil
}

// IntakeConfig bound what is taken in.
type IntakeConfig struct {
	MaxBody  int64  `setting:"" default:"2147483648" placeholder:"BYTES" help:"Bytes of a payload at most, decompressed (2 GiB)."`
	SpoolDir string `setting:"" placeholder:"DIR" help:"Folder for payloads over 1 MiB while they are received; the system's for temporary files if left out."`
	SpoolCap int64  `setting:"" default:"8589934592" placeholder:"BYTES" help:"Bytes of all payloads in the spool at most (8 GiB)."`

	DiskLow        int64  `setting:"" default:"0" placeholder:"BYTES" help:"Bytes left on the volume of the database, or of the spool, below which deliveries are refused; 0 is a twentieth of the volume, or 1 GiB if that is less."`
	DatabaseVolume string `setting:"" placeholder:"DIR" help:"A folder on the volume of a PostgreSQL that runs elsewhere on this machine, for --disk-low."`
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
	OutboundConfig
	ReceiptLogConfig
	AS2Config
	PublicURL  string `setting:"" name:"public-url" placeholder:"URL" help:"External URL of --listen, shown to partners in their connection details, such as https://edi.example."`
	ConsoleURL string `setting:"" name:"console-url" placeholder:"URL" help:"External URL of --ops-listen, used in email and password links, such as https://edigw.example."`

	DataDir   string                      `kong:"-"` // holds the embedded database, the receipt log and api.json
	Version   string                      `kong:"-"` // reported by the API and in metrics
	Tables    *structure.Tables           `kong:"-"` // message structure tables; nil disables structure validation
	Settings  func() []web.Setting        `kong:"-"` // effective settings, for the console; may be nil
	LookupEnv func(string) (string, bool) `kong:"-"` // source of subscription secrets; nil means os.LookupEnv
	Log       *slog.Logger                `kong:"-"` // nil means slog.Default
}
