package refusals

import (
	"slices"
	"time"
)

// challengeWindow is how soon after a challenge a client begins to repeat its request with credentials.
const challengeWindow = 10 * time.Second

// maxChallenges limits the challenges that await their answer.
const maxChallenges = 1000

// challenge is a request without credentials of which only the header is known, not even the length of its body.
type challenge struct {
	partner, remote string
	header          string // see Request.Header
	id              []byte // of its refusal
	at              time.Time
}

func (l *Log) awaitAnswer(r *Refusal, header string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.challenges) == maxChallenges { // age alone ends none, because its answer may be a slow upload
		l.challenges = slices.Delete(l.challenges, 0, 1)
	}
	l.challenges = append(l.challenges, challenge{r.Partner, r.Remote, header, r.ID, r.Last})
}

// Answer notes that a partner began an authenticated request at the given time. header is as in Request.Header. If this process
// has just challenged the same request, Answer ends that refusal. If the answer is refused too, it has a refusal of its own.
func (l *Log) Answer(partner, remote, header string, began time.Time) {
	if l == nil || header == "" {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.challenges, func(c challenge) bool {
		sameRequest := c.partner == partner && c.remote == remote && c.header == header
		delay := began.Sub(c.at) // slightly negative if the client was quicker than the record of its challenge
		return sameRequest && delay > -time.Second && delay < challengeWindow
	})
	if i < 0 {
		return
	}
	l.answered = append(l.answered, &Stored{Refusal: Refusal{Partner: partner, ID: l.challenges[i].id}, Arrived: true, ComparedUntil: began})
	l.challenges = slices.Delete(l.challenges, i, i+1)
	l.requestWrite()
}
