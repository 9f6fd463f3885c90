package io.github.firndb.decide;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One event as two calls of a decision have returned it. What differs between them is random or
 * depends on the clock, so a stored event may have anything there.
 */
record DecidedTwice(Content first, Content second) {
  private static final Pattern BEGINS_WITH_DATE =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d($|[T ]\\d\\d:)");
  private static final double YEAR_SECONDS = 366 * 24 * 60 * 60;

  /** Returns nothing if the calls differ in their number of events. */
  static List<DecidedTwice> pairUp(List<Content> first, List<Content> second) {
    if (first.size() != second.size()) {
      return List.of();
    }
    return IntStream.range(0, first.size())
        .mapToObj(i -> new DecidedTwice(first.get(i), second.get(i)))
        .toList();
  }

  /** Compares stream, type and tags. It allows fewer tags, because an erasure drops some. */
  boolean fitsOutline(Content stored) {
    boolean fitsPlace =
        Stream.<Function<Content, String>>of(Content::stream, Content::category, Content::type)
            .allMatch(
                field ->
                    variesOrEquals(field.apply(stored), field.apply(first), field.apply(second)));
    return fitsPlace && countVaryingTags(stored) <= countVaryingTags(first);
  }

  /** Ignores times, since two calls in quick succession may read the same one from the clock. */
  boolean fitsDataExceptTimes(Content stored, Instant recorded) {
    return fits(stored.data(), first.data(), second.data(), value -> isTime(value, recorded));
  }

  boolean fitsData(Content stored) {
    return fits(stored.data(), first.data(), second.data(), value -> false);
  }

  private long countVaryingTags(Content event) {
    return event.tags().stream()
        .distinct()
        .filter(tag -> !first.tags().contains(tag) || !second.tags().contains(tag))
        .count();
  }

  private static boolean fits(
      Object stored, Object one, Object other, Predicate<Object> isIgnored) {
    Map<?, ?> ofOne = children(one);
    Map<?, ?> ofOther = children(other);
    if (ofOne.isEmpty() || !ofOne.keySet().equals(ofOther.keySet())) {
      boolean areIgnored = isIgnored.test(stored) && isIgnored.test(one);
      return areIgnored || variesOrEquals(stored, one, other);
    }
    Map<?, ?> ofStored = children(stored);
    for (Object key : ofOne.keySet()) {
      Object child = ofStored.get(key);
      if (child == null
          || !fits(child, ofOne.get(key), requireNonNull(ofOther.get(key)), isIgnored)) {
        return false;
      }
    }
    return ofStored.size() == ofOne.size();
  }

  private static boolean variesOrEquals(Object stored, Object one, Object other) {
    return !one.equals(other) || one.equals(stored);
  }

  private static Map<?, ?> children(Object value) {
    if (value instanceof List<?> items) {
      return IntStream.range(0, items.size())
          .boxed()
          .collect(Collectors.toMap(index -> index, items::get));
    }
    return value instanceof Map<?, ?> fields ? fields : Map.of();
  }

  /** Takes a number for a Unix time if it is within a year of the event. */
  private static boolean isTime(Object value, Instant recorded) {
    if (value instanceof BigDecimal number) {
      return DoubleStream.of(1, 1e3, 1e6, 1e9)
          .map(perSecond -> number.doubleValue() / perSecond)
          .anyMatch(
              seconds -> Math.abs(seconds - (double) recorded.getEpochSecond()) < YEAR_SECONDS);
    }
    return value instanceof String text && BEGINS_WITH_DATE.matcher(text).lookingAt();
  }
}
