package io.github.firndb.stream;

import io.github.firndb.Expect;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.internal.Names;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** The operations on whole streams. Each change returns the position at which it was recorded. */
public final class Streams {
  private final Session session;

  /** Called by {@code Firn.streams()}. */
  public Streams(Session session) {
    this.session = session;
  }

  /** Prepares a read of a stream's state by its declared fold, or else of its merged data. */
  public StateRead<Json> state(String stream) {
    return new StateRead<>(
        session, Names.require(stream, "stream name"), Json.class, Call.get("state"), false);
  }

  /**
   * Describes a stream, even a deleted one.
   *
   * @throws io.github.firndb.error.NotFoundException if it never existed
   */
  public StreamInfo info(String stream) {
    Call call = Call.get("stream").param("stream", Names.require(stream, "stream name"));
    return StreamInfo.parse(session.forOperation().call(call));
  }

  /** Prepares a list, by name, of all streams or those of a category, a prefix or a query. */
  public StreamListing list(Selection selection) {
    if (selection.stream() != null) {
      throw new IllegalArgumentException(
          "the selection is the single stream \""
              + selection.stream()
              + "\"; list by category, prefix or query");
    }
    Map<String, Object> params = Params.selection(selection);
    Object prefix = params.remove("stream-prefix");
    if (prefix != null) {
      params.put("prefix", prefix);
    }
    return new StreamListing(session, params);
  }

  /**
   * Tells whether the user may read every stream with this prefix. Reads of a category or a prefix
   * leave out the other streams without an error.
   */
  public boolean mayReadAll(String prefix) {
    Json user = session.forOperation().call(Call.get("whoami"));
    boolean allowed = readPrefixes(user, "allow").anyMatch(prefix::startsWith);
    boolean denied =
        readPrefixes(user, "deny")
            .anyMatch(rule -> prefix.startsWith(rule) || rule.startsWith(prefix));
    return user.get("admin").asBoolean() || (allowed && !denied);
  }

  /** Returns a stream's snapshots. Only a whole one keeps the state through a truncation. */
  public List<Snapshot> snapshots(String stream) {
    Call call = Call.get("snapshots").param("stream", Names.require(stream, "stream name"));
    return session.forOperation().call(call).get("snapshots").asList().stream()
        .map(Snapshot::parse)
        .toList();
  }

  /** Deletes a stream. Its past stays readable, and it can be written again. */
  public Position delete(String stream) {
    return delete(stream, Expect.ANY);
  }

  /** Like {@link #delete(String)}, if the expectation holds. */
  public Position delete(String stream, Expect expect) {
    return change(Call.post("stream/delete"), expecting(stream, expect));
  }

  /** Deletes a stream, and retires its name for good. */
  public Position tombstone(String stream) {
    return tombstone(stream, Expect.ANY);
  }

  /** Like {@link #tombstone(String)}, if the expectation holds. */
  public Position tombstone(String stream, Expect expect) {
    return change(Call.post("stream/tombstone"), expecting(stream, expect));
  }

  /** Hides the events before a revision, also from reads of the past. */
  public Position truncate(String stream, Revision before) {
    return truncate(stream, before, Expect.ANY);
  }

  /** Like {@link #truncate(String, Revision)}, if the expectation holds. */
  public Position truncate(String stream, Revision before, Expect expect) {
    return change(
        Call.post("stream/truncate"), expecting(stream, expect).put("before", before.value()));
  }

  /** Replaces both limits of a stream. */
  public Position setLimits(String stream, Limits limits) {
    return change(
        Call.put("limits"), encode(limits).put("stream", Names.require(stream, "stream name")));
  }

  /** Replaces both limits of a category. */
  public Position setCategoryLimits(String category, Limits limits) {
    return change(
        Call.put("limits"), encode(limits).put("category", Names.require(category, "category")));
  }

  /** Returns the prefixes of the rules about reading, such as {@code read,append:order-}. */
  private static Stream<String> readPrefixes(Json user, String field) {
    return user.find(field).map(Json::asList).orElse(List.of()).stream()
        .map(rule -> rule.asString().split(":", 2))
        .filter(rule -> Stream.of(rule[0].split(",")).anyMatch(List.of("read", "all")::contains))
        .map(rule -> rule.length == 2 ? rule[1] : "");
  }

  private static Json.Builder expecting(String stream, Expect expect) {
    return Json.object()
        .put("stream", Names.require(stream, "stream name"))
        .put("expect", Params.expect(expect));
  }

  private static Json.Builder encode(Limits limits) {
    return Json.object()
        .put("max_age", limits.maxAge() == null ? null : Params.duration(limits.maxAge()))
        .put("max_count", limits.maxCount());
  }

  private Position change(Call call, Json.Builder body) {
    Call change = call.body(body.build()).key(UUID.randomUUID().toString()).changes();
    return Params.parsePosition(session.forOperation().call(change), "position", "checkpoint_time");
  }
}
