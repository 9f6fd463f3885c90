package constraints

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

// claimBytesMax limits the text of the values that one append claims.
const claimBytesMax = 64 << 20

type foldValue struct {
	snapshot.Claim
	fold string
}

// newClaims returns the values that the streams gain. It returns none if it refuses the append.
// It keeps only those values in memory, because the others have no limit.
func (a *candidate) newClaims(ctx context.Context, streams []*step, yield func() error) (gained []unique.Claim, _ error) {
	gainers, bytes := map[foldValue]*step{}, 0
	var keepers []*step // of values that they held before
	for _, s := range streams {
		before, after, err := s.claims(ctx, yield)
		if err != nil {
			return nil, a.refuseFailure(s, err)
		}
		earlier := len(gained)
		for _, claim := range after {
			if before.Has(claim) {
				continue
			}
			if other := gainers[foldValue{claim, s.fold}]; other != nil {
				a.refusal = refusesDuplicate(s, claim, other.stream.name)
				return nil, nil
			}
			if bytes += len(claim.Value); len(gained) == unique.ClaimsMax || bytes > claimBytesMax {
				a.refusal = tooMuch(s, "gives its streams more than %d new unique values, or more than %d bytes of them", unique.ClaimsMax, claimBytesMax)
				return nil, nil
			}
			gainers[foldValue{claim, s.fold}] = s
			gained = append(gained, unique.Claim{Claim: claim, Build: s.build, Stream: s.stream.name})
		}
		if len(gained)-earlier < len(after) {
			keepers = append(keepers, s)
		}
	}
	if len(gained) == 0 || len(streams) == 1 {
		return gained, nil
	}
	if err := a.checkKept(ctx, keepers, gainers, yield); err != nil || a.refusal != nil {
		return nil, err
	}
	return gained, nil
}

// checkKept refuses the append if one of its streams gains a value that another one keeps.
func (a *candidate) checkKept(ctx context.Context, keepers []*step, gainers map[foldValue]*step, yield func() error) error {
	for _, s := range keepers {
		if err := yield(); err != nil {
			return err
		}
		after, err := s.declared.Claims(ctx, s.after.json)
		if err != nil {
			return err
		}
		for _, claim := range after {
			if gainer := gainers[foldValue{claim, s.fold}]; gainer != nil && gainer != s {
				a.refusal = refusesDuplicate(gainer, claim, s.stream.name)
				return nil
			}
		}
	}
	return nil
}

// claims returns the values of a stream before and after the append, or none if it has none after it.
func (s *step) claims(ctx context.Context, yield func() error) (before, after snapshot.Claims, err error) {
	if err := yield(); err != nil {
		return nil, nil, err
	}
	if after, err = s.declared.Claims(ctx, s.after.json); err != nil || len(after) == 0 {
		return nil, nil, err
	}
	before, err = s.declared.Claims(ctx, s.before.json)
	if _, lacksSome := errors.AsType[*snapshot.Refusal](err); lacksSome {
		err = nil
	}
	return before, after, err
}

// tooMuch refuses an append at the step that takes it past a limit.
func tooMuch(s *step, format string, args ...any) *refusal {
	return &refusal{fold: s.fold, public: *firn.Errorf(firn.ErrInvalid, "the append "+format+"; nothing was stored, split it", args...)}
}
