package io.github.firndb.internal;

import static java.util.Objects.requireNonNull;

import io.github.firndb.Payload;
import io.github.firndb.append.NewEvent;
import io.github.firndb.codec.Codec;
import io.github.firndb.json.Json;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a new event with a stored one by value, and rewrites it with the stored bytes.
 *
 * <p>Equal values can have other bytes: maps and sets iterate in another order in the next JVM, and
 * other languages write numbers and times with other trailing zeros.
 */
record StoredForm(NewEvent event, Json encoded, Codec codec) {
  static final Json NO_FIELDS = Json.object().build();

  private static final Pattern UTC_TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d)\\.(\\d{0,9}?)0*Z");

  /** Reports whether the stored event has this one's type, version and data. */
  boolean hasContentOf(Json stored) {
    if (!encoded.get("type").equals(stored.get("type")) || version(encoded) != version(stored)) {
      return false;
    }
    Payload data = payload(stored, "data");
    if (event.data() instanceof Payload bytes) {
      return bytes.equals(data);
    }
    return Events.tryJson(data).map(this::hasData).orElse(false);
  }

  /** Returns this event with the stored one's content, and its tags and metadata if they agree. */
  Json writtenLike(Json stored) {
    Json.Builder form =
        encoded.toBuilder()
            .put("type", stored.get("type"))
            .put("schema", stored.find("schema").orElse(null));
    putBytes(form, "data", stored);
    if (!encoded.has("content_type")) {
      form.put("content_type", "application/json");
    }
    if (Set.copyOf(event.tags()).equals(Set.copyOf(Events.tagsOf(stored)))) {
      form.put("tags", stored.find("tags").orElse(null));
    }
    Json metadata = metadata(stored);
    Json traced = Tracing.withTrace(metadata(encoded), Tracing.traceOf(metadata));
    if (encoded.find("metadata").isPresent() && isSame(traced, metadata, /* strict= */ true)) {
      putBytes(form, "metadata", stored);
    }
    return form.build();
  }

  static long version(Json event) {
    return Math.max(1, event.find("schema").map(Json::asLong).orElse(0L));
  }

  static Json metadata(Json event) {
    return Events.tryJson(payload(event, "metadata")).orElse(Json.NULL);
  }

  private boolean hasData(Json stored) {
    Json data = encoded.find("data").orElse(Json.NULL);
    if (isSame(data, stored, /* strict= */ true)) {
      return true;
    }
    if (!event.isTyped()) {
      return false;
    }
    if (stored.isNull()) {
      return data.equals(NO_FIELDS);
    }
    // Only the class knows which arrays are sets, and which strings are times.
    return isSame(data, stored, /* strict= */ false) && decodesToEqual(data, stored);
  }

  private boolean decodesToEqual(Json data, Json stored) {
    Class<?> type = requireNonNull(event.data()).getClass();
    try {
      return Values.areSame(
          codec.decode(data.toBytes(), type), codec.decode(stored.toBytes(), type));
    } catch (IllegalArgumentException incomparable) {
      return false;
    }
  }

  private static boolean isSame(Json first, Json second, boolean strict) {
    return canonical(first, strict).equals(canonical(second, strict));
  }

  private static String canonical(Json value, boolean strict) {
    if (value.isObject()) {
      return value.asMap().entrySet().stream()
          .map(field -> Json.of(field.getKey()) + ":" + canonical(field.getValue(), strict))
          .sorted()
          .collect(Collectors.joining(",", "{", "}"));
    }
    if (value.isArray()) {
      Stream<String> items = value.asList().stream().map(item -> canonical(item, strict));
      return (strict ? items : items.sorted()).collect(Collectors.joining(",", "[", "]"));
    }
    if (value.isString() && !strict) {
      Matcher time = UTC_TIME.matcher(value.asString());
      if (time.matches()) {
        return '"' + time.group(1) + (time.group(2).isEmpty() ? "" : "." + time.group(2)) + "Z\"";
      }
    }
    return value.isNumber() ? value.asDecimal().stripTrailingZeros().toString() : value.toString();
  }

  private static void putBytes(Json.Builder form, String field, Json stored) {
    form.put(field, null)
        .put(field + "_base64", Base64.getEncoder().encodeToString(payload(stored, field).bytes()));
  }

  private static Payload payload(Json event, String field) {
    return event
        .find(field + "_base64")
        .map(Events::payload)
        .or(() -> event.find(field).map(Payload::of))
        .orElse(Payload.EMPTY);
  }
}
