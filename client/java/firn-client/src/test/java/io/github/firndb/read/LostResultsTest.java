package io.github.firndb.read;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.append.Check;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Unless;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.group.Group;
import io.github.firndb.group.Redelivery;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A result that a restore has lost is refused as a point in time. One that has survived is not. */
class LostResultsTest {
  private static final String STREAM = "order-1";
  private static final String COUNT = "SELECT count(*) FROM events";

  @Test
  void onlyLostResultsAreRefused(@TempDir Path dir) throws IOException, InterruptedException {
    List<Position> survived;
    List<Position> lost;
    try (FirnServer before = FirnServer.start()) {
      before.client().groups().declare(Group.named("idle").category("other"));
      survived = results(before.client());
      before.run("backup", "create", dir + "/backup");
      append(before.client(), "filler-1", 100);
      lost = results(before.client());
      before.run("restore", dir + "/backup", "--to=" + dir + "/up/n1");
    }
    String binary = requireNonNull(System.getenv("FIRN_BIN"), "FIRN_BIN");
    var up = new ProcessBuilder(binary, "up", "--dir=" + dir + "/up", "--nodes=1", "--port=0");
    up.command().addAll(List.of("--stop-on-stdin-close", "--output=json"));
    Process node = up.start();
    try (Firn firn = Firn.create(urlOf(node))) {
      append(firn, STREAM, 1);
      assertOnlyLostAreRefused(firn, survived, lost);
      append(firn, STREAM, 200);
      assertOnlyLostAreRefused(firn, survived, lost);

      var bare = new Position(lost.getFirst().value());
      assertThat(bare).isEqualTo(lost.getFirst()).hasSameHashCodeAs(lost.getFirst());
      assertThat(firn.head(bare).position()).isEqualTo(bare);
    } finally {
      node.getOutputStream().close();
      node.waitFor();
    }
  }

  private static String urlOf(Process node) throws IOException {
    String line = requireNonNull(node.inputReader().readLine(), "the node has ended");
    return "http://" + Json.parse(line).get("http").asString();
  }

  private static Position append(Firn firn, String stream, int count) {
    NewEvent event = NewEvent.of(stream, "Placed", Json.object().build());
    return firn.append(Collections.nCopies(count, event)).position();
  }

  private static List<Position> results(Firn firn) {
    return List.of(
        append(firn, STREAM, 1),
        firn.append(Check.of(STREAM, Expect.EXISTS)).position(),
        firn.read(STREAM).toList().getLast().position(),
        firn.streams().state(STREAM).get().position(),
        firn.sql(COUNT).rows().position(),
        firn.head().position());
  }

  private static void assertOnlyLostAreRefused(
      Firn firn, List<Position> survived, List<Position> lost) {
    List<Consumer<Position>> calls =
        List.of(
            point -> firn.read(STREAM).at(point).toList(),
            point -> firn.read(STREAM).from(point).toList(),
            point -> firn.read(STREAM).waitFor(point).toList(),
            point -> followFrom(firn, point),
            point -> firn.streams().state(STREAM).at(point).get(),
            point -> firn.streams().state(STREAM).waitFor(point).get(),
            point -> firn.streams().list(Selection.all()).at(point).toList(),
            firn::head,
            firn::localHead,
            point -> firn.sql(COUNT).at(point).rows(),
            point -> firn.sql(COUNT).waitFor(point).rows(),
            point -> firn.append(Unless.matches(Query.tags("never:1")).after(point)),
            point -> firn.groups().waitFor("idle", point),
            point -> firn.groups().redeliverDryRun("idle", Redelivery.select().to(point)),
            point -> firn.groups().declare(Group.named("g" + UUID.randomUUID()).from(point)));
    for (Consumer<Position> call : calls) {
      survived.forEach(call);
      for (Position point : lost) {
        assertThatThrownBy(() -> call.accept(point), "call %d", calls.indexOf(call))
            .isInstanceOf(OtherHistoryException.class);
      }
    }
  }

  private static void followFrom(Firn firn, Position point) {
    try (var subscription = firn.follow(Selection.all()).from(point).open()) {
      subscription.iterator().next();
    }
  }
}
