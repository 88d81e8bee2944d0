package pgconnect

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestEachConnectionGetsTheCurrentCredentials(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "url")
	store := func(login, host string) string {
		url := fmt.Sprintf("postgres://%s@%s/edigw", login, host)
		testkit.WriteFile(t, file, []byte(url+"\n"))
		return url
	}
	c, err := Parse(store("a:first", "db.example"), nil)
	if err != nil {
		t.Fatal(err)
	}
	c.FollowURLFile(file)
	expect := func(login string) {
		t.Helper()
		config := c.ConnConfig.Copy()
		if err := c.BeforeConnect(t.Context(), config); err != nil || config.User+":"+config.Password != login {
			t.Fatalf("got %s:%s, %v; want %s", config.User, config.Password, err, login)
		}
	}
	expect("a:first")

	store("b:second", "db.example")
	expect("b:second")

	store("c:third", "other.example") // these credentials are not meant for this server
	expect("b:second")
}
