package writer

// A serving build logs the key of each row that it writes or removes, for the feed. The log is
// never empty, and is cut only at its beginning. A reader can continue after any entry that is
// still there.
//
// A crash can undo the last commits, and their numbers are then used again. So each entry has the
// build's epoch, which is random and differs each time that the file is opened. Number and epoch
// together name one state of the rows, on one node.

// logChange adds an entry. Its key is nil for the state in which the build begins to serve.
func (b *build) logChange(key any) error {
	if !b.Serving {
		return nil
	}
	return b.db.Run(b.Statement("INSERT INTO #changes (epoch, key) VALUES (?, ?)"), b.epoch, key)
}

func (b *build) trimChanges() error {
	return b.db.Run(b.Statement("DELETE FROM #changes WHERE number < (SELECT max(number) FROM #changes) - ?"), b.changesKept+2*b.Rows)
}

// forgetRemovedKeys cuts the log at the last key that has no row, because it may be erased data.
// Only the readers that have not seen that entry must start again.
func (b *build) forgetRemovedKeys() error {
	err := b.db.Run(b.Statement(`DELETE FROM #changes WHERE number <
		(SELECT max(number) FROM #changes c WHERE key IS NOT NULL AND NOT EXISTS (SELECT 1 FROM #rows WHERE key = c.key))`))
	if err != nil {
		return err
	}
	return b.db.Run(b.Statement("UPDATE #changes SET key = NULL WHERE number = (SELECT min(number) FROM #changes)"))
}
