package io.github.firndb.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.Warning;
import io.github.firndb.error.FirnException;
import io.github.firndb.error.NotFoundException;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class DefinitionsTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  private final List<Warning> warnings = new CopyOnWriteArrayList<>();
  private final Firn db = firn.server().clientBuilder().onWarning(warnings::add).build();

  @AfterEach
  void closeClient() {
    db.close();
  }

  @Test
  void leavesAloneWhatApplyHasSetOrDeleted(@TempDir Path directory) throws IOException {
    apply(directory, view("pay", "note"));
    assertThat(db.definitions().declareView("pay", view("pay", "old"))).isEqualTo(1);
    assertThat(db.sql("SELECT note FROM pay").rows()).isEmpty();

    apply(directory, "{view: pay, absent: true}");
    assertThat(db.definitions().declareView("pay", view("pay", "old"))).isEqualTo(2);
    assertThatThrownBy(db.sql("SELECT * FROM pay")::rows).isInstanceOf(NotFoundException.class);
    assertThat(warnings).extracting(Warning::kind).containsOnly("managed_definition");
  }

  @Test
  void warnsWhenAnOldSourceReturns() {
    assertThat(
            Stream.of("a", "b", "a")
                .map(column -> db.definitions().declareView("till", view("till", column))))
        .containsExactly(1L, 2L, 3L);
    assertThat(warnings)
        .singleElement()
        .extracting(Warning::message)
        .asString()
        .contains("source of version 1");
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
