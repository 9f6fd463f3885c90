package io.github.firndb.codec;

import io.github.firndb.json.Json;
import io.github.firndb.json.JsonException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The place of a problem in the data, as field names and array indexes. */
record FieldPath(List<String> steps) {
  CodecException failure(String problem, @Nullable Throwable cause) {
    String pointer =
        steps.stream()
            .map(step -> "/" + step.replace("~", "~0").replace("/", "~1"))
            .collect(Collectors.joining());
    return new CodecException(pointer, problem, cause);
  }

  /** Explains a mismatch without Jackson's message, which quotes values that may be personal. */
  CodecException mismatch(
      byte[] data, @Nullable Class<?> expected, ClassRules rules, Class<?> type) {
    String notNullable = rules.notNullable(type) + rules.hint(type);
    Json value;
    try {
      value = Json.parse(data);
    } catch (JsonException e) {
      return new CodecException("", String.valueOf(e.getMessage()));
    }
    for (String step : steps) {
      if (value.has(step)) {
        value = value.get(step);
      } else if (value.isObject()) {
        return failure("the field is missing, and is " + notNullable, null);
      } else if (value.isArray() && isIndex(step, value.asList())) {
        value = value.get(Integer.parseInt(step));
      }
    }
    if (value.isNull()) {
      return failure("the value is null, but is " + notNullable, null);
    } else if (expected == null) {
      return failure("the value does not fit", null);
    } else if (expected.isEnum()) {
      return failure("expected one of " + Arrays.toString(expected.getEnumConstants()), null);
    }
    return failure("the value does not fit " + expected.getSimpleName() + rules.hint(type), null);
  }

  private static boolean isIndex(String step, List<Json> items) {
    return step.matches("[0-9]{1,9}") && Integer.parseInt(step) < items.size();
  }
}
