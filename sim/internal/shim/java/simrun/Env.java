package simrun;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The settings from which an adapter builds its lock. */
public final class Env {
    private final Map<String, Object> settings;

    Env(Map<String, Object> settings) {
        this.settings = settings;
    }

    /** Returns the host of the simulated Redis. */
    public String host() {
        return (String) settings.get("host");
    }

    /** Returns the port of the simulated Redis. */
    public int port() {
        return allPorts().get(0);
    }

    /** Returns the database for the lock. */
    public int db() {
        return Json.integer(settings, "db");
    }

    /** Returns the host, the port and the database as a URL. */
    public String url() {
        return "redis://" + host() + ":" + port() + "/" + db();
    }

    /** Returns one port for each independent server. It needs the option quorum. */
    public List<Integer> ports() {
        if (!Boolean.TRUE.equals(settings.get("quorum"))) {
            throw Link.unknown("env.ports() is for a lock that needs a majority of servers; add \"quorum\", true to the options");
        }
        return allPorts();
    }

    /** Returns the port of a read-only replica, in scenarios that have one. */
    public int replicaPort() {
        return Json.integer(settings, "replica");
    }

    /** Returns the port of the simulated Sentinel. */
    public int sentinelPort() {
        return Json.integer(settings, "sentinel");
    }

    /** Returns the lock's key. */
    public String key() {
        return (String) settings.get("key");
    }

    /** Returns the client's name. */
    public String owner() {
        return (String) settings.get("owner");
    }

    /** Returns the lease, which is the key's TTL. */
    public Duration lease() {
        return Json.duration(settings, "lease");
    }

    /** Returns a suggested time between renewals. */
    public Duration renew() {
        return Json.duration(settings, "renew");
    }

    private List<Integer> allPorts() {
        return ((List<?>) settings.get("ports")).stream().map(port -> ((Number) port).intValue()).toList();
    }
}
