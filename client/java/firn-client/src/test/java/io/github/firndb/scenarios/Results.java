package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Expect;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.append.Appended;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.ConstraintException;
import io.github.firndb.error.FailedConstraint;
import io.github.firndb.error.FirnException;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Recurrence;
import io.github.firndb.schedule.Schedule;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives results the names of the HTTP API, and compares them with a step's expectation. */
final class Results {
  private Results() {}

  static void assertMatches(Json got, Json want, String path) {
    if (want.isObject()) {
      assertThat(got.asMap().keySet()).as(path).containsAll(want.asMap().keySet());
      want.asMap().forEach((name, field) -> assertMatches(got.get(name), field, path + "." + name));
    } else if (want.isArray()) {
      assertThat(got.asList()).as(path).hasSameSizeAs(want.asList());
      for (int i = 0; i < want.asList().size(); i++) {
        assertMatches(got.get(i), want.get(i), path + "[" + i + "]");
      }
    } else {
      assertThat(got).as(path).isEqualTo(want);
    }
  }

  static Json of(@Nullable Object value) {
    if (value instanceof Position position) {
      return Json.of(position.value());
    } else if (value instanceof Revision revision) {
      return Json.of(revision.value());
    } else if (value instanceof Instant time) {
      return Json.of(time.toString());
    } else if (value instanceof Duration duration) {
      return Json.of(duration.toString().replace("PT", "").toLowerCase(Locale.ROOT));
    } else if (value instanceof Expect expect) {
      return Json.of(expect.toString());
    } else if (value instanceof Enum<?> constant) {
      return Json.of(constant.name().toLowerCase(Locale.ROOT));
    } else if (value instanceof Optional<?> optional) {
      return of(optional.orElse(null));
    } else if (value instanceof Collection<?> items) {
      return Json.of(items.stream().map(Results::of).toList());
    } else if (value instanceof Map<?, ?> map) {
      Json.Builder fields = Json.object();
      map.forEach((name, field) -> fields.put((String) name, of(field)));
      return fields.build();
    } else if (value instanceof Appended.Written written) {
      return of(written.revision());
    } else if (value instanceof Appended appended) {
      return fields(appended)
          .put("schedules", of(appended.schedules().values()))
          .put("doomed", of(appended.doomed().keySet()))
          .build();
    } else if (value instanceof Recurrence rule) {
      return fields(rule).put("every", of(rule.interval())).build();
    } else if (value instanceof FailedConstraint failed && failed.difference() != null) {
      return fields(failed).put("difference", failed.difference().toPlainString()).build();
    }
    return value instanceof Record record ? fields(record).build() : Json.of(value);
  }

  static Json ofError(FirnException error) {
    Json.Builder fields =
        Json.object()
            .put("kind", error.kind())
            .put("retry", of(error.retry()))
            .put("final", error.isFinal())
            .put("stream", error.stream());
    if (error instanceof ConflictException conflict) {
      fields
          .put("expected", of(conflict.expected()))
          .put("actual", of(conflict.actual()))
          .put("condition", of(conflict.condition()));
    } else if (error instanceof ConstraintException rejected) {
      fields.put("constraint", of(rejected.constraint()));
    }
    return fields.build();
  }

  private static Json.Builder fields(Record record) {
    Json.Builder fields = Json.object();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      Object value;
      try {
        value = component.getAccessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
      if (value instanceof Schedule || value instanceof Recurrence) { // HTTP does not nest these
        of(value).asMap().forEach(fields::put);
      } else {
        fields.put(
            component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT), of(value));
      }
    }
    return fields;
  }
}
