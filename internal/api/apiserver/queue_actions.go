package apiserver

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
)

// queueItems finds those of the items that are still in the queue, including alerts.
func (c *call) queueItems(ids []string) (status.Problems, error) {
	if n := len(ids); n == 0 || n > api.MaxLimit {
		return status.Problems{}, notAsAsked(fmt.Sprintf("item_ids must list between 1 and %d items", api.MaxLimit))
	}
	filter := status.QueueFilter{Selects: func(item api.QueueItem) bool { return slices.Contains(ids, item.ID) }}
	found, err := c.queuedProblems(&filter)
	if err != nil || len(found.Items) == len(ids) {
		return found, err
	}
	alerts, _, err := c.status().QueuedAlerts(c.ctx(), filter, nil)
	found.Items = append(alerts, found.Items...)
	return found, err
}

// assignees returns the users who can deal with an item, if the caller may assign one.
func (c *call) assignees() (names []string, err error) {
	if !c.who.Role.AtLeast(accounts.Operator) {
		return nil, nil
	}
	users, err := c.api.Accounts.Users(c.ctx())
	for _, u := range users {
		if u.Disabled == nil && u.Role.AtLeast(accounts.Operator) && u.Person != accounts.Local {
			names = append(names, u.Person)
		}
	}
	return names, err
}

// assignee returns the stored spelling of an active user's name. An empty name means nobody.
func (c *call) assignee(name string) (string, error) {
	if name == "" {
		return "", nil
	}
	u, err := c.api.Accounts.User(c.ctx(), name)
	if errors.Is(err, accounts.ErrUnknown) || err == nil && u.Disabled != nil {
		return "", notAsAsked(fmt.Sprintf("nothing was assigned: there is no active user %q; see `edigw access users list`", name))
	}
	return u.Person, err
}

func (c *call) assignQueueItems() error {
	var asked api.QueueAssignment
	if err := c.decode(&asked); err != nil {
		return err
	}
	to, err := c.assignee(asked.Person)
	if err != nil {
		return err
	}
	able, err := c.assignees()
	if err != nil {
		return err
	}
	if to != "" && to != c.who.Person && !slices.Contains(able, to) { // "Next" would skip the item for all who can decide it
		return notAsAsked(fmt.Sprintf("nothing was assigned: choose a person with the operator role or higher instead of %q", to))
	}
	found, err := c.queueItems(asked.Items)
	if err != nil {
		return err
	}
	var out api.QueueAssigned
	closed := slices.Collect(maps.Keys(found.Closed))
	for _, w := range found.Items {
		if w.Alert != nil {
			_, err = c.api.Gateway.Assign(c.ctx(), w.Alert.ID, to, c.person())
		} else {
			entry := accounts.Entry{Action: "queue.assigned", Subject: w.AssignmentID(), Partner: w.Partner}
			err = c.api.Change(c.ctx(), c.who, entry, map[string]string{"to": to, "console_path": w.Page},
				accounts.Assign(w.AssignmentID(), to, closed))
			closed = nil
		}
		if no, ok := errors.AsType[*gateway.Refusal](err); ok && no.Code == gateway.AlreadyDecided {
			continue
		}
		if err != nil {
			return err
		}
		out.Assigned++
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) dismissQueueItems() error {
	var asked api.QueueDismissal
	if err := c.decode(&asked); err != nil {
		return err
	}
	found, err := c.queueItems(asked.Items)
	if err != nil {
		return err
	}
	chosen := found.Items
	if i := slices.IndexFunc(chosen, func(w status.Work) bool { return !w.Dismissible }); i >= 0 {
		return notAsAsked(fmt.Sprintf("item %s cannot be dismissed, so nothing was changed; it leaves the queue when it is decided or fixed at %s",
			chosen[i].ID, chosen[i].Page))
	}
	for _, w := range chosen {
		detail, err := json.Marshal(map[string]string{"cause": w.Cause, "console_path": w.Page, "note": asked.Note})
		if err != nil {
			return err
		}
		entry := accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: status.DismissalAction, Subject: w.ID,
			Partner: w.Partner, Detail: detail}
		if err := c.api.Record(c.ctx(), entry); err != nil {
			return err
		}
	}
	return c.reply(http.StatusOK, api.QueueDismissed{Dismissed: len(chosen)})
}
