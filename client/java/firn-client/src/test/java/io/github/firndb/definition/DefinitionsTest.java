package io.github.firndb.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.firndb.Firn;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class DefinitionsTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  private final Firn db = firn.server().clientBuilder().build();

  @AfterEach
  void closeClient() {
    db.close();
  }

  @Test
  void leavesAloneWhatApplyHasSetOrDeleted(@TempDir Path directory) throws IOException {
    apply(directory, view("pay", "note"));
    assertThat(db.definitions().declareView("pay", view("pay", "note"))).isEqualTo(1);
    assertThatThrownBy(() -> db.definitions().declareView("pay", view("pay", "other")))
        .hasMessageContaining("firn apply manages the view");
    assertThat(db.sql("SELECT note FROM pay").rows()).isEmpty();

    apply(directory, "{view: pay, absent: true}");
    assertThat(db.definitions().declareView("pay", view("pay", "note"))).isEqualTo(2);
    assertThatThrownBy(db.sql("SELECT * FROM pay")::rows).isInstanceOf(NotFoundException.class);
  }

  @Test
  void anOldSourceChangesNothing() {
    assertThat(
            Stream.of("a", "b", "a")
                .map(column -> db.definitions().declareView("till", view("till", column))))
        .containsExactly(1L, 2L, 2L);
  }

  @Test
  void newSourceStopsUntilItIsAccepted() {
    String fold = "{fold: kept, category: kept, on: {Noted: .n += 1}, permanent: %s}";
    db.definitions().declareFold("kept", fold.formatted(true));
    InvalidException refusal =
        catchThrowableOfType(
            InvalidException.class,
            () -> db.definitions().declareFold("kept", fold.formatted(false)));
    String name = refusal.problem().get("unaccepted").asList().getFirst().get("name").asString();
    assertThat(db.definitions().declareFold("kept", fold.formatted(false), name)).isEqualTo(2);
  }

  @Test
  void refusalsAreNotRetriedForever() {
    String schema = "{\"type\":\"Sent\",\"version\":1,\"schema\":{\"type\":\"object\"}}";
    assertThat(db.definitions().declareSchema("sent", schema)).isEqualTo(1);
    assertThatThrownBy(() -> db.definitions().declareSchema("twin", schema))
        .isInstanceOf(FirnException.class);
    assertThatThrownBy(() -> db.definitions().declareFold("none", ""))
        .hasMessageContaining("empty");
  }

  private static String view(String name, String column) {
    return "{view: %s, category: %s, columns: {%s: text}}".formatted(name, name, column);
  }

  private static void apply(Path directory, String source) throws IOException {
    Files.writeString(directory.resolve("all.yaml"), source);
    firn.server().run("apply", directory.toString(), "--yes");
  }
}
