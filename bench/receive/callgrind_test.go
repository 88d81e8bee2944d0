//go:build integration && long

package main

import (
	"strings"
	"testing"
)

func TestProfileCountsEachInstructionOnce(t *testing.T) {
	const dump = `# callgrind format
cmd:  edigw serve --listen=127.0.0.1:0
positions: line
events: Ir
summary: 1130

fl=main.go
fn=main.receive
16 20
cfn=crypto/internal/fips140/sha256.blockAVX2.abi0
calls=3 50
+2 1000
cfn=ReadyForQuery
calls=2 -4
* 100
-1 10

fn=crypto/internal/fips140/sha256.blockAVX2.abi0
50 1000

fn=ReadyForQuery
0 100

totals: 1130
`
	var p profile
	for range 2 {
		if err := p.read(strings.NewReader(dump)); err != nil {
			t.Fatal(err)
		}
	}
	if p.instructions != 260 || p.hashing != 2000 {
		t.Errorf("got %+v, want 260 instructions and 2000 for hashing", p)
	}
}
