package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Expect;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.append.Appended;
import io.github.firndb.erasure.Erasure;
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
    return switch (value) {
      case Position position -> Json.of(position.value());
      case Revision revision -> Json.of(revision.value());
      case Instant time -> Json.of(time.toString());
      case Duration duration ->
          Json.of(duration.toString().replace("PT", "").toLowerCase(Locale.ROOT));
      case Expect expect -> Json.of(expect.toString());
      case Enum<?> constant -> Json.of(constant.name().toLowerCase(Locale.ROOT));
      case Optional<?> optional -> of(optional.orElse(null));
      case Collection<?> items -> Json.of(items.stream().map(Results::of).toList());
      case Map<?, ?> map -> {
        Json.Builder fields = Json.object();
        map.forEach((name, field) -> fields.put((String) name, of(field)));
        yield fields.build();
      }
      case Appended.Written written -> of(written.revision());
      case Appended appended ->
          fields(appended)
              .put("schedules", of(appended.schedules().values()))
              .put("doomed", of(appended.doomed().keySet()))
              .build();
      case Recurrence rule -> fields(rule).put("every", of(rule.interval())).build();
      case FailedConstraint failed when failed.difference() != null ->
          fields(failed).put("difference", failed.difference().toPlainString()).build();
      case Record record -> fields(record).build();
      case null, default -> Json.of(value);
    };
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
    Erasure.of(error).ifPresent(erasure -> fields.put("erasure", of(erasure)));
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
