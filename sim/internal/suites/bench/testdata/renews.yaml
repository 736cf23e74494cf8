# A sound lock that renews. internal/dev/speed.sh times it at several leases.
acquire: SET KEY TOKEN NX PX LEASE
renew: SET KEY TOKEN IFEQ TOKEN PX LEASE
release: DELEX KEY IFEQ TOKEN
lease: 30s
retry: 500ms
stop-on-loss: true
valid-for: 90%
clean-up: true
accept: minor
