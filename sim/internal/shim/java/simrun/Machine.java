package simrun;

import java.util.Map;

/** What simrun has decided about a client's machine; see machine.go. */
record Machine(String host, String address, long pid, long uptime) {
    private static final Machine SHARED = new Machine("simrun", "127.0.0.1", 1, 0);

    static Machine of(Map<String, Object> fields) {
        return new Machine((String) fields.get("host"), (String) fields.get("address"), Json.number(fields, "pid"), Json.number(fields, "uptime"));
    }

    /** A shared class is initialized by whichever client comes first, so it sees none of their machines. */
    static Machine current() {
        Task t = Scheduler.me();
        return t == null || !t.initializers.isEmpty() ? SHARED : t.client.machine;
    }
}
