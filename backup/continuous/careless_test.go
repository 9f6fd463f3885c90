//go:build integration

package continuous_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
)

// TestCarelessOperator takes all carelessSteps in a random order. A minute after each, production
// restores with every acknowledged event, or its status names a cause that the operator has given it.
// The manual's remedy for that cause must then end all warnings.
func TestCarelessOperator(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairBucket)
	seed := testenv.Seed(t)
	for i, name := range []string{"without an archive", "with an archive"} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				w := newWorld(t)
				w.archives = i == 1
				o := newOperator(w, rand.New(rand.NewPCG(seed, uint64(i))))
				for _, n := range o.random.Perm(len(carelessSteps)) {
					o.take(carelessSteps[n])
				}
				o.repair()
			})
		})
	}
}

type carelessStep struct {
	name     string
	do       func(*operator)
	overlaps bool // it comes before the previous step is repaired, while that step's nodes still run
}

var carelessSteps = []carelessStep{
	{name: "copies the disk of a busy node", do: (*operator).copyBusyDisk},
	{name: "copies the disk of an idle node", do: (*operator).copyIdleDisk},
	{name: "copies a stopped disk, and starts production first", do: (*operator).startProductionFirst},
	{name: "copies a stopped disk, and starts the copy first", do: (*operator).startCopyFirst},
	{name: "restores twice", do: (*operator).restoreTwice},
	{name: "restores with --copy, and empties the bucket", do: (*operator).restoreCopy},
	{name: "drops --bucket", do: (*operator).dropBucket},
	{name: "drops --bucket-key", do: (*operator).dropKey},
	{name: "drops --bucket-keep", do: (*operator).dropKeep},
	{name: "changes the key", do: (*operator).changeKey},
	{name: "retires a key that is in use", do: (*operator).retireKey},
	{name: "erases in production", do: (*operator).eraseInProduction},
	{name: "flips a byte in a directory of backups", do: (*operator).flipInDirectory},
	{name: "backs up a copied disk to production's directory", do: (*operator).backUpCopy},
	{name: "backs up a restored store to production's directory", do: (*operator).backUpRestored},
	{name: "empties the bucket", do: (*operator).emptyBucket, overlaps: true},
	{name: "puts an older copy of the bucket back", do: (*operator).rollBucketBack},
	{name: "deletes an object", do: (*operator).deleteObject, overlaps: true},
	{name: "deletes another object", do: (*operator).deleteObject, overlaps: true},
	{name: "flips a byte in an object", do: (*operator).flipInObject},
	{name: "lets days pass", do: func(o *operator) { o.wait(2 * day) }, overlaps: true},
	{name: "lets the backups expire", do: func(o *operator) { o.wait(carelessKeep + day) }, overlaps: true},
}

const (
	day          = 24 * time.Hour
	carelessKeep = 40 * day // longer than the default
)

// operator runs one node in production, with an encrypted bucket and a directory of single backups.
type operator struct {
	*world
	random     *rand.Rand
	production *cluster
	history    firn.ID
	flags      server.Config // the right ones
	directory  string        // of single backups

	acknowledged []modelEvent // by production, and not erased there
	streams      int
	hasDeleted   bool   // an object of a backup that may not have expired
	flipped      string // an object that is corrupt, unless Firn has replaced it

	// Since the last repair.
	causes        []cause
	deletedLayers map[string][]byte
	strays        []*cluster // copies and restored stores that run
}

type modelEvent struct {
	position     firn.Position
	stream, data string
}

// cause is something of which production's status may complain.
type cause struct {
	words  string
	remedy func()
}

func newOperator(w *world, random *rand.Rand) *operator {
	o := &operator{world: w, random: random, directory: w.t.TempDir(), deletedLayers: map[string][]byte{}}
	template := newWorld(w.t).start(1) // only for its flags, because it has written without a key
	template.stopAll()
	o.flags = template.configs[0]
	o.flags.Heartbeat = time.Second
	o.flags.Bucket = server.Bucket{URL: "s3://unused", KeyFile: buckettest.KeyFile(w.t), Keep: carelessKeep}
	if w.archives {
		o.flags.Archive.AboveBytes = 1
	}
	o.production = o.serve(vfs.NewCrashableMem(), o.flags)
	for range 12 {
		o.work()
	}
	if w.archives {
		o.production.awaitArchived(2)
	}
	o.history = o.production.history()
	o.wait(0)
	return o
}

