package chaos

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Describe describes a plan in one sentence without a full stop: "stops the whole
// process of the client for 40 s, 1–10 s after it entered, every 3rd time".
func Describe(p Plan, a Args) string {
	p.Args = a
	return p.DescribeFor("Redis")
}

// DescribeFor is [Describe] with the plan's own Args, for a server of another name.
func (p *Plan) DescribeFor(server string) string {
	whom, who := names(*p)
	var b strings.Builder
	b.WriteString(p.action(whom, server))
	if p.Until != "" {
		b.WriteString(" at most (until " + untilText(*p, server) + ")")
	}
	if servers := p.Server.String(); servers != "" {
		b.WriteString(", at " + servers)
	}
	return b.String() + ", " + p.when(who, server)
}

// When says when the fault comes, and how often: "1–10 s after a client entered, every 3rd time".
func (p *Plan) When(server string) string {
	who := "a client"
	if !slices.Contains([]string{"", "any", "all"}, p.Client) {
		who = "client " + p.Client
	}
	return p.when(who, server)
}

func (p *Plan) when(who, server string) string {
	switch {
	case p.At != nil:
		return p.At.String() + " into the run"
	case p.AnyMoment:
		return "at any moment of the work, in " + often(*p, "section")
	case p.After == (Range{}):
		return "as soon as " + p.triggerText(who, server) + ", " + often(*p, "time")
	}
	return p.After.String() + " after " + p.triggerText(who, server) + ", " + often(*p, "time")
}

// Action says what the fault does and for how long, but not when: "stops the whole process of a client for 40 s".
func (p *Plan) Action(server string) string {
	whom, _ := names(*p)
	if p.Client == "any" {
		whom = "a client"
	}
	said := p.action(whom, server)
	if p.Until != "" {
		said += " at most"
	}
	if servers := p.Server.String(); servers != "" {
		said += ", at " + servers
	}
	return said
}

func (p *Plan) action(whom, server string) string {
	said := fill(p.Spec.Text(p.Args), whom, server)
	if p.Spec.Lasts {
		said += " for " + p.For.String()
	}
	return said
}

func fill(template, client, server string) string {
	return strings.ReplaceAll(strings.ReplaceAll(template, "{client}", client), "{server}", server)
}

// untilText says what ends the fault.
func untilText(p Plan, server string) string {
	who := "another client"
	if !p.Spec.Target || p.Until == "expired" {
		who = "a client"
	}
	event := fill(textOf(p.Until), who, server)
	if p.Plus == (Range{}) {
		return event
	}
	return p.Plus.String() + " after " + event
}

// names returns the words for the victim and for the client that causes the event.
func names(p Plan) (whom, who string) {
	switch {
	case p.Client == "all":
		return "every client", "a client"
	case p.Client == "any" && p.At != nil:
		return "a client drawn from the seed", ""
	case p.Client == "any" && p.AnyMoment:
		return "the holder", ""
	case p.Client == "any":
		return "the client", "it"
	case p.Client == "":
		return "", "a client"
	default:
		return "client " + p.Client, "it"
	}
}

func often(p Plan, event string) string {
	switch {
	case p.Every == 1:
		return "every " + event
	case p.Every > 1:
		return "every " + ordinal(p.Every) + " " + event
	case p.Nth > 1:
		return "the " + ordinal(p.Nth) + " " + event
	default:
		return "the first " + event
	}
}

func ordinal(n int) string {
	if last := n % 10; n/10%10 != 1 && last >= 1 && last <= 3 {
		return strconv.Itoa(n) + []string{"st", "nd", "rd"}[last-1]
	}
	return strconv.Itoa(n) + "th"
}

// String is "40 s", or "1–10 s" where the ends differ.
func (r Range) String() string {
	low, high := text.Duration(r.Min), text.Duration(r.Max)
	if low == high {
		return low
	}
	lowNumber, lowUnit, _ := strings.Cut(low, " ")
	_, highUnit, _ := strings.Cut(high, " ")
	if lowUnit == highUnit || r.Min == 0 {
		return lowNumber + "–" + high
	}
	return low + " – " + high
}

// triggerText says what sets off the fault.
func (p *Plan) triggerText(client, server string) string {
	if p.Command != "" || p.Script != "" {
		what := cmp.Or(strings.ToUpper(p.Command), "a script")
		if p.Script != "" {
			what += " with " + strconv.Quote(p.Script)
		}
		return what + " from " + client + " reached " + server
	}
	return fill(textOf(p.On), client, server)
}

func textOf(word string) string {
	for _, t := range slices.Concat(triggers, steps) {
		if t.word == word {
			return t.text
		}
	}
	return word
}
