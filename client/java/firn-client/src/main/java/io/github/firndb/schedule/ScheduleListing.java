package io.github.firndb.schedule;

import io.github.firndb.internal.Enums;
import io.github.firndb.internal.FirstPage;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.ScheduleParser;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** A list of schedules that each iteration fetches in pages. Each option returns a copy. */
public final class ScheduleListing implements Iterable<Schedule> {
  private final Session session;
  private final Call call;

  ScheduleListing(Session session, Call call) {
    this.session = session;
    this.call = call;
  }

  /** Lists only the keys that start with the prefix. */
  public ScheduleListing prefix(String prefix) {
    return new ScheduleListing(session, call.param("prefix", Names.require(prefix, "prefix")));
  }

  /** Lists the schedules in this state. Those that have ended come in the order of their ends. */
  public ScheduleListing state(ScheduleState state) {
    return new ScheduleListing(session, call.param("state", Enums.format(state)));
  }

  /** Lists only the schedules that are due by this time. */
  public ScheduleListing dueBy(Due due) {
    return new ScheduleListing(session, call.param("due-by", due.text()));
  }

  /** Fetches all schedules. */
  public List<Schedule> toList() {
    return stream().toList();
  }

  /** Fetches the first page now, and the others as they are needed. */
  public Stream<Schedule> stream() {
    Session operation = session.forOperation();
    return new FirstPage(call, operation.call(call))
        .listAll(operation, "schedules")
        .map(ScheduleParser::parse);
  }

  @Override
  public Iterator<Schedule> iterator() {
    return stream().iterator();
  }
}
