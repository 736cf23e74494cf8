//go:build ci

package languages

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// javaTopologies names an adapter for each method of Topologies.java.
var javaTopologies = []string{
	"jedisSentinel.java", "jedisCluster.java", "lettuceSentinel.java", "lettuceCluster.java", "redissonSentinel.java", "redissonCluster.java",
}

// onTopology writes such an adapter of the sound lock. An override stands in line 5.
func onTopology(t *testing.T, name, override string) string {
	t.Helper()
	const adapter = `import java.util.*;
class Lock extends example.SoundLock { static example.Redis client;
  static Object options = Map.of("keeps", List.of("KEY:{KEY}:fence"));
  Lock(simrun.Env env) { super(client = Topologies.%s(env), env.key(), env.lease()); }
  %s
}
`
	return besideExamples(t, writeFile(t, name, fmt.Sprintf(adapter, strings.TrimSuffix(name, ".java"), override)))
}

func TestJavaClientsOfSentinelAndClusterPassAndRepeat(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	scenarios := []string{"failover", "planned-failover", "crash", "partition"}
	forEach(t, testneeds.Size(javaTopologies[:1], javaTopologies), func(t *testing.T, name string) {
		repeated(t, onTopology(t, name, ""), testneeds.Size(scenarios[:1], scenarios)).wantSound(t)
	})
}

func TestAJavaMistakeShowsUnderSentinelAndCluster(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const bareDelete = `protected boolean free(String token) { return client.eval("return redis.call('DEL', KEYS[1])", List.of(key), List.of()) == 1; }`
	forEach(t, testneeds.Size(javaTopologies[1:2], javaTopologies), func(t *testing.T, name string) {
		got := simrun(t, onTopology(t, name, bareDelete), []string{writeFile(t, "paused.yaml", lateRelease+"faults: [pause: {on: entered, for: 4s}]\n")}, "-seed", "1")
		if !slices.Equal(got.failing(), []string{"unchecked-release"}) || !strings.Contains(got.printed, name+":5") {
			t.Errorf("the defects are %v, want unchecked-release with line 5:\n%s", got.failing(), got.printed)
		}
	})
}

// As on real servers, Jedis follows +switch-master, Redisson asks each second, and Lettuce stays until its connection is closed.
func TestOnlyLettuceStaysOnAnOldPrimary(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	forEach(t, testneeds.Size(javaTopologies[2:3], javaTopologies), func(t *testing.T, name string) {
		got, stayed := handOver(t, onTopology(t, name, ""))
		got.wantSound(t)
		least, most := time.Duration(0), time.Second
		if name == "lettuceSentinel.java" {
			least, most = 9*time.Second, 10*time.Second
		}
		t.Logf("the client stays for %v", stayed)
		if stayed < least || stayed.Round(time.Second) > most {
			t.Errorf("want %v to %v:\n%s", least, most, got.printed)
		}
	})
}

// Each fix also keeps the key through a failover, because Redisson sends WAIT under both topologies.
func TestRedissonsFixesWorkUnderTheirTopologies(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	fixes := map[string]string{"reused-token": ".setRetryAttempts(0)", "stale-read": ".setReadMode(org.redisson.config.ReadMode.MASTER)"}
	all := slices.DeleteFunc(misuses(t), func(m misuse) bool { return m.Library != "Redisson" || fixes[m.Defect] == "" })
	for _, m := range testneeds.Sample(t, len(fixes), all) {
		t.Run(m.Defect, func(t *testing.T) {
			t.Parallel()
			got := useOf(t, m.library(), append(m.Edits, [2]string{".setPing", fixes[m.Defect] + ".setPing"}), m.Scenario, "failover")
			if got.Verdict != results.Pass || strings.Contains(got.printed, "lost-key") {
				t.Errorf("want a pass without a lost key:\n%s", got.printed)
			}
		})
	}
}

// This is the client of the article behind published/redisson-2.2.12.
func TestRedisson2RunsThroughItsSentinels(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	need(t, ".java")
	const pom = `<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>old</artifactId><version>1</version>
<dependencies><dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>2.2.12</version></dependency></dependencies></project>`
	adapter := writeFile(t, "Lock.java", `class Lock {
  static Object options = java.util.Map.of("sentinelPorts", java.util.List.of(6479, 6489));
  final org.redisson.core.RLock lock;
  Lock(simrun.Env env) {
    var config = new org.redisson.Config();
    config.useSentinelServers().setMasterName("master").setPassword("password").addSentinelAddress("127.0.0.1:6479", "127.0.0.1:6489");
    lock = org.redisson.Redisson.create(config).getLock(env.key());
  }
  boolean tryAcquire() { return lock.tryLock(); }
  void release() { if (lock.isHeldByCurrentThread()) lock.unlock(); }
}
`)
	if err := os.WriteFile(filepath.Join(filepath.Dir(adapter), "pom.xml"), []byte(pom), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := repeated(t, adapter, []string{"crash", "lagging-replica"}); !slices.Equal(got.failing(), []string{"stale-read"}) {
		t.Errorf("the defects are %v, want stale-read:\n%s", got.failing(), got.printed)
	}
}
