# A worker whose lock renews by GET and PEXPIRE, in a thread that dies on an error. Its client retries once,
# after a time that the scale does not shorten.
#
#     renews.py SECONDS_BEFORE_THE_RETRY [crash|late]
import json, os, socket, sys, threading, time, uuid
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0"
local = threading.local()
def send(words):
    if not getattr(local, "wire", None):
        host, port = cfg["redis"].rsplit(":", 1)
        local.wire = socket.create_connection((host, int(port)), 5 / cfg["scale"]).makefile("rwb")
    wire, local.wire = local.wire, None
    wire.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
    wire.flush()
    if not (reply := wire.readline().strip()):
        raise OSError("connection closed")
    local.wire = wire
    return wire.readline().strip() if reply[:1] == b"$" and reply != b"$-1" else reply
def redis(*args):
    words = [str(word).encode() for word in args]
    try:
        return send(words)
    except OSError:
        time.sleep(float(sys.argv[1]))
        return send(words)
def renew(token, stop):
    while not stop.wait(cfg["renew_ms"] / 1000) and redis("GET", cfg["key"]) == token.encode():
        redis("PEXPIRE", cfg["key"], cfg["lease_ms"])
if sys.argv[2:]:
    report = threading.excepthook
    threading.excepthook = lambda e: (report(e), os._exit(1))
for line in sys.stdin:
    ask, error = json.loads(line), None
    if ask["do"] == "start": cfg = ask
    if ask["do"] == "acquire":
        token, stop, end = uuid.uuid4().hex, threading.Event(), time.monotonic() + ask.get("wait_ms", 0) / 1000
        while (error := redis("SET", cfg["key"], token, "NX", "PX", cfg["lease_ms"]) != b"+OK" and "not acquired") and time.monotonic() < end:
            time.sleep(0.01)
        if not error: threading.Thread(target=renew, args=(token, stop), daemon=True).start()
    if ask["do"] == "work": time.sleep(ask.get("ms", 0) / 1000)
    if ask["do"] == "release":
        stop.set()
        error = redis("EVAL", RELEASE, 1, cfg["key"], token) != b":1" and "not held"
        if "late" in sys.argv: threading.Timer(0.5, lambda: 1 / 0).start()
    print(json.dumps({"id": ask["id"], "ok": not error, **({"error": error} if error else {})}), flush=True)
