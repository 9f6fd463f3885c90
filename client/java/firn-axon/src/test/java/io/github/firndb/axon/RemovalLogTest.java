package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.Tag;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovalLogTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final Tag MAIL = new Tag("mail", "ann@example.com");

  private final Firn firn = server.client();
  private final String prefix = newPrefix();
  private final String category = prefix.replace("-", "");
  private final FirnEventStorageEngine engine = new FirnEventStorageEngine(firn, CONVERTER, prefix);

  @BeforeEach
  void storeTransferInThePayersStream() {
    append(
        engine,
        newEvent("{\"name\":\"Ann\"}", account(1), account(2), MAIL),
        newEvent("{\"name\":\"Ann\"}", account(1)));
    assertThat(source(engine, account(2)).events()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete S",
        "delete S --tombstone --yes",
        "truncate S --before 1 --yes",
        "limit S --max-count 1",
        "limit --category C --max-count 1",
        "erase --stream S --yes"
      })
  void refusesRemovalsFromOtherStreams(String command) {
    run(command);
    assertRefused(engine, account(2));

    run("scavenge");
    assertRefused(new FirnEventStorageEngine(firn, CONVERTER, prefix), account(2));
    assertRefused(engine.withRemovalsAcceptedUntil(Instant.EPOCH), account(2));
    assertThat(source(acceptAsAdvised(), account(2)).events()).isEmpty();
  }

  @Test
  void acceptsNoLaterRemoval() {
    run("truncate S --before 1 --yes");
    FirnEventStorageEngine accepting = acceptAsAdvised();
    source(accepting, account(2));
    run("delete S");

    assertRefused(accepting, account(2));
  }

  @Test
  void failsIfItCannotCheck() {
    MessageStream<EventMessage> stream;
    try (Firn closing = server.server().clientBuilder().build()) {
      stream =
          new FirnEventStorageEngine(closing, CONVERTER, prefix)
              .source(SourcingCondition.conditionFor(EventCriteria.havingTags(account(1))));
    }

    assertThatThrownBy(() -> stream.reduce(0, (count, entry) -> count + 1).join())
        .hasMessageContaining("closed");
  }

  @Test
  void ignoresOtherCategories() {
    firn.append(NewEvent.of(category + "x-1", "Noted"));
    run("limit --category Cx --max-count 1");
    run("delete Cx-1");

    assertThat(source(engine, account(2)).events()).hasSize(1);
  }

  @Test
  void refusesOnlyTheKeysThatAnErasureHasDropped() {
    erase("account:1", "tags: [mail]");

    assertRefused(engine, MAIL);
    assertThat(source(engine, account(2)).events()).hasSize(1);
    assertThat(source(engine.withErasableTags("mail"), MAIL).events()).isEmpty();
  }

  @Test
  void refusesSubjectsThatHaveLostTheirTag() {
    erase("account:2", "tags: [account]");

    assertRefused(engine.withErasableTags("mail"), account(2));
    assertThat(source(acceptAsAdvised(), account(2)).events()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/*: null", "/*: x", "/_axon/*: null", "/_axon/keys/*: null"})
  void refusesErasuresThatOverwriteTheListOfKeys(String replacement) {
    erase("account:1", "tags: [mail], metadata: {" + replacement + "}");

    assertRefused(engine, MAIL);
    assertThat(source(acceptAsAdvised(), MAIL).events()).isEmpty();
    assertThat(source(acceptAsAdvised(), account(2)).events())
        .extracting(event -> event.type().version())
        .containsExactly("0.0.1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsOnceOfTagsThatItCannotCheck(boolean restarted) {
    final var shared = restarted ? new FirnEventStorageEngine(firn, CONVERTER, prefix) : engine;
    firn.append(NewEvent.of(prefix + "import", "Noted", Json.parse("{}")).tags("account:3"));
    erase("account:3", "tags: [account]");
    List<String> messages = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger("io.github.firndb");
    logger.setFilter(line -> messages.add(line.getMessage()));
    try (var threads = Executors.newCachedThreadPool()) {
      IntStream.range(0, 16)
          .mapToObj(i -> runAsync(() -> source(shared, account(3)), threads))
          .toList()
          .forEach(CompletableFuture::join);
      source(shared, account(3));
    } finally {
      logger.setFilter(null);
    }

    assertThat(messages).filteredOn(message -> message.contains(prefix + "import")).hasSize(1);
  }

  private FirnEventStorageEngine acceptAsAdvised() {
    String message = assertThatThrownBy(() -> source(engine, account(2))).actual().toString();
    return engine.withRemovalsAcceptedUntil(
        Instant.parse(message.substring(message.lastIndexOf('=') + 1)));
  }

  private void erase(String subject, String rule) {
    firn.definitions()
        .declareUpcaster(
            category,
            "{upcaster: %s, category: %s, personal: [{type: Noted, subject: account, %s}]}"
                .formatted(category, category, rule),
            "note:personal/rule/1/of/"
                + category
                + ":event-several-subjects-account-where-erasing-one-erases-fields-all");
    run("erase --prefix C- --yes --force --accept-findings --subject " + subject);
  }

  private void run(String command) {
    server.server().run(command.replace("S", "C-account-1").replace("C", category).split(" "));
  }

  private static void assertRefused(FirnEventStorageEngine engine, Tag entity) {
    assertThatThrownBy(() -> source(engine, entity)).hasMessageContaining("may lack events");
  }
}
