package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// requireVersion returns an error unless the cluster has a version, or reaches it soon.
// what names the feature that needs it.
func (s *Service) requireVersion(ctx context.Context, version uint64, what string) error {
	if s.hasVersion(version) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, upgradeWait)
	defer cancel()
	// The refusal is final, so it must not come from a node that only lags.
	if _, _, err := s.Head(ctx, firn.Consistency{}); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "this node has not caught up, and cannot tell whether the cluster supports %s: %v", what, err)
	}
	for !s.hasVersion(version) {
		if sleep.For(ctx, upgradeWait/100) != nil {
			return errNeedsVersion(what, version)
		}
	}
	return nil
}

func (s *Service) hasVersion(version uint64) bool {
	r, err := s.current()
	return err == nil && r.Engine.ClusterVersion() >= version
}

func errNeedsVersion(what string, version uint64) error {
	return firn.Errorf(firn.ErrUnsupported, "%s needs cluster version %d; upgrade and start every node first (firn status)", what, version)
}
