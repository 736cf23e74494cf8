package history

import "strings"

// upgrade gives an event of a version the fields of the present one.
func upgrade(e *Event, version int) {
	if version < 4 {
		upgradeSentence(e)
	}
	if version < 8 && e.Kind == Closed && e.IsShutdown() {
		upgradeShutdown(e)
	}
}

// upgradeShutdown names the call of a shutdown. Version 7 marks a lock without Close by a Close that takes no time.
func upgradeShutdown(e *Event) {
	if e.Answered == e.At {
		e.Answered = 0
	} else {
		e.Call = InClose
	}
}

// upgradeSentence recovers the facts that versions 1 to 3 had only in the words of a sentence. Stored
// sentences never change, so only this file may read them.
func upgradeSentence(e *Event) {
	if class, detail, joined := strings.Cut(e.Detail, ": "); joined && e.Kind == Finding {
		e.Detail, e.Text = class, strings.TrimSuffix(detail+"\n\n"+e.Text, "\n\n")
	}
	switch {
	case e.Kind == Finding && e.Detail == "blocked" && e.Call == "":
		e.Call = OldBlockedCall(e.Text)
	case e.Kind == Residue:
		thing := oldLeftover(e.Detail)
		if thing != "" {
			e.Detail, e.Text = thing, strings.TrimSuffix(e.Detail+"\n\n"+e.Text, "\n\n")
		}
	}
}

func oldLeftover(sentence string) string {
	switch {
	case strings.HasPrefix(sentence, "goroutine "):
		return LeftGoroutine
	case strings.HasPrefix(sentence, "key "):
		return LeftKey
	case strings.HasPrefix(sentence, "subscription to "), strings.Contains(sentence, " pattern subscriptions "):
		return LeftSubscription
	}
	return ""
}

// OldBlockedCall returns the Call of a blocked finding that was stored without one, or "".
func OldBlockedCall(sentence string) string {
	method, _, _ := strings.Cut(sentence, " ")
	return CallOf(method)
}
