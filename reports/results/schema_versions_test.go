package results

// firstVersions lists the fields by the first version that has them. It leaves out those that are as old as their type.
var firstVersions = map[int][]string{
	2: {
		"Strategy.does_not_apply", "Strategy.missed_runs", "Strategy.missing",
	},
	3: {
		"Boundary.safe", "Boundary.safe_runs", "Breach.squares", "Results.defects", "Results.sweeps", "Scenario.changed_by",
		"Scenario.digest", "Scenario.left_out", "Strategy.accept", "Strategy.explained", "Strategy.harm_runs", "Strategy.price",
		"Strategy.without_faults", "Violation.causes", "Violation.steps",
	},
	4: {
		"Attribution.source", "Attribution.suspected", "Cause.source", "Cause.suspected", "Defect.code", "Defect.consequence_of",
		"Defect.minor", "Defect.source", "Defect.suspected", "Explanation.endless", "Explanation.faults", "Explanation.outline",
		"Finding.call", "Price.excess_lock_out_ms", "Results.curves", "Scenario.cap", "Scenario.longest_work_ms", "Scenario.renew_ms",
		"Scenario.shortest_work_ms", "Strategy.fault_free", "Strategy.no_fencing", "Strategy.scaled", "Strategy.spec",
		"SweptWorkload.not_judged", "Violation.endless", "Violation.faults", "Violation.left", "Violation.outline",
	},
	5: {
		"Attribution.called_from", "Attribution.no_repair", "Breach.nobody_waited", "Cause.called_from", "Cause.no_repair",
		"Defect.called_from", "Defect.no_repair", "Determinism.requested", "Explanation.nobody_waited", "Finding.code", "Made.folder",
		"Made.test", "Made.test_line", "Mismatch.reason", "Strategy.inherent_code", "Strategy.missed_code", "Strategy.probed",
		"Violation.nobody_waited",
	},
	6: {
		"MarginPoint.aborted_runs", "Traits.cross_slot", "Traits.gives_up", "Traits.helps_by_sections", "Traits.one_key",
		"Traits.tries_renewal",
	},
	7: {
		"Attribution.library", "Attribution.rule", "Attribution.severe", "Cause.flaw_of", "Cause.library", "Cause.rule", "Cause.severe",
		"Code.around", "Defect.flaw_of", "Defect.library", "Defect.lock_out_ms", "Defect.rule", "Defect.severe",
		"Explanation.lock_out_ms", "Explanation.rested", "Sweep.by_kind", "Sweep.harms", "Traits.asks_once", "Traits.cap",
		"Traits.late_release", "Traits.polls",
	},
	8: {
		"Attribution.follows", "Attribution.needs_name", "Attribution.rule_name", "Cause.follows", "Cause.needs_name", "Cause.rule_name",
		"Defect.follows", "Defect.needs_name", "Defect.rule_name", "Results.guarantees", "Scenario.several_keys", "Strategy.max_work_ms",
		"Traits.costly_sites", "Traits.fails_to_renew", "Traits.goes_on", "Traits.host_token", "Traits.own_client",
		"Traits.release_error",
	},
	9: {
		"Attribution.invariant", "Attribution.observed", "Cause.invariant", "Cause.observed", "Defect.invariant", "Defect.observed",
		"Explanation.no_damage", "Limit.on_older_key", "Limit.start", "Limit.varies", "LockGuarantee.columns", "LockGuarantee.risks",
		"LockGuarantee.rows", "Results.no_guarantee", "Results.thresholds", "Strategy.requests", "Strategy.unknown_after",
		"Strategy.work_ms", "Traits.acquire_time", "Traits.key_per_tick", "Traits.next_hold", "Traits.residents", "Traits.scope",
		"Traits.sentinel", "Violation.no_damage",
	},
	10: {
		"Results.baseline", "Results.checks", "Results.left_out", "Results.stopped", "Results.warnings", "Scenario.fault_actions",
		"Scenario.faults_may_miss", "Scenario.not_chosen", "Strategy.compared", "Strategy.named", "Strategy.tuning", "Strategy.withheld",
		"Threshold.requested", "Traits.key_escaped", "Traits.other_locks", "Traits.unwatched",
	},
	11: {
		"Curve.finishes", "Curve.one_holder", "CurvePoint.at_worst_moment", "CurvePoint.excess_lock_out_ms", "CurvePoint.fault_ms",
		"CurvePoint.key_lost", "CurvePoint.lost_update_runs", "CurvePoint.overlap_runs", "CurvePoint.runs", "CurvePoint.unfinished_runs",
		"Curves.experiment", "Margin.any_moment", "Margin.moments", "MarginPoint.leaves_key", "MarginPoint.worst_moment", "Scenario.fixed_moments", "Scenario.origin",
		"Mismatch.spelling", "Scenario.not_repeated", "Scenario.repeats", "Requests.failed_after_work", "Traits.for_one_thread",
		"Strategy.numbers", "Strategy.worst_moments",
		"Setup.judged_scales",
		"Traits.cluster_seed", "Traits.signals_if_taken",
	},
	12: {
		"Results.replay", "Results.choice", "Curve.hung_lock_out",
		"Boundary.unknown", "Curve.right_data", "CurveLimit.kind", "CurveLimit.replay", "Curves.numbers", "FaultCurves.kinds", "Margin.numbers",
	},
	13: {
		"Traits.takes_standing_key", "Choice.rollback_ms", "Choice.candidate", "ChosenLock.margin_ms", "ChosenLock.costs", "LockLeases.by_formulas",
		"LockLeases.refuted", "MissedLease.shows", "Traits.starves", "Traits.renewed_lease", "Threshold.meets_guaranteed",
	},
}