func (o *operator) take(s carelessStep) {
	if !s.overlaps {
		o.repair()
	}
	o.t.Log("the operator", s.name)
	s.do(o)
	if o.toss() { // an idle store must notice too
		o.work()
	}
	o.wait(0)
	o.wantAllEncrypted()
	o.diagnose()
	if o.production.observed().Trouble == "" {
		o.wantWhole()
	}
}

// repair stops all other nodes, and does what the status asks for. Each remedy must work at the first try.
func (o *operator) repair() {
	o.dismissStrays()
	needsRemedy := o.diagnose() >= 0
	for i := o.diagnose(); i >= 0; i = o.diagnose() {
		o.t.Logf("  and repairs %q", o.causes[i].words)
		o.causes[i].remedy()
		o.causes = slices.Delete(o.causes, i, i+1)
		o.wait(0)
	}
	if needsRemedy {
		o.wantWhole()
	}
	o.causes = nil
	clear(o.deletedLayers)
}

// diagnose returns the index of a cause that production's status names; -1 if it is healthy.
func (o *operator) diagnose() int {
	s, warnings := o.production.observed(), o.production.warnings()
	complaint := strings.TrimSpace(s.Trouble + "\n" + s.Advice + "\n" + o.production.archiveStatus().Trouble)
	if complaint == "" && warnings == "" {
		return -1
	}
	i := slices.IndexFunc(o.causes, func(c cause) bool { return strings.Contains(complaint, c.words) })
	if i < 0 && o.hasDeleted && strings.Contains(complaint, setback) { // it was the only base, or all that showed the newest entries
		i, o.causes = len(o.causes), append(o.causes, cause{setback, o.production.confirm})
	}
	if i < 0 && o.hasDeleted && strings.Contains(complaint, delayedExpiry) { // weeks after the deletion
		i, o.causes = len(o.causes), append(o.causes, cause{delayedExpiry, o.outwaitDamage})
	}
	if i < 0 || warnings == "" {
		o.t.Fatalf("the status does not fit what the operator has done: %q, with the warnings %q", complaint, warnings)
	}
	return i
}

const (
	delayedExpiry = "Earlier backups stay"
	setback       = "the backup location was found"
	successor     = "may have been replaced"
)

func (o *operator) outwaitDamage() {
	o.hasDeleted = false
	o.wait(carelessKeep + day)
}

func (o *operator) wantWhole() { o.wantWholeFrom(restore.Source{Bucket: o.bucketOf(o.flags)}, "") }

func (o *operator) wantWholeFrom(from restore.Source, name string) {
	dir, err := o.restoreFrom(from, restore.Options{Backup: name, Layers: restore.CopyLayers})
	if err != nil {
		o.t.Fatalf("production reports no trouble, and cannot be restored: %v", err)
	}
	flags := o.flags
	flags.Dir, flags.Bucket, flags.Archive = dir, server.Bucket{}, server.Archive{}
	restored := o.serve(nil, flags)
	defer restored.stopAll()
	defer restored.db.Close()
	var got []modelEvent
	for e, err := range restored.db.Read(o.t.Context(), firn.Query{All: true}) {
		check(err)
		got = append(got, modelEvent{e.Position, e.Stream, string(e.Data)})
	}
	if !slices.Equal(got, o.acknowledged) {
		o.t.Fatalf("production reports no trouble, and its restore has other events:\n got %v\nwant %v", got, o.acknowledged)
	}
}

func (o *operator) wantAllEncrypted() {
	for _, name := range o.names("") {
		if !bytes.HasPrefix(o.content(name), []byte("age-encryption.org/")) {
			o.t.Fatalf("the object %s is not encrypted", name)
		}
	}
}

// restore restores production's history from its bucket.
func (o *operator) restore(options restore.Options) (dir string, _ error) {
	return o.restoreFrom(restore.Source{Bucket: o.bucketOf(o.flags)}, options)
}

