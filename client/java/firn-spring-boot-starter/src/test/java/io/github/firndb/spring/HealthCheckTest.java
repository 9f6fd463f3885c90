package io.github.firndb.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.append.NewEvent;
import io.github.firndb.group.Delivery;
import io.github.firndb.group.Group;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class HealthCheckTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final String BOOT_3 = "org.springframework.boot.actuate";
  private static final String BOOT_4 = "org.springframework.boot.health";
  private static String token = "";

  private final ApplicationContextRunner application =
      Applications.connectedTo(server.url())
          .withPropertyValues("firn.token=" + token, "firn.health.timeout=1m");

  @BeforeAll
  static void requireUsers() {
    token = createUser("boss", "--role=admin");
    server.server().signIn(token);
  }

  @Test
  void isDownWhileTheTokenFileHasRejectedToken(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("token"), "\uFEFF" + createUser("ann", "--allow=read:a-") + "\n");
    application
        .withPropertyValues("firn.token=", "firn.token-file=" + file)
        .run(
            context -> {
              assertThat(health(context).getStatus()).isEqualTo(Status.UP);
              server.server().run("user", "suspend", "ann");
              assertDown(context, "UnauthenticatedException");
              Files.writeString(file, "\uFEFF" + token + "\r\n", StandardCharsets.UTF_16LE);
              assertThat(health(context).getStatus()).isEqualTo(Status.UP);
            });
  }

  @Test
  void isDownWithoutAnswerAndLeavesNoThread() throws IOException {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      Applications.connectedTo("http://127.0.0.1:" + silent.getLocalPort())
          .withPropertyValues("firn.health.timeout=100ms", "firn.timeout=1h")
          .run(
              context -> {
                assertDown(context, "no answer within 100 ms");
                await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                        () ->
                            assertThat(Thread.getAllStackTraces().keySet())
                                .map(Thread::getName)
                                .doesNotContain("firn-health"));

                Thread.currentThread().interrupt();
                assertDown(context, "interrupted");
                assertThat(Thread.interrupted()).isTrue();
              });
    }
  }

  static class Mailer {
    @FirnWorker(group = "mails")
    void send(Delivery<Payload> delivery) {}
  }

  @Test
  void isDownUntilFailedWorkerRecovers() {
    application
        .withBean(Mailer.class)
        .run(
            context -> {
              await()
                  .atMost(Duration.ofMinutes(1))
                  .untilAsserted(() -> assertDown(context, "failedWorkers={mails="));
              context.getBean(Firn.class).groups().declare(Group.named("mails").category("mail"));
              Firn firn = context.getBean(Firn.class);
              firn.append(NewEvent.of("mail-1", "Queued"));
              assertThat(firn.groups().waitFor("mails")).isZero();
              await()
                  .atMost(Duration.ofMinutes(1))
                  .until(() -> health(context).getStatus(), Status.UP::equals);
            });
  }

  @Test
  void usesTheClassesOfBoot3() {
    application
        .withClassLoader(new FilteredClassLoader(BOOT_4))
        .run(
            context -> {
              var indicator =
                  context.getBean(org.springframework.boot.actuate.health.HealthIndicator.class);
              assertThat(indicator.health().getStatus()).hasToString("UP");
            });
  }

  @Test
  void isAbsentWithoutActuatorOrIfDisabled() {
    for (var runner :
        List.of(
            application.withClassLoader(new FilteredClassLoader(BOOT_3, BOOT_4)),
            application.withPropertyValues("management.health.firn.enabled=false"),
            application.withPropertyValues("management.health.defaults.enabled=false"))) {
      runner.run(
          context ->
              assertThat(context).hasSingleBean(Firn.class).doesNotHaveBean("firnHealthIndicator"));
    }
  }

  private static String createUser(String name, String permissions) {
    return Json.parse(server.server().run("user", "create", name, permissions))
        .get("token")
        .asString();
  }

  private static void assertDown(ApplicationContext context, String detail) {
    Health health = health(context);
    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
    assertThat(health.getDetails().toString()).contains(detail);
  }

  private static Health health(ApplicationContext context) {
    return Objects.requireNonNull(context.getBean(HealthIndicator.class).health());
  }
}
