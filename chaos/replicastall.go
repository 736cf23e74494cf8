package chaos

// replicaStallSpec interrupts replication. Only a lock that sends WAIT can tell, and it has
// already written its key when WAIT says no.
var replicaStallSpec = Spec{
	Name:    "replica-stall",
	Doc:     "lets no write reach the replica, so that WAIT times out",
	Brief:   "the replica stalls",
	Rare:    true,
	Effects: []Effect{StallsReplica},
	Lasts:   true,
	New:     func(Args) (Fault, error) { return replicaStall{}, nil },
	Text:    func(Args) string { return "lets no write reach the replica of Redis" },
}

type replicaStall struct{}

// Prepare gives Redis its replica from the start of the run.
func (replicaStall) Prepare(w World) error {
	return w.EnsureReplica()
}

func (replicaStall) Inject(w World, _ string, fired func(string)) (func(), error) {
	return lasting(fired)(w.StallReplica())
}
