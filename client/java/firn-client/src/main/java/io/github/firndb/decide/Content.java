package io.github.firndb.decide;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What is compared of a stored or a decided event.
 *
 * @param data a Map, List, String, BigDecimal without trailing zeros, Json for true, false and
 *     null, or a Payload that is not JSON. No data equals an empty object.
 */
record Content(String stream, String type, List<String> tags, Object data) {
  private static final Pattern BEGINS_LIKE_UUID = Pattern.compile("[0-9a-f]{8}-");

  static Content of(Event<Payload> event) {
    return new Content(event.stream(), event.type(), event.tags(), parse(event.data()));
  }

  static Content of(NewEvent event, Codec codec) {
    Payload data =
        event.data() instanceof Payload bytes
            ? bytes
            : event.toJson(codec).find("data").map(Payload::of).orElse(Payload.EMPTY);
    return new Content(event.stream(), event.type(), event.tags(), parse(data));
  }

  /** The beginning of a UUID is no category, and may be a time. */
  String category() {
    int dash = stream.indexOf('-');
    return dash < 0 || BEGINS_LIKE_UUID.matcher(stream).lookingAt()
        ? ""
        : stream.substring(0, dash);
  }

  private static Object parse(Payload payload) {
    try {
      Json json = payload.json();
      return json.isNull() ? Map.of() : valueOf(json);
    } catch (JsonException notJson) {
      return payload;
    }
  }

  private static Object valueOf(Json json) {
    if (json.isObject()) {
      Map<String, Object> fields = new HashMap<>();
      json.asMap().forEach((name, field) -> fields.put(name, valueOf(field)));
      return fields;
    } else if (json.isArray()) {
      List<Object> items = new ArrayList<>();
      json.asList().forEach(item -> items.add(valueOf(item)));
      return items;
    } else if (json.isNumber()) {
      return json.asDecimal().stripTrailingZeros();
    }
    return json.isString() ? json.asString() : json;
  }
}
