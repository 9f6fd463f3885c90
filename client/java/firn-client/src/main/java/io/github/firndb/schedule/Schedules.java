package io.github.firndb.schedule;

import io.github.firndb.internal.Names;
import io.github.firndb.internal.ScheduleParser;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;

/** Looks up schedules. To set, move or cancel one, use an append. */
public final class Schedules {
  private final Session session;

  /** Called by {@code Firn.schedules()}. */
  public Schedules(Session session) {
    this.session = session;
  }

  /**
   * Returns the latest schedule with the key.
   *
   * @throws io.github.firndb.error.NotFoundException if there is none
   */
  public Schedule get(String key) {
    Call call = Call.get("schedule").param("key", Names.require(key, "schedule key"));
    return ScheduleParser.parse(session.forOperation().call(call));
  }

  /** Prepares a list of the pending schedules, by due time. */
  public ScheduleListing list() {
    return new ScheduleListing(session, Call.get("schedules"));
  }
}
