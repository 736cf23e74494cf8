"""Plays reads and writes on SQLite, and prints the accepted writes and the stock."""
import json
import sqlite3
import sys

job = json.load(sys.stdin)
create, read, write = job["SQL"]
db = sqlite3.connect(":memory:", isolation_level=None)
db.execute(create)
db.execute("INSERT INTO stock (id, amount) VALUES (42, ?)", [job["Stock"]])
seen, sold = {}, 0
for step in job["Steps"]:
    holder, token = step["Holder"], step["Token"]
    if not step["Write"]:
        seen[holder] = db.execute(read, {"token": token}).fetchall()
    elif seen[holder]:  # a holder whose read was refused stops
        sold += db.execute(write, {"token": token, "amount": seen[holder][0][0] - 1}).rowcount
print(sold, db.execute("SELECT amount FROM stock").fetchone()[0])
