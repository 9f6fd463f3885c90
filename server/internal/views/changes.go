package views

// A serving build logs the key of each row that it writes or removes, for the feed. The log is
// never empty, and is cut only at its beginning. A reader can continue after any entry that is
// still there.
//
// A crash can undo the last commits, and their numbers are then used again. So each entry has the
// build's epoch, which is random and differs each time that the file is opened. Number and epoch
// together name one state of the rows, on one node.

// changesKept is how many entries the log keeps, beside two for each row. A reader that is further
// back gets all rows sooner than the changes. It is a variable for tests.
var changesKept int64 = 100_000

// logChange adds an entry. Its key is nil for the state in which the build begins to serve.
func (b *build) logChange(key any) error {
	if !b.serving {
		return nil
	}
	return b.db.exec(b.statement("INSERT INTO #changes (epoch, key) VALUES (?, ?)"), b.epoch, key)
}

func (b *build) trimChanges() error {
	return b.db.exec(b.statement("DELETE FROM #changes WHERE number < (SELECT max(number) FROM #changes) - ?"), changesKept+2*b.rows)
}

// forgetRemovedKeys cuts the log at the last key that has no row, because it may be erased data.
// Only the readers that have not seen that entry must start again.
func (b *build) forgetRemovedKeys() error {
	err := b.db.exec(b.statement(`DELETE FROM #changes WHERE number <
		(SELECT max(number) FROM #changes c WHERE key IS NOT NULL AND NOT EXISTS (SELECT 1 FROM #rows WHERE key = c.key))`))
	if err != nil {
		return err
	}
	return b.db.exec(b.statement("UPDATE #changes SET key = NULL WHERE number = (SELECT min(number) FROM #changes)"))
}
