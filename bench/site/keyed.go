package site

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Keyed is a Site with a master key and a compiled edigw binary.
type Keyed struct {
	Site    *Site
	Running *Gateway // nil before Start
	Program string   // path of the binary
	env     []string
}

// OpenKeyed opens a site for the edigw binary at program, or for a build of the working tree if program is empty. A given
// binary creates its own schema. The partners are given in YAML.
// The env parameter holds additional environment variables for the binary, in the form name=value.
func OpenKeyed(ctx context.Context, program, partners string, env ...string) (_ *Keyed, err error) {
	return OpenKeyedWith(ctx, Options{Partners: partners, Program: program}, env...)
}

// OpenKeyedWith is like OpenKeyed with all options.
func OpenKeyedWith(ctx context.Context, o Options, env ...string) (_ *Keyed, err error) {
	k := &Keyed{Program: o.Program}
	if k.Site, err = OpenWith(ctx, o); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, k.Close(context.WithoutCancel(ctx)))
		}
	}()
	if k.Program == "" {
		if k.Program, err = k.Site.Build(ctx); err != nil {
			return nil, err
		}
	}
	key := make([]byte, 32)
	if _, err := rand.Read(key); err != nil {
		return nil, err
	}
	master := filepath.Join(k.Site.Dir, "master")
	if err := os.WriteFile(master, []byte(base64.StdEncoding.EncodeToString(key)), 0o600); err != nil {
		return nil, err
	}
	k.env = append(env, "EDIGW_MASTER_KEY_FILE="+master)
	return k, nil
}

// Start starts the gateway.
func (k *Keyed) Start(ctx context.Context) error { return k.StartWith(ctx) }

// StartWith starts the gateway, with env in addition to the variables given to OpenKeyed.
func (k *Keyed) StartWith(ctx context.Context, env ...string) (err error) {
	k.Running, err = k.Site.Start(ctx, k.Program, slices.Concat(k.env, env)...)
	return err
}

// Run runs an edigw command and returns its output.
func (k *Keyed) Run(ctx context.Context, arguments ...string) ([]byte, error) {
	c := exec.CommandContext(ctx, k.Program, arguments...)
	c.Env = append(append(os.Environ(), "EDIGW_DATABASE_URL="+k.Site.URL()), k.env...)
	var said bytes.Buffer
	c.Stderr = &said
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("edigw %s: %w: %s%s", strings.Join(arguments, " "), err, said.Bytes(), out)
	}
	return out, err
}

// Apply applies a partner file through the running gateway, so that it takes effect at once.
func (k *Keyed) Apply(ctx context.Context, file string) error {
	_, err := k.Run(ctx, "--data-dir", k.Running.DataDir(), "partners", "apply", "-f", file)
	return err
}

// Close stops the gateway and closes the site.
func (k *Keyed) Close(ctx context.Context) error {
	var errs []error
	if k.Running != nil {
		errs = append(errs, k.Running.Stop())
	}
	return errors.Join(append(errs, k.Site.Close(ctx))...)
}
