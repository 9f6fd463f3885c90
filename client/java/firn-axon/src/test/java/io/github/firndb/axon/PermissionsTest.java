package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.firndb.error.FirnException;
import io.github.firndb.json.Json;
import io.github.firndb.stream.Limits;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.time.Instant;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionsTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final String REFUSAL = "may not read all streams";

  private final String prefix = newPrefix();
  private final String user = prefix + "user";
  private final FirnEventStorageEngine admin =
      new FirnEventStorageEngine(server.client(), CONVERTER, prefix);

  @BeforeAll
  static void createAdmin() {
    server.server().signIn(createUser("boss --role=admin"));
  }

  @BeforeEach
  void storeTransferInThePayersStream() {
    append(admin, newEvent("a", account(1), account(2)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--allow=read:P",
        "--allow=all:app",
        "--role=read",
        "--allow=read,append --deny=append:P --deny=read:other-"
      })
  void readersOfTheCategorySeeItsEventsAndRemovals(String rules) {
    FirnEventStorageEngine engine = engineWith(rules);
    assertThat(source(engine, account(2)).events()).hasSize(1);
    assertThat(take(engine, null, 1)).hasSize(1);

    server.client().streams().setCategoryLimits(prefix.replace("-", ""), Limits.NONE.maxCount(1));
    assertThatThrownBy(() -> source(engine, account(2))).hasMessageContaining("retention policy");
    server.client().streams().delete(prefix + "account-1");
    assertThatThrownBy(() -> source(engine, account(2))).hasMessageContaining("were removed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--allow=read,append:P --deny=all:Paccount-1",
        "--role=read --deny=read:Paccount-1",
        "--allow=append:P --allow=read:Paccount-2"
      })
  void refusesReadersOfSomeStreams(String rules) {
    FirnEventStorageEngine engine = engineWith(rules);

    assertThatThrownBy(() -> source(engine, account(2))).hasMessageContaining(REFUSAL);
    assertThatThrownBy(() -> take(engine, null, 1)).hasMessageContaining(REFUSAL);
    assertThatThrownBy(() -> engine.tokenAt(Instant.EPOCH).join()).hasMessageContaining(REFUSAL);
  }

  @Test
  void processorStopsWhenItsPermissionsShrink() {
    var stream = engineWith("--allow=read:P").stream(StreamingCondition.startingFrom(null));
    await().atMost(Duration.ofMinutes(2)).until(() -> stream.next().isPresent());
    server.server().run("user", "update", user, "--deny=read:" + prefix + "account-1");
    append(admin, newEvent("hidden", account(1)), newEvent("visible", account(2)));

    assertThatThrownBy(() -> take(stream, 1))
        .cause()
        .isInstanceOfAny(EventStoreException.class, FirnException.class);
  }

  private FirnEventStorageEngine engineWith(String rules) {
    String token = createUser(user + " --force " + rules.replace("P", prefix));
    return new FirnEventStorageEngine(server.client().withToken(token), CONVERTER, prefix);
  }

  private static String createUser(String arguments) {
    String created = server.server().run(("user create " + arguments).split(" "));
    return Json.parse(created).get("token").asString();
  }
}
