package io.github.firndb.axon;

import static io.github.firndb.axon.Fixtures.CONVERTER;
import static io.github.firndb.axon.Fixtures.account;
import static io.github.firndb.axon.Fixtures.append;
import static io.github.firndb.axon.Fixtures.newEvent;
import static io.github.firndb.axon.Fixtures.newPrefix;
import static io.github.firndb.axon.Fixtures.source;
import static io.github.firndb.axon.Fixtures.take;
import static io.github.firndb.axon.Fixtures.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.ConflictException;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourcingStreamTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String prefix = newPrefix();
  private final FirnEventStorageEngine engine = new FirnEventStorageEngine(firn, CONVERTER, prefix);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "delete S",
        "delete S --tombstone --yes",
        "truncate S --before 1 --yes",
        "limit S --max-count 1",
        "erase --stream S --yes"
      })
  void refusesAnEntityThatHasLostEvents(String command) {
    append(engine, newEvent("a", account(1)), newEvent("b", account(1)), newEvent("c", account(2)));
    server.server().run(command.replace("S", prefix + "account-1").split(" "));

    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("would be wrong");
    server.server().run("scavenge");
    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("would be wrong");
    var accepting = engine.withRemovalsAcceptedUntil(Instant.parse("9999-01-01T00:00:00Z"));
    assertThatThrownBy(() -> source(accepting, account(1))).hasMessageContaining("would be wrong");
    assertThat(source(accepting, account(2)).events()).hasSize(1);
  }

  @Test
  void refusesAnEntityThatContinuesAfterItsDeletion() {
    append(engine, newEvent("a", account(1)));
    server.server().run("delete", prefix + "account-1");
    append(engine, newEvent("b", account(1)));

    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("would be wrong");
  }

  @Test
  void criteriaMaySkipTheFirstEvent() {
    store("Opened", "{}");
    append(engine, newEvent("a", account(1)));

    assertThat(texts(source(engine, ofType("Noted")).events())).containsExactly("a");
  }

  @Test
  void allPagesShowOneState() {
    append(
        engine,
        Stream.generate(() -> newEvent("a", account(1)))
            .limit(1500)
            .toArray(TaggedEventMessage<?>[]::new));
    assertThat(source(engine, account(1)).events()).hasSize(1500);
    var stream = engine.source(SourcingCondition.conditionFor(ofType("Noted")));
    assertThat(stream.next()).isPresent();
    server.server().run("truncate", prefix + "account-1", "--before", "1200", "--yes");

    assertThatThrownBy(() -> stream.reduce(0, (count, entry) -> count + 1).join())
        .hasCauseInstanceOf(ConflictException.class);
  }

  @Test
  void marksErasedEventsAndRefusesEmptyOnes() {
    firn.definitions()
        .declareUpcaster(
            "people",
            """
            upcaster: people
            personal:
              - {type: Moved, subject: account, replace: {/city: ''}}
              - {type: Wrote, subject: account, data: all}
            """);
    store("Moved", "{\"city\":\"Bern\"}");
    store("Wrote", "{\"text\":\"Hello\"}");
    server.server().run("erase", "--subject", "account:1", "--prefix", prefix, "--yes");

    assertThat(texts(source(engine, ofType("Moved")).events())).containsExactly("{\"city\":\"\"}");
    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("was erased");
    assertThat(take(engine, null, 2))
        .allMatch(event -> "true".equals(event.metadata().get(FirnEventStorageEngine.ERASED)));
  }

  @Test
  void stopsAtAnEventThatCannotBeUpcast() {
    firn.definitions()
        .declareUpcaster(
            "cents", "{upcaster: cents, steps: [{type: Priced, from: 1, to: 2, jq: .n += 1}]}");
    store("Priced", "{\"n\":1}");
    store("Priced", "{\"n\":\"one\"}");

    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("not be upcast");
    assertThat(texts(take(engine, null, 1))).containsExactly("{\"n\":2}");
    assertThatThrownBy(() -> take(engine, null, 2)).hasMessageContaining("not be upcast");
  }

  @Test
  void refusesAnEventThatIsRenamedOutOfTheCriteria() {
    store("Old", "{}");
    firn.definitions()
        .declareUpcaster(
            "names", "{upcaster: names, steps: [{type: Old, from: 1, to: 1, renameType: New}]}");

    assertThat(source(engine, ofType("New")).events()).hasSize(1);
    assertThatThrownBy(() -> source(engine, ofType("Old"))).hasMessageContaining("renames");
  }

  @Test
  void upcastsOnlyOlderVersions() {
    firn.definitions()
        .declareUpcaster(
            "fees", "{upcaster: fees, steps: [{type: Fee, from: 1, to: 2, jq: .n *= 100}]}");
    store("Fee", "{\"n\":1}");
    var current = new GenericEventMessage(new MessageType("Fee", "2"), "{\"n\":100}");
    append(engine, new GenericTaggedEventMessage<>(current, Set.of(account(1))));

    List<EventMessage> events = source(engine, account(1)).events();
    assertThat(texts(events)).containsExactly("{\"n\":100}", "{\"n\":100}");
    assertThat(events).extracting(EventMessage::type).containsOnly(current.type());
  }

  @ParameterizedTest
  @ValueSource(strings = {"to: 2", "to: 1, renameType: Levy"})
  void refusesToUpcastVersionsThatFirnDoesNotKnow(String step) {
    storeAsRelease06Did("Tax", "0.0.2");
    firn.definitions()
        .declareUpcaster(
            "tax", "{upcaster: tax, steps: [{type: Tax, from: 1, " + step + ", jq: .n *= 100}]}");

    assertThatThrownBy(() -> source(engine, account(1))).hasMessageContaining("version 0.0.2");
    assertThatThrownBy(() -> take(engine, null, 1)).hasMessageContaining("version 0.0.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.2", "1.0", "2.1-beta", "0", "02"})
  void refusesVersionsThatFirnCannotStore(String version) {
    var toll = new GenericEventMessage(new MessageType("Toll", version), "{}");
    var tagged = new GenericTaggedEventMessage<>(toll, Set.of(account(1)));

    assertThatThrownBy(() -> append(engine, newEvent("a", account(1)), tagged))
        .hasMessageContainingAll("version " + version, "use a whole number");
    assertThat(source(engine, account(1)).events()).isEmpty();
  }

  @Test
  void storesEventsAsTheyWereWhenTheAppendWasPrepared() {
    var payload = new HashMap<>(Map.of("n", 1));
    var events = new ArrayList<TaggedEventMessage<?>>(List.of(newEvent(payload, account(1))));
    var append = engine.appendEvents(AppendCondition.none(), null, events).join();
    payload.put("n", 2);
    events.clear();
    append.commit(null).join();

    assertThat(texts(source(engine, account(1)).events())).containsExactly("{\"n\":1}");
  }

  @Test
  void readsStoredVersionsThatFirnDoesNotKnow() {
    storeAsRelease06Did("Toll", "0.0.2");
    assertThat(source(engine, account(1)).events())
        .extracting(EventMessage::type)
        .containsExactly(new MessageType("Toll", "0.0.2"));
  }

  private void storeAsRelease06Did(String type, String version) {
    firn.append(
        NewEvent.of(prefix + "account-1", type, Json.parse("{\"n\":100}"))
            .tags(Tags.encode(Set.of(account(1))))
            .metadata(Json.of(Map.of("_axon", Map.of("version", version, "keys", List.of())))));
  }

  private void store(String type, String json) {
    append(
        engine,
        new GenericTaggedEventMessage<>(
            new GenericEventMessage(new MessageType(type), json), Set.of(account(1))));
  }

  private static EventCriteria ofType(String type) {
    return EventCriteria.havingTags(account(1)).andBeingOneOfTypes(type);
  }
}
