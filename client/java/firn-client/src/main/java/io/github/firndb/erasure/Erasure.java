package io.github.firndb.erasure;

import io.github.firndb.Position;
import io.github.firndb.error.FirnException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The record of an erasure, or what a dry run would change.
 *
 * @param id null in a dry run
 * @param finished null while the erasure is in progress, and in a dry run
 * @param through later events are not erased
 * @param events how many events are changed
 * @param schedules how many schedules are changed
 * @param streamCount how many streams a dry run would change, or stream prefixes have erased
 * @param unruled the subject's events that stay, because no rule covers them
 * @param unattributed streams whose snapshots stay, although they may hold the values
 * @param findings signs that personal data remains
 * @param incomplete whether personal data remains, and nobody has accepted that
 * @param checked whether the node has looked for findings, which earlier releases did not
 * @param repeated whether the erasure already existed
 * @param purged whether every node has removed the values from its files
 * @param backupsUntil when the last continuous backup with the values expires
 * @param otherHistories histories in the bucket that may hold the values, and never expire
 * @param streams in a dry run, the first 100 streams that would change
 * @param needsForce in a dry run, streams whose snapshots cover hidden events
 * @param sharedEvents in a dry run, the events of others that would be changed or cancelled
 * @param matches in a dry run, the streams under each stream prefix
 * @param nearMisses in a dry run, streams with similar names that would stay
 * @param unhandled in a dry run, the groups that have yet to handle some of the events
 * @param groupsChecked whether the node has looked for such groups
 */
public record Erasure(
    @Nullable UUID id,
    @Nullable String stream,
    @Nullable String subject,
    @Nullable String prefix,
    List<String> streamPrefixes,
    @Nullable String actor,
    @Nullable Instant requested,
    @Nullable Instant finished,
    Position through,
    long events,
    long schedules,
    long streamCount,
    List<TypeCount> types,
    List<TypeCount> unruled,
    List<String> unattributed,
    List<Finding> findings,
    boolean incomplete,
    boolean checked,
    boolean repeated,
    boolean purged,
    List<Node> nodes,
    @Nullable Instant backupsUntil,
    List<UUID> otherHistories,
    List<String> streams,
    List<String> needsForce,
    long sharedEvents,
    List<PrefixCount> matches,
    List<PrefixCount> nearMisses,
    List<GroupCount> unhandled,
    boolean groupsChecked) {
  /** Copies the lists. */
  public Erasure {
    streamPrefixes = List.copyOf(streamPrefixes);
    types = List.copyOf(types);
    unruled = List.copyOf(unruled);
    unattributed = List.copyOf(unattributed);
    findings = List.copyOf(findings);
    nodes = List.copyOf(nodes);
    otherHistories = List.copyOf(otherHistories);
    streams = List.copyOf(streams);
    needsForce = List.copyOf(needsForce);
    matches = List.copyOf(matches);
    nearMisses = List.copyOf(nearMisses);
    unhandled = List.copyOf(unhandled);
  }

  /** Returns the record of an erasure that has failed, or the plan of one that was refused. */
  public static Optional<Erasure> of(FirnException failure) {
    return failure.problem().find("erasure").map(ErasureParser::parse);
  }

  /** The events of one stored type, and the fields that are replaced in any of them. */
  public record TypeCount(String type, long events, List<String> fields) {
    /** Copies the fields. */
    public TypeCount {
      fields = List.copyOf(fields);
    }
  }

  /**
   * A sign that personal data of a subject remains. It holds no values.
   *
   * @param kind such as {@code unmatched_path} or {@code value_remains}; releases may add kinds
   * @param positions those of the first 10 events
   */
  public record Finding(
      String kind,
      @Nullable String type,
      @Nullable String path,
      @Nullable String detail,
      long events,
      List<Position> positions) {
    /** Copies the positions. */
    public Finding {
      positions = List.copyOf(positions);
    }
  }

  /** A node, and when it confirmed that its files are clean, if it has. */
  public record Node(String id, @Nullable Instant purged) {}

  /** The number of streams whose names start with a prefix. */
  public record PrefixCount(String prefix, long streams) {}

  /**
   * The events that would change before a consumer group has handled them.
   *
   * @param group null if the caller may not see it
   * @param parked how many of these events are parked
   */
  public record GroupCount(@Nullable String group, long events, long parked) {}
}
