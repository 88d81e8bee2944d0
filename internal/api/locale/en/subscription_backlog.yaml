# The backlog of a subscription that has stopped.
subscription.waiting.one: 1 event is waiting.
subscription.waiting.other: "{0} events are waiting."
subscription.waiting_at_least: At least {0} events are waiting.
subscription.retry: Retry now
subscription.retry.paused: The subscription has been paused since you opened the page. Resume it to send its events.
subscription.done.retry: The gateway is trying again now.
