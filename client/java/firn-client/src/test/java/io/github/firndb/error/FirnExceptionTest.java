package io.github.firndb.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Expect;
import io.github.firndb.Revision;
import io.github.firndb.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class FirnExceptionTest {
  @Test
  void everyDocumentedKindHasItsClass() throws Exception {
    String page = Files.readString(Path.of("../../../docs/errors.md"));
    var rows =
        Pattern.compile("(?m)^\\| \\d+ \\| \\[(.+?)]\\S+ \\| (\\S+) ")
            .matcher(page)
            .results()
            .toList();
    assertThat(rows).isNotEmpty();
    for (var row : rows) {
      var type = FirnException.fromProblem(Json.of(Map.of("kind", row.group(1)))).getClass();
      FirnException plain = type.getConstructor(String.class).newInstance("what");
      assertThat(plain.kind()).isEqualTo(row.group(1));
      assertThat(plain.retry()).isEqualTo(Retry.parse(row.group(2)));
    }
  }

  @Test
  void laterKindKeepsItsName() {
    var error = FirnException.fromProblem(Json.of(Map.of("kind", "novel", "detail", "what")));
    assertThat(error).isExactlyInstanceOf(FirnException.class).hasMessage("what");
    assertThat(error.kind()).isEqualTo("novel");
  }

  @Test
  void conflictHasItsDetails() {
    var error =
        (ConflictException)
            FirnException.fromProblem(
                Json.of(
                    Map.of("kind", "conflict", "stream", "a-1", "expected", "none", "actual", 3)));
    assertThat(error.stream()).isEqualTo("a-1");
    assertThat(error.expected()).isEqualTo(Expect.NONE);
    assertThat(error.actual()).isEqualTo(new Revision(3));
    assertThat(error.condition()).isNull();
  }
}
