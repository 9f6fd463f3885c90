package io.github.firndb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.error.InvalidException;
import io.github.firndb.group.Group;
import io.github.firndb.group.Idle;
import io.github.firndb.group.RetryAfterException;
import io.github.firndb.json.Json;
import io.github.firndb.schedule.Due;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class FirnServerTest {
  private static final Duration DAY = Duration.ofDays(1);

  @RegisterExtension
  static final FirnExtension firn = new FirnExtension(FirnServer.options().testClock());

  @Test
  void advanceFiresSchedulesOnTimeAndJumpFiresThemLate(FirnServer server, Firn client) {
    Instant start = server.now();
    for (int days : List.of(3, 15)) {
      client.append(
          SetSchedule.of(
              "hold/" + days, Due.in(Duration.ofDays(days)), NewEvent.of("hold-1", "Ended")));
    }
    assertThat(ChronoUnit.DAYS.between(start, server.advance(Duration.ofDays(14)))).isEqualTo(14);
    server.jump(Duration.ofDays(6));
    assertThat(client.read("hold-1").toList())
        .map(event -> ChronoUnit.DAYS.between(start, event.time()))
        .containsExactly(3L, 20L);
    assertThatThrownBy(() -> server.advance(DAY.negated())).isInstanceOf(InvalidException.class);
  }

  @Test
  void workersKeepUpWithTheClock(FirnServer server, Firn client) {
    client.groups().declare(Group.named("pay").category("payout").maxAttempts(3));
    client.append(NewEvent.of("payout-1", "Requested"));
    client
        .groups()
        .work(
            "pay",
            delivery -> {
              throw new RetryAfterException(DAY);
            });
    assertThat(server.waitUntilIdle("pay").nextRetry())
        .isAfter(server.now().plus(Duration.ofHours(23)));
    server.advance(Duration.ofDays(3), "pay");
    assertThat(server.waitUntilIdle("pay")).isEqualTo(new Idle(1, 0, null));
  }

  @Test
  void appliesDefinitionsAndSignsIn(@TempDir Path definitions) throws IOException {
    Files.writeString(definitions.resolve("mail.yaml"), "group: mail\ncategory: letter\n");
    try (var server = FirnServer.start(FirnServer.options().definitions(definitions))) {
      String token =
          Json.parse(server.run("user", "create", "boss", "--role=admin")).get("token").asString();
      assertThatIllegalStateException()
          .isThrownBy(() -> server.run("group", "list"))
          .withMessageContaining("status 8");
      server.signIn(token);
      assertThat(server.run("group", "list")).contains("mail");
      assertThat(server.waitUntilIdle("mail").parked()).isZero();
      assertThatThrownBy(() -> server.advance(DAY)).hasMessageContaining("--test-clock");
    }
  }

  @Test
  void failedStartSaysWhyAndLeavesNoProcess(@TempDir Path definitions) throws IOException {
    String port = firn.server().addr().replaceFirst(".*:", "");
    assertThatThrownBy(() -> FirnServer.start(FirnServer.options().flags("--port", port)))
        .hasMessageContaining("in use");
    Files.writeString(definitions.resolve("bad.yaml"), "group: [");
    String marker = "--http-host=failed-start.test,127.0.0.1";
    assertThatThrownBy(
            () -> FirnServer.start(FirnServer.options().definitions(definitions).flags(marker)))
        .hasMessageContaining("bad.yaml");
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").contains(marker));
  }
}
