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
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The first page of a result, and the call from which those for further pages derive. */
public record FirstPage(Call call, Json page) {
  private static final Pattern FIXED_POINT = Pattern.compile("@?\\d+");

  /** If more pages follow, fixes {@code at} and starts again, so that all share one position. */
  public FirstPage atOnePosition(Session session, Map<String, Object> params) {
    boolean isFixed = params.get("at") instanceof String at && FIXED_POINT.matcher(at).matches();
    if (isFixed || !page.get("more").asBoolean()) {
      return this;
    }
    Call head = Call.get("head");
    for (String name : List.of("at", "local", "wait-for")) {
      head = head.param(name, params.get(name));
    }
    Position position = new Position(session.call(head).get("position").asLong());
    Call fixed = call.param("at", Params.point(position));
    return new FirstPage(fixed, session.call(fixed));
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
