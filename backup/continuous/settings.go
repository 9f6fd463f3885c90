package continuous

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Settings are those flags of a node that its cluster remembers. They are zero without a bucket.
type Settings struct {
	URL       string        `json:"url"`
	Encrypted bool          `json:"encrypted,omitempty"`
	Keep      time.Duration `json:"keep_ns"`
	Provider  Provider      `json:"provider,omitzero"`
}

// Remembered returns a cluster's settings; zero if it has recorded none.
func Remembered(e *engine.Engine) (Settings, error) {
	r, err := readRecord(e)
	return r.Settings, err
}

// ContinuedBy reports whether a node with some flags backs up to the place that the settings name.
func (s Settings) ContinuedBy(flags Settings) bool {
	return flags.URL == s.URL && (flags.Encrypted || !s.Encrypted)
}

// Differences describes a node's flags where they are not the cluster's settings; "" if they are. It
// names no URL, because everybody may see it.
func (s Settings) Differences(flags Settings) string {
	if s.URL == "" {
		return ""
	}
	if flags.URL == "" {
		return "no --bucket, although the cluster has one"
	}
	var all []string
	if flags.URL != s.URL {
		all = append(all, "a --bucket that differs from the cluster's")
	}
	if s.Encrypted && !flags.Encrypted {
		all = append(all, "no --bucket-key, although the cluster's backups are encrypted")
	}
	if !s.Encrypted && flags.Encrypted {
		all = append(all, "a --bucket-key, although the cluster's backups are not encrypted")
	}
	if flags.Keep != s.Keep {
		all = append(all, fmt.Sprintf("a --bucket-keep of %s, although the cluster keeps backups for %s", durationText(flags.Keep), durationText(s.Keep)))
	}
	if flags.Provider != s.Provider {
		all = append(all, fmt.Sprintf("%v, although the cluster has %v", flags.Provider, s.Provider))
	}
	return strings.Join(all, ", and ")
}

// durationText spells the unit out, because 1m is easily taken for a month.
func durationText(d time.Duration) string {
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}} {
		if d == unit.length {
			return "1 " + unit.name
		}
		if d%unit.length == 0 {
			return fmt.Sprintf("%d %ss", d/unit.length, unit.name)
		}
	}
	return d.String()
}

// inUse returns the settings with which this node backs up. They differ from its flags while a change
// waits for its confirmation.
func (e *env) inUse() Settings {
	return Settings{URL: e.Bucket.String(), Encrypted: e.Encrypted, Keep: e.Keep, Provider: e.Provider}
}

// usesEarlierFlags reports whether the node was started without the bucket that it uses. It may then be
// an exact clone of a machine, on which somebody has removed the flag to keep it from production's
// bucket. So it deletes no backup, and does not contest the history.
func (e *env) usesEarlierFlags() bool { return !e.inUse().ContinuedBy(e.Flags) }

// keep returns how far back a restore must reach. A shorter flag counts only once the cluster has it.
func (e *env) keep() time.Duration {
	s, _ := Remembered(e.Engine) // without the record no proof succeeds, and so nothing is deleted
	return max(e.Keep, s.Keep)
}

// checkFlags refuses flags that would do harm. It does not ask the bucket, which may have been emptied.
func (e *env) checkFlags() error {
	r, err := readRecord(e.Engine)
	switch url := e.Bucket.String(); {
	case err != nil:
		return err
	case url == r.ParentURL:
		return firn.Errorf(firn.ErrInvalid, "%s holds the backups of the cluster that this one was copied from, so nothing is written there; run the copy with its own prefix, or without --bucket", url)
	case url == r.Settings.URL && r.Settings.Encrypted && !e.Encrypted:
		return firn.Errorf(firn.ErrInvalid, "%s is encrypted, and this node has no --bucket-key, so it writes nothing there; restart it with the key. If you have decrypted the prefix, run firn bucket confirm", url)
	}
	return nil
}

// follow adopts those of a leader's settings that neither end nor shorten backups.
func (s *Settings) follow(inUse Settings) {
	if s.URL == "" {
		*s = inUse
	}
	s.Keep = max(s.Keep, inUse.Keep)
	if s.URL == inUse.URL {
		s.Encrypted, s.Provider = s.Encrypted || inUse.Encrypted, s.Provider.longer(inUse.Provider)
	}
}

