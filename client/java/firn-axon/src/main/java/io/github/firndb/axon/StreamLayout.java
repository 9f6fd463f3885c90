package io.github.firndb.axon;

import io.github.firndb.Firn;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.eventstreaming.Tag;
import org.jspecify.annotations.Nullable;

/**
 * Assigns Axon's events, which have no stream, to streams.
 *
 * @param prefix a category and its dash, so that no prefix can be the start of another
 * @param keys the tag keys that name streams, in order of preference, or null for all keys
 */
record StreamLayout(String prefix, @Nullable List<String> keys) {
  private static final Pattern PREFIX = Pattern.compile("\\w[\\w.]{0,99}-");

  StreamLayout {
    if (!PREFIX.matcher(prefix).matches()) {
      throw new IllegalArgumentException(
          "the stream prefix \""
              + prefix
              + "\" is not valid; use up to 100 letters, digits, dots and underscores, and"
              + " then one dash, as in \"bank-\"");
    }
  }

  String category() {
    return prefix.substring(0, prefix.length() - 1);
  }

  /** Must follow each read, because Firn leaves out the streams that the user may not read. */
  void checkReadable(Firn firn) {
    if (!firn.streams().mayReadAll(prefix)) {
      throw new EventStoreException(
          "the user may not read all streams under "
              + prefix
              + ", so Axon would miss events; allow read:"
              + prefix
              + " and deny no part of it");
    }
  }

  Selection select(Query query) {
    return Selection.category(category()).matching(query);
  }

  /** Returns the stream for an event with exactly these tags. */
  String streamOf(Set<Tag> tags) {
    return prefix
        + tags.stream()
            .filter(tag -> rank(tag) >= 0)
            .min(
                Comparator.comparingInt(this::rank)
                    .thenComparing(Tag::key)
                    .thenComparing(Tag::value))
            .map(tag -> Tags.encode(tag, '-'))
            .orElse("events");
  }

  private int rank(Tag tag) {
    return keys == null ? 0 : keys.indexOf(tag.key());
  }
}
