//go:build ci

package redisconformance

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each line of a dialogue names a node, and has commands for one connection to it. A word after the node's
// name opens a further connection. "next" reads a message.
const (
	sentinelDialogue = `sentinel: PING; ROLE; HELLO; INFO server; CLIENT SETNAME a; GET k; SELECT 1
sentinel: SENTINEL; SENTINEL MYID; SENTINEL MASTERS; SENTINEL MASTER locks; SENTINEL MASTER
sentinel: SENTINEL GET-MASTER-ADDR-BY-NAME locks; SENTINEL REPLICAS locks; SENTINEL SLAVES locks; SENTINEL SENTINELS locks
sentinel listener: SUBSCRIBE +switch-master; PING
first: ROLE; HELLO; INFO replication; INFO cluster; SET k v; WAIT 1 0; MGET a b; CLUSTER SLOTS; READONLY; READWRITE; ASKING
second: ROLE; HELLO; INFO replication; GET k; DEL k; WAIT 1 1
second: EVAL return(redis.call('GET',KEYS[1])) 1 k; EVAL return(redis.call('DEL',KEYS[1])) 1 k
failover
sentinel listener: next
sentinel: SENTINEL GET-MASTER-ADDR-BY-NAME locks
second later: GET k; SET k w`

	clusterDialogue = `first: ROLE; HELLO; INFO server; INFO replication; INFO cluster; SELECT 0; SELECT 1
first: CLUSTER SLOTS; CLUSTER SHARDS; CLUSTER NODES; CLUSTER INFO; CLUSTER MYID
first: CLUSTER KEYSLOT k; CLUSTER KEYSLOT a{k}{b}; CLUSTER KEYSLOT {}{k}; CLUSTER KEYSLOT {{k}}; CLUSTER KEYSLOT
first: SET k v; WAIT 1 0; MGET k {k}a; MGET a b; DEL a b; WATCH a b; BLPOP a b 1; PUBLISH a b
first: EVAL return(1) 2 a b; EVAL return(1) 2 k {k}a; EVAL return(redis.call('GET','a')) 1 k; EVAL return(redis.call('INFO','cluster')) 0
first: ZINTERSTORE a 2 a b; ZUNIONSTORE a 1 b; SUNION a b; SDIFF a b; SINTERSTORE a b; PFMERGE a b; BITOP NOT a b; ASKING
first: COMMAND GETKEYS GET a; COMMAND GETKEYS ZUNIONSTORE a 1 b WEIGHTS 2; COMMAND GETKEYS EVAL x 0; COMMAND GETKEYS ECHO a; COMMAND GETKEYS NONE a
first: MULTI; SET a 1; SET b 1; EXEC; GET a
first: MULTI; DEL a b; EXEC
second: ROLE; HELLO; INFO replication; CLUSTER NODES; GET k; MGET a b; READONLY; GET k; DEL k
second: EVAL return(redis.call('GET',KEYS[1])) 1 k; EVAL_RO return(redis.call('GET',KEYS[1])) 1 k; READWRITE; GET k
failover
first: ROLE; GET k; DEL k; EVAL return(1) 1 k; CLUSTER SLOTS
second: GET k; SET k w; CLUSTER SLOTS; CLUSTER NODES`
)

func TestSentinelAndClusterAnswerAsRealOnes(t *testing.T) {
	for _, d := range testneeds.Size([]*dialect.Dialect{recordedOf}, dialect.All) {
		t.Run("Sentinel/"+d.Name, func(t *testing.T) {
			compareDeployments(t, sentinelDialogue, startSentinels(t, d), simulate(t, d, topology.Monitored))
		})
		t.Run("Cluster/"+d.Name, func(t *testing.T) {
			compareDeployments(t, clusterDialogue, startCluster(t, d), simulate(t, d, topology.Cluster))
		})
	}
}

// inRedisWords lists where the simulated Valkey answers as Redis does.
var inRedisWords = strings.NewReplacer("server_mode:", "redis_mode:", "script: on", "script: *, on",
	"DB index is out of range", "SELECT is not allowed in cluster mode", `], "id", "ID"`, "]", `], "id": "ID"`, "]")

