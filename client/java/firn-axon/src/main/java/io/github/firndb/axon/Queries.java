package io.github.firndb.axon;

import io.github.firndb.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.axonframework.messaging.core.QualifiedName;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.EventCriterion;

/** Translates Axon's criteria. */
final class Queries {
  private static final int ITEMS_MAX = 256;
  private static final QualifiedName IMPOSSIBLE_TYPE = new QualifiedName("\0");

  private Queries() {}

  /** Returns the query for a read. */
  static Query of(EventCriteria criteria) {
    List<Query> items = items(criteria);
    if (items.size() > ITEMS_MAX) {
      throw new IllegalArgumentException(
          "the read has " + items.size() + " criteria; read at most " + ITEMS_MAX + " at a time");
    }
    return union(items);
  }

  /** Returns queries that together match the criteria, each small enough for one condition. */
  static List<Query> split(EventCriteria criteria) {
    List<Query> items = items(criteria);
    List<Query> queries = new ArrayList<>();
    for (int start = 0; start < items.size(); start += ITEMS_MAX) {
      queries.add(union(items.subList(start, Math.min(start + ITEMS_MAX, items.size()))));
    }
    return queries;
  }

  /** Tells whether an event of this type can match, given the right tags. */
  static boolean acceptsType(EventCriteria criteria, String type) {
    var name = new QualifiedName(type);
    return matchesAll(criteria)
        || criteria.flatten().stream().anyMatch(item -> item.matches(name, item.tags()));
  }

  /** Tells whether {@code whole} has each alternative of {@code part}. */
  static boolean includes(EventCriteria whole, EventCriteria part) {
    return matchesAll(whole) || (!matchesAll(part) && whole.flatten().containsAll(part.flatten()));
  }

  private static List<Query> items(EventCriteria criteria) {
    if (matchesAll(criteria)) {
      return List.of(Query.all());
    }
    return criteria.flatten().stream().map(Queries::item).toList();
  }

  private static boolean matchesAll(EventCriteria criteria) {
    // Neither flatten() nor hasCriteria() shows an "any event" that is one of several alternatives.
    return !criteria.hasCriteria() || criteria.matches(IMPOSSIBLE_TYPE, Set.of());
  }

  private static Query item(EventCriterion criterion) {
    List<String> types = criterion.types().stream().map(QualifiedName::name).toList();
    return Query.of(types, Tags.encode(criterion.tags()));
  }

  private static Query union(List<Query> items) {
    return items.stream().reduce(Query::or).orElseThrow();
  }
}
