package apiserver

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestALetterThatFailsKeepsNoOtherFromBeingTold(t *testing.T) {
	t.Parallel()
	r := filled(t)
	if _, err := r.Pool.Exec(context.Background(), `update payload set body = convert_to(replace(convert_from(body, 'UTF8'), 'RE-1', 'RE-9'), 'UTF8')
		where payload_id = (select payload_id from inbox where message_id = $1)`, webtest.KeyOf1); err != nil {
		t.Fatal(err)
	}
	got := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/messages/re-evaluate",
		`{"letters":[{"partner":"acme","message_id":"`+webtest.KeyOf4+`"},{"partner":"acme","message_id":"`+webtest.KeyOf1+`"},{"partner":"acme","message_id":"`+webtest.KeyOf4+`"}]}`, "Content-Type", "application/json")
	var list struct {
		Items []struct {
			Refused struct {
				MessageID string `json:"message_id"`
				Code      string `json:"code"`
			} `json:"refused_because"`
		} `json:"items"`
	}
	if err := json.Unmarshal([]byte(got.Body), &list); err != nil || got.Status != http.StatusOK {
		t.Fatalf("%d %s: %v", got.Status, got.Body, err)
	}
	var told [][2]string
	for _, it := range list.Items {
		told = append(told, [2]string{it.Refused.MessageID, it.Refused.Code})
	}
	want := [][2]string{{webtest.KeyOf4, "nothing-to-replay"}, {webtest.KeyOf1, "failed"}, {webtest.KeyOf4, "nothing-to-replay"}}
	if d := cmp.Diff(want, told); d != "" {
		t.Errorf("(-want +got):\n%s\n%s", d, got.Body)
	}
}
