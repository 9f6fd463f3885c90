package upcaster

// Exact reports whether a step keeps all digits or compares timestamps as instants, and so may give
// other data than in cluster version 5.
func (r *Rules) Exact() bool { return r.exact }

// ComputesInBinary reports whether a step has arithmetic with binary numbers, where 0.1 * 3 is not 0.3.
func (r *Rules) ComputesInBinary() bool { return r.binary }