// restoreFrom reads the plan first, and skips the erasures that it lists as those of other histories.
func (o *operator) restoreFrom(from restore.Source, options restore.Options) (dir string, _ error) {
	from.History, options.To = o.history.String(), o.t.TempDir()+[]string{"", "/", "/new", "/new/"}[o.random.IntN(4)]
	plan, err := restore.NewPlan(o.t.Context(), from, options)
	if err != nil {
		return "", err
	}
	for _, other := range plan.Erasures.Others {
		options.SkipErasures = append(options.SkipErasures, other.Erasure.ID.String())
	}
	done, err := restore.Run(o.t.Context(), from, options)
	return options.To, errors.Join(err, done.LostLayers)
}

var unarchived = restore.Options{Layers: restore.CopyLayers}

func (o *operator) toss() bool { return o.random.IntN(2) == 0 }

// wait skips some time. Then the nodes get a minute to notice, and a few seconds to act.
func (o *operator) wait(skipped time.Duration) {
	o.pass(skipped)
	time.Sleep(time.Minute + 5*time.Second)
}

func (o *operator) bucketOf(flags server.Config) bucket.Bucket {
	if flags.Bucket.URL == "" {
		return nil
	}
	return must(bucket.WithKey(o.bucket, flags.Bucket.KeyFile))
}

// serve starts a node on a network of its own. Without a disk it uses the real one.
func (o *operator) serve(disk vfs.FS, flags server.Config) *cluster {
	c := &cluster{
		world: o.world, network: peertest.NewSim(), nodes: make([]*server.Node, 1),
		configs: []server.Config{flags}, disks: []vfs.FS{disk}, buckets: []bucket.Bucket{o.bucketOf(flags)},
	}
	o.t.Cleanup(c.stopAll)
	c.runCopy()
	return c
}

func (o *operator) restart(flags server.Config) {
	o.production.stop(0)
	o.production.configs[0], o.production.buckets[0] = flags, o.bucketOf(flags)
	o.production.run(0)
	time.Sleep(5 * time.Second) // for its election
}

func (o *operator) appendStream(c *cluster) (events []modelEvent) {
	const n = 10
	o.streams++
	stream, data := fmt.Sprint("person-", o.streams), fmt.Sprint(o.random.Uint32())
	drafts := slices.Repeat([]firn.Draft{{Type: "T", Data: []byte(data)}}, n)
	last := must(c.db.Append(o.t.Context(), firn.To(stream, firn.Any, drafts...))).Position
	for p := last - n + 1; p <= last; p++ {
		events = append(events, modelEvent{p, stream, data})
	}
	return events
}

func (o *operator) work() {
	if o.production.buckets[0] == nil {
		o.production.wantRefusal("no node has --bucket")
		return
	}
	o.acknowledged = append(o.acknowledged, o.appendStream(o.production)...)
}

// eraseOldest erases and purges production's oldest stream, which is the first to be archived.
func (o *operator) eraseOldest(c *cluster, dropBackups bool) (stream string) {
	stream = o.acknowledged[0].stream
	c.erase(firn.EraseRequest{Stream: stream, Purge: !dropBackups})
	if dropBackups {
		must(c.db.PurgeAndDropBackups(o.t.Context(), firn.ID{}, nil))
	}
	return stream
}

func (o *operator) eraseInProduction() {
	stream := o.eraseOldest(o.production, o.toss())
	o.acknowledged = slices.DeleteFunc(o.acknowledged, func(e modelEvent) bool { return e.stream == stream })
}

// useForStaging works on a node that is not production, and leaves it running.
func (o *operator) useForStaging(c *cluster, dropBackups bool) {
	o.strays = append(o.strays, c)
	for range 1 + o.random.IntN(5) {
		o.appendStream(c)
	}
	o.eraseOldest(c, dropBackups)
}

// dismissStrays also deletes their histories, which hands their erasures on to production's.
func (o *operator) dismissStrays() {
	if len(o.strays) > 0 {
		defer o.wait(0) // for production to see that they are gone
	}
	for _, c := range o.strays {
		history := c.history()
		check(c.db.Close())
		c.stopAll()
		if history == o.history {
			continue
		}
		s, err := continuous.Open(o.t.Context(), o.bucketOf(o.flags), history.String())
		if !errors.Is(err, firn.ErrNotFound) {
			check(removeHistory(o.t.Context(), must(s, err)))
		}
	}
	o.strays = nil
}

