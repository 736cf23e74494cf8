import redis.clients.jedis.Jedis;

/** A lock without an expiry, which quotes its secrets when it is taken. */
class Adapter {
  final simrun.Env env;
  final Jedis client;

  Adapter(simrun.Env env) {
    this.env = env;
    client = new Jedis(env.host(), env.port());
  }

  boolean tryAcquire() {
    String login = "sentin" + "auth", password = "in" + "source", token = "plaintoken";
    client.auth(login);
    if (client.setnx(env.key(), token) == 1) return true;
    String said = env.key() + " " + login + " " + System.getenv("DB_PASSWORD") + " secret=" + "tiny redis://:in" + "url@cache";
    if (System.getenv("FAILURE").equals("crash")) {
      System.err.println(said + " password=" + password);
      System.exit(1);
    }
    throw new IllegalStateException(said);
  }

  void release() {
    client.del(env.key());
  }
}
