package version

import (
	"runtime/debug"
	"testing"
)

func TestEveryKindOfBuildHasANumber(t *testing.T) {
	t.Parallel()
	module := func(version string, settings ...debug.BuildSetting) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}
	}
	const pseudo = "v0.0.0-20261230112332-1a2b3c4d5e6f"
	clone := module(pseudo+"+dirty", debug.BuildSetting{Key: "vcs.revision", Value: "1a2b3c4d5e6f7a8b9c0d1a2b3c4d5e6f7a8b9c0d"})
	for _, c := range []struct {
		name, stamp string
		info        *debug.BuildInfo
		want        string
	}{
		{"make build", "1a2b3c4d-dirty", clone, Number + "+1a2b3c4d-dirty"},
		{"make demo", "1a2b3c4d.unoptimised", clone, Number + "+1a2b3c4d.unoptimised"},
		{"make dist", "1a2b3c4d", module("(devel)"), Number + "+1a2b3c4d"},
		{"make dist of a commit that has only digits", "67662624", module("(devel)"), Number + "+67662624"},
		{"make dist of a tag", "v0.6.0", module("(devel)"), "v0.6.0"},
		{"make dist after a tag", "v0.5.0-3-g1a2b3c4d", module("(devel)"), Number + "+v0.5.0-3-g1a2b3c4d"},
		{"go build in a clone", "", clone, Number + "+1a2b3c4d5e6f"},
		{"go build without git", "", module("(devel)"), Number},
		{"go install of a commit", "", module(pseudo), Number + "+1a2b3c4d5e6f"},
		{"go install of a tag", "", module("v0.6.0"), "v0.6.0"},
		{"no build information", "", nil, Number},
	} {
		if got := format(c.stamp, c.info); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
