package io.github.firndb.read;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Selection;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.FirstPage;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A prepared read. Each option returns a copy, and each iteration reads again, page by page and as
 * of one position.
 *
 * <p>A stream that does not exist is a {@link io.github.firndb.error.NotFoundException}. If events
 * of a whole stream are removed before the read reaches them, it throws a {@link
 * io.github.firndb.error.ConflictException}.
 *
 * @param <E> the class of the events' data
 */
public final class Read<E> implements Iterable<Event<E>> {
  private static final long DEFAULT_PAGE_SIZE = 1000;

  private final Session session;
  private final EventClasses<E> classes;
  private final Map<String, Object> params;
  private final long limit;
  private final long pageSize;
  private final boolean pinned;

  private Read(
      Session session,
      EventClasses<E> classes,
      Map<String, Object> params,
      long limit,
      long pageSize,
      boolean pinned) {
    this.session = session;
    this.classes = classes;
    this.params = params;
    this.limit = limit;
    this.pageSize = pageSize;
    this.pinned = pinned;
  }

  /** Called by {@code Firn.read}. */
  public static Read<Payload> of(Session session, Selection selection) {
    return new Read<>(
        session,
        EventClasses.of(Payload.class, session.codec()),
        Params.selection(selection),
        Long.MAX_VALUE,
        DEFAULT_PAGE_SIZE,
        false);
  }

  /** Decodes the data into a class or a sealed interface, which must cover every type read. */
  public <F> Read<F> as(Class<F> events) {
    return new Read<>(
        session, EventClasses.of(events, session.codec()), params, limit, pageSize, pinned);
  }

  /** Starts at this point, inclusive. */
  public Read<E> from(Point from) {
    return with("from", Params.point(from, (String) params.get("stream"))).with("from point", from);
  }

  /** Reads the store as it was at this point. */
  public Read<E> at(Point at) {
    return with("at", Params.point(at, (String) params.get("stream"))).with("at point", at);
  }

  /** Names the history that {@link #from} belongs to. The read fails if a restore replaced it. */
  public Read<E> history(UUID history) {
    return with("history", history.toString());
  }

  /**
   * Makes the read throw a {@link io.github.firndb.error.ConflictException} if events may have been
   * removed or changed between two pages. Use it for a state that you decide on.
   */
  public Read<E> pinned() {
    return new Read<>(session, classes, params, limit, pageSize, true);
  }

  /** Reads the newest event first. */
  public Read<E> backwards() {
    return with("backwards", true);
  }

  /** Reads at most this many events. */
  public Read<E> limit(long limit) {
    return new Read<>(session, classes, params, Params.positive(limit, "limit"), pageSize, pinned);
  }

  /** Reads the events as they are stored, without upcasters. */
  public Read<E> raw() {
    return with("raw", true);
  }

  /** Lets a node answer from its own copy, which can lag behind the leader. */
  public Read<E> local() {
    return with("local", true);
  }

  /** Makes the node wait until it has this position. */
  public Read<E> waitFor(Position position) {
    return with("wait-for", position.value()).with("wait-for point", position);
  }

  /** Fetches up to this many events with each request, instead of 1,000. */
  public Read<E> pageSize(int pageSize) {
    return new Read<>(
        session, classes, params, limit, Params.positive(pageSize, "page size"), pinned);
  }

  /** Reads only the events with this correlation id. */
  public Read<E> correlationId(String correlationId) {
    return with("correlation", Names.require(correlationId, "correlation id"));
  }

  /** Fetches all events. */
  public List<Event<E>> toList() {
    return stream().toList();
  }

  /** Fetches the first page now, and the others as they are needed. It needs no closing. */
  public Stream<Event<E>> stream() {
    return StreamSupport.stream(spliterator(), false);
  }

  /** Fetches the first page, and returns an iterator that also has the position for a condition. */
  public Reading<E> open() {
    Session operation = session.forOperation();
    Call call =
        Call.get("events")
            .params(params)
            .param("base64", true)
            .param("limit", Math.min(limit, pageSize));
    if (params.get("from") instanceof String from && !params.containsKey("backwards")) {
      call = call.param("from", Params.roundUp(from));
    }
    FirstPage first = new FirstPage(call, operation.call(call));
    if (first.page().get("events").asList().size() < limit) {
      first = pinned ? first.pinned() : first.atOnePosition(operation, params);
    }
    return new Reading<>(operation, classes, params, limit, first);
  }

  @Override
  public Iterator<Event<E>> iterator() {
    return open();
  }

  @Override
  public Spliterator<Event<E>> spliterator() {
    return Spliterators.spliteratorUnknownSize(open(), Spliterator.ORDERED | Spliterator.NONNULL);
  }

  private Read<E> with(String name, Object value) {
    return new Read<>(session, classes, Params.with(params, name, value), limit, pageSize, pinned);
  }
}