func (o *operator) copyDisk() vfs.FS {
	o.causes = append(o.causes, cause{"firn bucket claim", o.claim})
	return o.production.copyDisk().disks[0]
}

func (o *operator) claim() { must(o.production.db.ClaimBucket(o.t.Context(), false, nil)) }

func (o *operator) copyBusyDisk() {
	disk := o.copyDisk()
	o.work()
	time.Sleep(2 * time.Second) // for the upload
	o.useRefusedCopy(disk)
}

func (o *operator) startProductionFirst() {
	o.production.stop(0)
	disk := o.copyDisk()
	o.restart(o.flags)
	o.useRefusedCopy(disk)
}

// useRefusedCopy starts a disk that production has left behind, and which must not stop its backup.
func (o *operator) useRefusedCopy(disk vfs.FS) {
	copied := o.serve(disk, o.flags)
	o.useForStaging(copied, true)
	copied.stop(0) // it forgets the refusal, and the purge has removed its Raft log
	copied.run(0)
	o.wait(0)
	if trouble := o.production.observed().Trouble; trouble != "" {
		o.t.Fatalf("an outdated copy has stopped production's backup: %s", trouble)
	}
}

func (o *operator) copyIdleDisk() {
	time.Sleep(time.Duration(o.random.IntN(10)) * time.Second) // anywhere between two of production's checks
	o.useForStaging(o.serve(o.copyDisk(), o.flags), true)
}

// startCopyFirst does not drop the backups, against which a stopped cluster has no protection.
func (o *operator) startCopyFirst() {
	o.production.stop(0)
	o.useForStaging(o.serve(o.copyDisk(), o.flags), false)
	o.wait(0)
	o.wait(carelessKeep + time.Hour) // only the delay still keeps the layer that the copy has replaced
	o.restart(o.flags)
}

func (o *operator) restoreTwice() {
	o.causes = append(o.causes, cause{successor, func() { o.t.Fatal("production warns of a history that is deleted") }})
	flags := o.flags
	flags.Dir = must(o.restore(restore.Options{Layers: restore.HoldLayers}))
	o.useForStaging(o.serve(nil, flags), o.toss())
	o.serveRestored(unarchived)
}

func (o *operator) restoreCopy() {
	o.serveRestored(restore.Options{Copy: true})
	o.emptyBucket() // which the copy must not take for a free prefix
}

// serveRestored gives a restored store production's flags, and may forget the key.
func (o *operator) serveRestored(options restore.Options) {
	flags := o.flags
	flags.Dir = must(o.restore(options))
	if o.toss() {
		flags.Bucket.KeyFile = ""
	}
	o.useForStaging(o.serve(nil, flags), o.toss())
}

// dropFlag restarts production with other flags, of which it must warn at once.
func (o *operator) dropFlag(words string, drop func(*server.Config)) {
	flags := o.flags
	drop(&flags)
	o.restart(flags)
	if warnings := o.production.warnings(); !strings.Contains(warnings, words) {
		o.t.Fatalf("the warnings lack %q: %q", words, warnings)
	}
	o.causes = append(o.causes, cause{words, func() { o.restart(o.flags) }})
}

func (o *operator) dropBucket() {
	o.dropFlag("no --bucket,", func(c *server.Config) { c.Bucket, c.Archive = server.Bucket{}, server.Archive{} })
}

func (o *operator) dropKey() {
	o.dropFlag("no --bucket-key", func(c *server.Config) { c.Bucket.KeyFile = "" })
}

func (o *operator) dropKeep() {
	base := slices.Max(o.names(o.history.String() + "/bases/"))
	o.work()
	o.wait(day)
	o.wait(carelessKeep - 2*day) // the default would let that base expire
	o.dropFlag("--bucket-keep", func(c *server.Config) { c.Bucket.Keep = 0 })
	o.wait(day + time.Hour)
	if o.names(base) == nil {
		o.t.Fatalf("a shorter retention has deleted %s without a confirmation", base)
	}
}

