package io.github.firndb.axon;

import io.github.firndb.Firn;
import io.github.firndb.error.TimedOutException;
import io.github.firndb.read.Head;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Finds the first event whose timestamp is not before a time.
 *
 * <p>Writers choose timestamps, so they are in no order, and can be later than the time at which
 * Firn recorded the event. Only a scan from the start is sure to miss nothing. The node does it, in
 * ranges that fit its time limit for a query.
 */
final class TimestampSearch {
  static final long POSITIONS_PER_QUERY = 100_000;

  // SQL compares only timestamps with years of four digits.
  private static final Instant EARLIEST = Instant.parse("0001-01-01T00:00:00Z");
  private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999999Z");

  private static final String FIRST_MATCH =
      """
      SELECT position FROM events
      WHERE category = ? AND position > ? AND position <= ?
        AND coalesce(occurred, time) >= CAST(? AS timestamp)
      ORDER BY position LIMIT 1
      """;

  private TimestampSearch() {}

  /** Returns the token just before that event, or else that of the head. */
  static FirnTrackingToken find(Firn firn, String category, Instant at, long positionsPerQuery) {
    Instant asStored = at.isBefore(EARLIEST) ? EARLIEST : at.truncatedTo(ChronoUnit.MICROS);
    Head head = firn.head();
    if (asStored.isAfter(LATEST)) {
      return new FirnTrackingToken(head.position().value(), head.history());
    }
    long step = positionsPerQuery;
    long searched = 0;
    while (searched < head.position().value()) {
      long end = Math.min(searched + step, head.position().value());
      try {
        var rows = firn.sql(FIRST_MATCH, category, searched, end, asStored).rows();
        if (!rows.isEmpty()) {
          return new FirnTrackingToken(rows.getFirst().getLong("position") - 1, head.history());
        }
        searched = end;
      } catch (TimedOutException e) {
        step /= 10;
        if (!e.isFinal() || step == 0) {
          throw e;
        }
      }
    }
    return new FirnTrackingToken(searched, head.history());
  }
}
