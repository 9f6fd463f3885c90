package io.github.firndb.read;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Payload;
import io.github.firndb.Point;
import io.github.firndb.Selection;
import io.github.firndb.internal.EventClasses;
import io.github.firndb.internal.Params;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A prepared subscription. Each option returns a copy.
 *
 * @param <E> the class of the events' data
 */
public final class Follow<E> {
  private static final Pattern FIXED_POINT = Pattern.compile("start|@?\\d+");

  private final Session session;
  private final EventClasses<E> classes;
  private final Map<String, Object> params;
  private final @Nullable Saved checkpoint;

  private record Saved(Checkpoint checkpoint, @Nullable Instant time) {}

  private Follow(
      Session session,
      EventClasses<E> classes,
      Map<String, Object> params,
      @Nullable Saved checkpoint) {
    this.session = session;
    this.classes = classes;
    this.params = params;
    this.checkpoint = checkpoint;
  }

  /** Called by {@code Firn.follow}. */
  public static Follow<Payload> of(Session session, Selection selection) {
    return new Follow<>(
        session,
        EventClasses.of(Payload.class, session.codec()),
        Params.selection(selection),
        null);
  }

  /** Decodes the data as {@link Read#as} does. */
  public <F> Follow<F> as(Class<F> events) {
    return new Follow<>(session, EventClasses.of(events, session.codec()), params, checkpoint);
  }

  /** Starts at this point, inclusive, unless there is a checkpoint. */
  public Follow<E> from(Point from) {
    return with("from", Params.roundUp(Params.point(from, (String) params.get("stream"))))
        .with("from point", from);
  }

  /**
   * Continues after a checkpoint. If a restore has replaced its history, the subscription throws an
   * {@link io.github.firndb.error.OtherHistoryException}.
   */
  public Follow<E> checkpoint(Checkpoint checkpoint) {
    return checkpoint(checkpoint, null);
  }

  /**
   * Continues after a checkpoint, and also notices a rollback of all disks.
   *
   * @param time what {@link Subscription#checkpointTime()} returned for the checkpoint
   */
  public Follow<E> checkpoint(Checkpoint checkpoint, @Nullable Instant time) {
    Saved saved = new Saved(requireNonNull(checkpoint, "checkpoint"), time);
    return new Follow<>(session, classes, params, saved);
  }

  /** Also delivers an {@link Update.Erased} for each stream that an erasure changes. */
  public Follow<E> erasures() {
    return with("erasures", true);
  }

  /**
   * Continues past events that were truncated or scavenged before they were read, instead of
   * throwing a {@link io.github.firndb.error.MissedException}.
   */
  public Follow<E> acceptMissed() {
    return with("accept-missed", true);
  }

  /**
   * Starts the subscription. From {@link Point#END} or a time, it asks a node at once, so that it
   * misses nothing that is appended after this call. Otherwise it connects when it is iterated.
   */
  public Subscription<E> open() {
    Session operation = session.forOperation();
    var used = new HashMap<>(params);
    if (checkpoint != null) {
      used.remove("from point");
    }
    Call call = Call.get("follow").params(used).param("base64", true).param("wait", "0s");
    Json firstPage = null;
    Instant time = null;
    if (checkpoint != null) {
      call = Subscription.after(checkpoint.checkpoint(), call);
      time = checkpoint.time();
    } else if (params.get("from") instanceof String from && !FIXED_POINT.matcher(from).matches()) {
      firstPage = operation.call(call);
    }
    return new Subscription<>(operation.cancellable(), classes, call, time, firstPage);
  }

  private Follow<E> with(String name, Object value) {
    return new Follow<>(session, classes, Params.with(params, name, value), checkpoint);
  }
}
