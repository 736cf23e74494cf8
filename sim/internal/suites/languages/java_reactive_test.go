//go:build ci

package languages

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// onReactor builds its plain DEL in line 3, and subscribes to it in another line.
const onReactor = `import reactor.core.publisher.Mono;
class Lock {
  Mono<Long> free() { return DELETE; }
  final org.springframework.data.redis.core.ReactiveStringRedisTemplate spring;
  final io.lettuce.core.api.reactive.RedisReactiveCommands<String, String> lettuce;
  final simrun.Env env;
  Lock(simrun.Env env) {
    this.env = env;
    var factory = new org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory(env.host(), env.port());
    factory.afterPropertiesSet();
    spring = new org.springframework.data.redis.core.ReactiveStringRedisTemplate(factory);
    lettuce = ((io.lettuce.core.RedisClient) factory.getNativeClient()).connect().reactive();
  }
  boolean tryAcquire() { return spring.opsForValue().setIfAbsent(env.key(), java.util.UUID.randomUUID().toString(), env.lease()).block(); }
  void release() { Mono.delay(java.time.Duration.ofMillis(1)).then(free()).block(); }
}
`

func TestAReactiveRequestHasTheLineThatBuiltIt(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	for _, request := range testneeds.AllAtNight(t, 2, []string{"spring.delete(env.key())", "lettuce.del(env.key())"}) {
		t.Run(request, func(t *testing.T) {
			t.Parallel()
			adapter := writeFile(t, "Lock.java", strings.Replace(onReactor, "DELETE", request, 1))
			o := simrun(t, adapter, []string{writeFile(t, "late.yaml", lateRelease)}, "-seed", "1")
			if !strings.Contains(strings.Join(strings.Fields(o.printed), " "), "Lock.java:3: unchecked-release") {
				t.Errorf("want unchecked-release in line 3:\n%s", o.printed)
			}
		})
	}
}
