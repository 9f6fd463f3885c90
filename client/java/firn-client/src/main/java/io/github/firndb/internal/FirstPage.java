package io.github.firndb.internal;

import io.github.firndb.Position;
import io.github.firndb.error.ConflictException;
import io.github.firndb.internal.http.Call;
import io.github.firndb.internal.http.Session;
import io.github.firndb.json.Json;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The first page of a result, and the call from which those for further pages derive. */
public record FirstPage(Call call, Json page) {
  private static final Pattern FIXED_POINT = Pattern.compile("@?\\d+");
  private static final Pattern ABSOLUTE_TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT.*Z");

  /**
   * If more pages follow, fixes {@code at}, so that all share one position. It fetches this page
   * again only if it cannot tell the page's position.
   */
  public FirstPage atOnePosition(Session session, Map<String, Object> params) {
    String at = (String) params.getOrDefault("at", "end");
    if (FIXED_POINT.matcher(at).matches() || !page.get("more").asBoolean()) {
      return this;
    }
    Optional<Long> head = page.find("head").map(Json::asLong); // absent without a pin
    if (head.isPresent() && at.equals("end")) {
      return new FirstPage(callAt(head.get()), page);
    }
    Call lookUp = Call.get("head");
    for (String name : List.of("at", "local", "wait-for")) {
      lookUp = lookUp.param(name, params.get(name));
    }
    long position = session.call(lookUp).get("position").asLong();
    if (head.isPresent() && ABSOLUTE_TIME.matcher(at).matches()) {
      return new FirstPage(callAt(Math.min(position, head.get())), page);
    }
    return new FirstPage(callAt(position), session.call(callAt(position)));
  }

  private Call callAt(long position) {
    return call.param("at", Params.point(new Position(position)));
  }

  /** Makes a node answer for further pages as of the first, or with a conflict. */
  public FirstPage pinned() {
    if (page.get("more").asBoolean() && !page.has("pin")) {
      throw new ConflictException("events were removed during the read; read them again");
    }
    return new FirstPage(call.param("pin", page.find("pin").orElse(null)), page);
  }

  /** Returns the items of all pages of a listing that continues with {@code after}. */
  public Stream<Json> listAll(Session session, String field) {
    Iterator<Json> all =
        new Iterator<>() {
          private Json current = page;
          private Iterator<Json> items = page.get(field).asList().iterator();

          @Override
          public boolean hasNext() {
            while (!items.hasNext() && current.get("more").asBoolean()) {
              current = session.call(call.param("after", current.get("next").asString()));
              items = current.get(field).asList().iterator();
            }
            return items.hasNext();
          }

          @Override
          public Json next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return items.next();
          }
        };
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(all, Spliterator.ORDERED), false);
  }
}
