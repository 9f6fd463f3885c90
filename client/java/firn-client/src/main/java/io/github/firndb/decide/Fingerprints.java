package io.github.firndb.decide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.github.firndb.CommandId;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.internal.Ids;
import io.github.firndb.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fingerprints of what a command loads and was given, as docs/internals/decisions/command-ids.md
 * defines them. They are keyed by the command id, which no node sees.
 */
final class Fingerprints {
  private static final Pattern UTC_TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d)\\.(\\d*[1-9])?0*Z");

  private Fingerprints() {}

  static UUID ofTarget(CommandId command, Selection target) {
    String text =
        "target[%s,%s,%s,%s]"
            .formatted(
                name(target.stream()),
                name(target.category()),
                name(target.prefix()),
                items(target.query()));
    return Ids.named(command.uuid(), text);
  }

  static UUID ofInput(CommandId command, Json input) {
    return Ids.named(command.uuid(), "input" + canonical(input));
  }

  private static String items(@Nullable Query query) {
    if (query == null || query.items().containsAll(Query.all().items())) {
      return "[]";
    }
    return set(
        query.items().stream()
            .map(item -> "[" + names(item.types()) + "," + names(item.tags()) + "]"));
  }

  private static String name(@Nullable String name) {
    return quoted(name == null ? "" : name);
  }

  private static String names(List<String> names) {
    return set(names.stream().map(Fingerprints::quoted));
  }

  private static String set(Stream<String> forms) {
    return forms.distinct().sorted().collect(joining(",", "[", "]"));
  }

  private static String canonical(Json value) {
    List<String> forms = new ArrayList<>();
    if (value.isObject()) {
      value.asMap().forEach((name, field) -> forms.add(quoted(name) + ":" + canonical(field)));
      return forms.stream().sorted().collect(joining(",", "{", "}"));
    } else if (value.isArray()) {
      value.asList().forEach(item -> forms.add(canonical(item)));
      return "[" + String.join(",", forms) + "]";
    } else if (value.isString()) {
      return quoted(shortenTime(value.asString()));
    } else if (value.isNumber()) {
      BigDecimal number = value.asDecimal().stripTrailingZeros();
      return number.signum() == 0 ? "0" : number.unscaledValue() + "e" + -(long) number.scale();
    }
    return value.toString();
  }

  private static String shortenTime(String text) {
    Matcher time = UTC_TIME.matcher(text);
    if (!time.matches()) {
      return text;
    }
    return time.group(1) + (time.group(2) == null ? "" : "." + time.group(2)) + "Z";
  }

  /** Uses hexadecimal, because languages escape and sort other characters differently. */
  private static String quoted(String text) {
    if (!UTF_8.newEncoder().canEncode(text)) { // getBytes would write a question mark
      throw new IllegalArgumentException("a string has an unpaired surrogate; pass valid Unicode");
    }
    return "\"" + HexFormat.of().formatHex(text.getBytes(UTF_8)) + "\"";
  }
}