// addKey has production write with a new key and read with both. It returns the rest of the manual's procedure.
func (o *operator) addKey() (finish func()) {
	old, both := o.flags.Bucket.KeyFile, o.flags
	o.flags.Bucket.KeyFile, both.Bucket.KeyFile = buckettest.KeyFile(o.t), filepath.Join(o.t.TempDir(), "both.key")
	check(os.WriteFile(both.Bucket.KeyFile, slices.Concat(must(os.ReadFile(o.flags.Bucket.KeyFile)), must(os.ReadFile(old))), 0o600))
	o.restart(both)
	o.work()
	return func() {
		rekey := continuous.Rekey{From: o.bucketOf(both), To: o.bucketOf(o.flags), TempDir: o.t.TempDir(), Progress: func(int) {}}
		done := must(rekey.Rewrite(o.t.Context()))
		if o.flipped != "" && strings.Contains(fmt.Sprint(done.Faults), o.flipped+" is corrupt") {
			o.delete(o.flipped)
			done = must(rekey.Rewrite(o.t.Context()))
		}
		if done.Left > 0 {
			o.t.Fatalf("the old key is still needed: %+v", done)
		}
		o.restart(o.flags)
	}
}

func (o *operator) changeKey() {
	finish := o.addKey()
	finish()
}

func (o *operator) retireKey() {
	oldKey := cause{"another key", o.addKey()}
	o.causes = append(o.causes, oldKey, oldKey) // again for layers that are put back after the first remedy
	o.wait(day)                                 // for a base with the new key
	o.restart(o.flags)
}

func (o *operator) emptyBucket() {
	s := o.production.observed()
	o.delete(o.names("")...)
	if s.Trouble == "" { // or it does not write there
		o.wantSetback()
	}
}

func (o *operator) wantSetback() {
	o.wait(0)
	if warnings := o.production.warnings(); !strings.Contains(warnings, setback) {
		o.t.Fatalf("production has not noticed, and warns of %q", warnings)
	}
}

func (o *operator) rollBucketBack() {
	older := o.contents()
	o.work()
	time.Sleep(2 * time.Second) // for the upload
	o.production.stop(0)
	o.noteLoss(slices.DeleteFunc(o.names(""), func(name string) bool { return older[name] != nil })...)
	o.replaceContents(older)
	o.restart(o.flags)
	o.wantSetback()
}

func (o *operator) deleteObject() { o.delete(o.someObject()...) }

func (o *operator) flipInObject() {
	for _, name := range o.someObject() {
		const header = 200 // a change there looks like another key
		content := o.content(name)
		o.flipped = name
		o.noteLoss(name)
		o.causes = append(o.causes, cause{"another history's erasure", func() { o.delete(name) }})
		o.flip(content[min(header, len(content)-1):])
		o.overwrite(name, content)
	}
}

func (o *operator) flip(content []byte) {
	content[o.random.IntN(len(content))] ^= 1 << o.random.IntN(8)
}

// someObject returns at most one. It chooses the folder first, because most objects are files of bases.
func (o *operator) someObject() []string {
	folders := []string{"histories/", "writers/", "/bases/", "/files/", "/log/", "/erasures/", "/layers/"}
	for _, i := range o.random.Perm(len(folders)) {
		if names := o.names(folders[i]); names != nil {
			name := names[len(names)-1-o.random.IntN(min(3, len(names)))] // the newest matter most
			o.t.Log("  which is", name)
			return []string{name}
		}
	}
	return nil
}

func (o *operator) delete(names ...string) {
	o.noteLoss(names...)
	check(o.bucket.Delete(o.t.Context(), names...))
}

// noteLoss keeps the archived layers in a replica of the bucket. Firn must replace all else by itself.
func (o *operator) noteLoss(names ...string) {
	o.hasDeleted = true
	hadLayers := len(o.deletedLayers) > 0
	for _, name := range names {
		if strings.HasPrefix(name, o.history.String()+"/layers/") && o.deletedLayers[name] == nil {
			o.deletedLayers[name] = o.content(name)
		}
	}
	if !hadLayers && len(o.deletedLayers) > 0 {
		o.causes = append(o.causes, cause{"/layers/", o.putLayersBack})
	}
}

func (o *operator) putLayersBack() {
	for name, content := range o.deletedLayers {
		o.overwrite(name, content)
	}
}