// rememberSettings is called by a leader that has proved the history its own.
func (l *lead) rememberSettings(ctx context.Context) error {
	r, err := readRecord(l.Engine)
	if err != nil || l.usesEarlierFlags() { // which must not undo a confirmation
		return err
	}
	before, isKeepUnknown := r.Settings, r.Settings.URL == "" || l.Now().Before(r.ExpiryFrom)
	r.Settings.follow(l.inUse())
	if isKeepUnknown {
		bases, err := l.owner.store.Bases(ctx)
		if err != nil {
			return err
		}
		r.Settings.Keep = max(r.Settings.Keep, keepShownBy(bases, l.Now()))
	} else if r.Settings == before {
		return nil
	}
	r.ExpiryFrom = time.Time{}
	if r.Unchecked { // it has found a prefix of its own
		r.Unchecked, r.FoundedBeside = false, firn.ID{}
	}
	if err := r.save(ctx, l.Engine, l.replica, l.term); err != nil {
		return err
	}
	l.Logger.Info("saved the cluster's bucket settings", "url", r.Settings.URL, "encrypted", r.Settings.Encrypted, "keep", durationText(r.Settings.Keep))
	return nil
}

// keepShownBy returns the retention, in whole days, under which no base would have expired yet. A
// cluster that remembers none takes this as its own, so that a shorter flag needs a confirmation.
func keepShownBy(bases []Base, now time.Time) time.Duration {
	const day = 24 * time.Hour
	switch len(bases) {
	case 0:
		return 0
	case 1:
		return day
	}
	return now.Sub(bases[1].Taken).Truncate(day) + day
}

// effectsOf says what follows if a cluster gets other settings.
func (s Settings) effectsOf(next Settings, now time.Time) (all []string) {
	switch {
	case s.URL == "":
		return nil
	case next.URL == "":
		return []string{"the cluster has no continuous backup; its earlier backups never expire, and erasures do not mention them"}
	case next.URL != s.URL:
		all = append(all, "the backups under the earlier prefix never expire, and erasures do not mention them")
	}
	if s.Encrypted && !next.Encrypted {
		all = append(all, "new backups are not encrypted")
	}
	if next.Provider != s.Provider {
		all = append(all, fmt.Sprintf("the dates of new erasures assume %v", next.Provider))
	}
	if next.Keep < s.Keep {
		all = append(all, fmt.Sprintf("the backups needed to restore to a time before %s are deleted", timeText(now.Add(-next.Keep))))
	}
	return all
}

// SettingsWarnings names the members whose flags are not the cluster's settings, beginning with this
// node. Everybody may see them.
func SettingsWarnings(e *engine.Engine, flags Settings, others []Member) (all []string) {
	r, err := readRecord(e)
	if err != nil {
		return []string{err.Error()}
	}
	if differences := r.Settings.Differences(flags); differences != "" {
		all = append(all, fmt.Sprintf("this node has %s; restart it with the cluster's flags, or give all nodes the new ones and run firn bucket confirm", differences))
	}
	if flags.URL == "" && r.Settings.URL != "" && len(r.Claims) == 0 {
		all[0] += ". Until then nothing is backed up. For a drill or staging, restore with --copy instead"
	}
	for _, m := range others {
		if differences := r.Settings.Differences(m.report().Flags); m.Up && differences != "" {
			all = append(all, fmt.Sprintf("the member %s has %s", m.ID, differences))
		}
	}
	return all
}

// Reluctance ranks a node as a leader by its [Backer.Report], which is nil without a bucket. It is 0 if
// its flags continue the cluster's backups, 1 if its earlier flags do, and 2 otherwise, or if its key,
// endpoint or credentials have never worked.
func Reluctance(e *engine.Engine, of json.RawMessage) int {
	s, _ := Remembered(e) // its error is among the warnings
	switch r := (&Member{Report: of}).report(); {
	case r.IsShutOut:
	case s.ContinuedBy(r.Flags) && s.URL != "", s.URL == "" && of != nil:
		return 0
	case s.URL != "" && s.ContinuedBy(r.InUse):
		return 1
	}
	return 2
}
