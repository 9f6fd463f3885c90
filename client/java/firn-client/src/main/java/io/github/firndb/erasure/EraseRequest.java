package io.github.firndb.erasure;

import static java.util.Objects.requireNonNull;

import io.github.firndb.CommandId;
import io.github.firndb.internal.Names;
import io.github.firndb.json.Json;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to erase, and how. Each option returns a copy.
 *
 * <p>The factory fixes which data is erased, and refuses null and empty names, so that a missing
 * value cannot widen an erasure.
 */
public final class EraseRequest {
  final Json body;
  final @Nullable CommandId id;

  private EraseRequest(Json.Builder body, @Nullable CommandId id) {
    this.body = body.build();
    this.id = id;
  }

  /** Erases the content of a stream's events, tombstones it, and cancels its schedules. */
  public static EraseRequest ofStream(String stream) {
    return of("stream", Names.require(stream, "stream name"));
  }

  /** Erases the personal fields in all events that have a tag, such as {@code customer:78}. */
  public static EraseRequest ofSubject(String subject) {
    return of("subject", Names.require(subject, "subject"));
  }

  /** Erases a subject only in the streams whose names start with a prefix, such as a tenant's. */
  public static EraseRequest ofSubject(String subject, String prefix) {
    return ofSubject(subject).with("prefix", Names.require(prefix, "prefix"));
  }

  /** Removes a tenant: erases every stream whose name starts with one of the prefixes. */
  public static EraseRequest ofStreamPrefixes(String... prefixes) {
    return ofStreamPrefixes(List.of(prefixes));
  }

  /** Removes a tenant: erases every stream whose name starts with one of the prefixes. */
  public static EraseRequest ofStreamPrefixes(Collection<String> prefixes) {
    if (prefixes.isEmpty()) {
      throw new IllegalArgumentException("there are no stream prefixes; pass at least one");
    }
    return of("stream_prefixes", Names.requireAll(prefixes, "stream prefix"));
  }

  /** Also waits while the nodes remove the data from their files. Check {@link Erasure#purged}. */
  public EraseRequest purge() {
    return with("purge", true);
  }

  /**
   * Also changes other people's or tenants' data, and lets states lose hidden events which only a
   * snapshot covers. With stream prefixes, it also accepts one that matches nothing, is a whole
   * category, or ends in a letter or digit.
   */
  public EraseRequest force() {
    return with("force", true);
  }

  /** Succeeds although personal data seems to remain, as after a false alarm. */
  public EraseRequest acceptFindings() {
    return with("accept_findings", true);
  }

  /** Sets an id, so that a second call returns the first one's erasure, unless that has failed. */
  public EraseRequest id(CommandId id) {
    return new EraseRequest(body.toBuilder(), requireNonNull(id, "id"));
  }

  private static EraseRequest of(String field, Object value) {
    return new EraseRequest(Json.object().put(field, value), null);
  }

  private EraseRequest with(String field, Object value) {
    return new EraseRequest(body.toBuilder().put(field, value), id);
  }
}
