package io.github.firndb.bench;

import java.sql.SQLException;

/** The steps of the workloads, as one system does them. */
interface Store {
  /** Appends one event, which must get this revision. With several callers, threads share this. */
  void append(String stream, int revision, boolean concurrent) throws SQLException;

  /** Reads a whole stream. */
  void load(String stream, Tally tally) throws SQLException;

  /** Loads a stream, appends to it unless it has changed, and returns the sum that it loaded. */
  long decide(String stream) throws SQLException;

  /** Follows a category from its start. */
  void catchUp(String category, int count, Tally tally) throws SQLException;

  /** Consumes events, and stores its progress. */
  void consume(String group, int count, Tally tally) throws SQLException;

  /** Looks up one order. */
  void query(String key, Tally tally) throws SQLException;
}