func compareDeployments(t *testing.T, dialogue string, actual, simulated deployment) {
	steps, wants := actual.converse(t, dialogue)
	_, gots := simulated.converse(t, dialogue)
	for i, got := range gots {
		if want := withFieldsOf(got, inRedisWords.Replace(wants[i])); sortLines(got) != sortLines(want) {
			t.Errorf("%s\nsimulated: %s\nreal:      %s", steps[i], got, want)
		}
	}
}

// converse performs each line of a dialogue in both protocols.
func (d deployment) converse(t *testing.T, dialogue string) (steps, replies []string) {
	conns := map[string]*conn{}
	for line := range strings.SplitSeq(dialogue, "\n") {
		if line == "failover" {
			d.failOver()
			continue
		}
		at, commands, _ := strings.Cut(line, ": ")
		for _, protocol := range []string{"2", "3"} {
			name := at + " in RESP" + protocol
			if conns[name] == nil {
				conns[name] = d.open(t, strings.Fields(at)[0], protocol)
			}
			for command := range strings.SplitSeq(commands, "; ") {
				if command == "HELLO" {
					command += " " + protocol
				}
				if command != "next" {
					conns[name].send(t, strings.Fields(command)...)
				}
				steps, replies = append(steps, name+": "+command), append(replies, d.mask(conns[name].next(t)))
			}
		}
	}
	return steps, replies
}

var wholeNumber = regexp.MustCompile(`\b\d+\b`)

// ofOneDeployment matches what differs between two real deployments or releases too.
var ofOneDeployment = []struct {
	place *regexp.Regexp
	mask  string
}{
	{regexp.MustCompile(`[0-9a-f]{40}`), "ID"},
	{regexp.MustCompile(`("modules"[,:] )\[.*\](.)$`), "$1[]$2"},
	{regexp.MustCompile(`lag=-?\d+[^\\]*`), "lag=0"},
	{regexp.MustCompile(` Please also note .*`), ""},
	{regexp.MustCompile(`((?:offset|epoch|lag|uptime_in_seconds|version|"id)[":=, ]+)[\d.]+`), "${1}0"},
	{regexp.MustCompile(`(\["master", |"connected", |"second", ")\d+`), "${1}0"}, // the offsets of ROLE
	{regexp.MustCompile(`@\d+(.*?)( \d+){3} connected`), "@BUS$1 0 0 0 connected"},
}

// mask replaces ports by the names of their nodes, and hides hosts, IDs and counters.
func (d deployment) mask(reply string) string {
	reply = strings.NewReplacer(loopback, "HOST", topology.Host, "HOST").Replace(maskError(reply))
	reply = wholeNumber.ReplaceAllStringFunc(reply, func(n string) string { return cmp.Or(d.nodeAt[n], n) })
	for _, m := range ofOneDeployment {
		reply = m.place.ReplaceAllString(reply, m.mask)
	}
	return strings.ReplaceAll(strings.ReplaceAll(reply, `\r`, "\r"), `\n`, "\n")
}

var (
	sentinelField = regexp.MustCompile(`, ("[a-z]+-[a-z-]+")[,:] "[^"]*"`) // the fields of one word are never optional
	infoField     = regexp.MustCompile(`(?m)^([\w-]+:).*\r\n`)
	fieldsInUse   = regexp.MustCompile(`^"?(role|connected_slaves|cluster_enabled|num-other-sentinels|master.(host|port|link.status))[":]`)
)

// withFieldsOf removes the statistics that the simulated reply leaves out. The fields that clients read stay.
func withFieldsOf(simulated, actual string) string {
	for _, field := range []*regexp.Regexp{sentinelField, infoField} {
		actual = field.ReplaceAllStringFunc(actual, func(whole string) string {
			if name := field.FindStringSubmatch(whole)[1]; strings.Contains(simulated, name) || fieldsInUse.MatchString(name) {
				return whole
			}
			return ""
		})
	}
	return actual
}

// sortLines orders the lines of INFO and CLUSTER NODES.
func sortLines(reply string) string {
	lines := strings.Split(strings.Replace(reply, "ID HOST", "\nID HOST", 1), "\n")
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}
