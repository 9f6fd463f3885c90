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
import static org.assertj.core.api.Assertions.tuple;

import com.sun.management.ThreadMXBean;
import io.github.firndb.Correlation;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnExtension;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.core.Metadata;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.Tag;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventMapperTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String prefix = newPrefix();
  private final FirnEventStorageEngine engine = new FirnEventStorageEngine(firn, CONVERTER, prefix);

  record Paid(BigDecimal amount) {}

  @Test
  void mappingAnEventAllocatesLittle() {
    append(engine, newEvent("a", account(1)));
    Event<Payload> stored = firn.read(prefix + "account-1").toList().get(0);
    var mapper = new EventMapper(CONVERTER);
    Runnable map = () -> mapper.toEntry(stored, stored.id(), null, EventCriteria.havingAnyTag());
    map.run(); // loads the classes

    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    IntStream.range(0, 1000).forEach(i -> map.run());
    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 1000).isLessThan(10_000);
  }

  @Test
  void keepsTheOrderAcrossStreams() {
    Tag day = new Tag("day", "monday");
    append(
        engine,
        newEvent("a", account(1), day),
        newEvent("b", account(2), day),
        newEvent("c", account(1), day));

    assertThat(streams()).containsExactly("account-1", "account-2", "account-1");
    assertThat(texts(source(engine, day).events())).containsExactly("a", "b", "c");
    assertThat(texts(take(engine, null, 3))).containsExactly("a", "b", "c");
  }

  @Test
  void onlyTheChosenTagsNameStreams() {
    Tag mail = new Tag("address", "ann@example.com");
    append(
        engine.withStreamTags("order", "account"),
        newEvent("a", account(1), new Tag("order", "7")),
        newEvent("b", mail, account(1)),
        newEvent("c", mail),
        newEvent("d"));

    assertThat(streams()).containsExactly("order-7", "account-1", "events", "events");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id-1",
        "1-1-1-1-1",
        "00000000-0000-0000-0000-000000000000",
        "0B1F6C1E-52A4-4C0E-9D57-3C1F0A7BE2D4",
        "0b1f6c1e-52a4-4c0e-9d57-3c1f0a7be2d4"
      })
  void storesEachMessageOnceAndReadsItBack(String id) {
    Metadata metadata = Metadata.with("user", "Zoë \"Z\"").and("reason", null);
    var type = new MessageType("bank.Paid", "21");
    var message = new GenericEventMessage(id, type, "{\"a\": 1.10}", metadata, Instant.EPOCH);
    append(engine, new GenericTaggedEventMessage<>(message, Set.of(account(1))));
    append(engine, new GenericTaggedEventMessage<>(message, Set.of(account(1))));

    List<EventMessage> events = source(engine, account(1)).events();
    assertThat(texts(events)).containsExactly("{\"a\": 1.10}");
    assertThat(events.getFirst())
        .returns(id, EventMessage::identifier)
        .returns(type, EventMessage::type)
        .returns(metadata, EventMessage::metadata)
        .returns(Instant.EPOCH, EventMessage::timestamp);
  }

  @Test
  void correlationAndCausationReachFirnsFields() {
    TaggedEventMessage<?> event = traced("a", "request-9");
    append(engine, event);

    assertThat(firn.read(prefix + "events").toList())
        .extracting(Event::correlationId, Event::causationId)
        .containsExactly(tuple("request-9", "command-1"));
    assertThat(take(engine, null, 1).getFirst().metadata()).isEqualTo(event.event().metadata());
  }

  @Test
  void idsThatFirnWouldRefuseStayInTheMetadata() {
    List<@Nullable String> ids =
        Arrays.asList(null, "", " a", "a\u00a0", "a\u200b", "a\u0085", "a\nb", "é".repeat(128));
    ids.forEach(id -> append(engine, traced("a", id)));

    assertThat(firn.read(prefix + "events").toList())
        .extracting(Event::correlationId, Event::causationId)
        .containsOnly(tuple(null, "command-1"));
    assertThat(take(engine, null, ids.size()))
        .extracting(event -> event.metadata().get("correlationId"))
        .isEqualTo(ids);
  }

  @Test
  void idsDoNotPushAnAppendOverItsLimit() {
    // 8 MiB leave 2,048 bytes for each event.
    append(
        engine,
        Stream.generate(() -> traced("a".repeat(1500), "c".repeat(255)))
            .limit(4096)
            .toArray(TaggedEventMessage<?>[]::new));

    assertThat(firn.read(prefix + "events").limit(1).toList().getFirst().correlationId()).isNull();
  }

  @Test
  void keepsTheIdsOfAnOpenScope() {
    Correlation scope = Correlation.with("from-worker");
    try (scope) {
      append(engine, traced("a", "request-9"));
    }

    assertThat(firn.read(prefix + "events").toList())
        .extracting(Event::correlationId, Event::causationId)
        .containsExactly(tuple("from-worker", "command-1"));
  }

  @Test
  void recognisesMessagesThatWereStoredWithoutTheIds() {
    TaggedEventMessage<?> event = traced("a", "request-9");
    Json metadata =
        Json.parse(
            """
            {"_axon": {"version": "0.0.1", "keys": []},
             "causationId": "command-1", "correlationId": "request-9"}
            """);
    firn.append(
        NewEvent.of(prefix + "events", "Noted", new byte[] {'a'})
            .contentType("application/octet-stream")
            .id(UUID.fromString(event.event().identifier()))
            .schema(1)
            .metadata(metadata)
            .occurred(event.event().timestamp().truncatedTo(ChronoUnit.MICROS)));
    append(engine, event);

    assertThat(source(engine, EventCriteria.havingAnyTag()).events())
        .extracting(EventMessage::metadata)
        .containsExactly(event.event().metadata());
  }

  private static TaggedEventMessage<?> traced(String payload, @Nullable String correlationId) {
    Metadata ids = Metadata.with("causationId", "command-1").and("correlationId", correlationId);
    return new GenericTaggedEventMessage<>(newEvent(payload).event().andMetadata(ids), Set.of());
  }

  @Test
  void keepsPayloadsThatAreNotJson() {
    append(engine, newEvent(null), newEvent(new byte[0]), newEvent(new byte[] {'"', -1, '"'}));

    assertThat(take(engine, null, 3))
        .extracting(EventMessage::payload)
        .containsExactly(null, new byte[0], new byte[] {'"', -1, '"'});
  }

  @Test
  void sqlSeesPayloadsAsJson() {
    append(engine, newEvent(new Paid(new BigDecimal("100.25"))));

    String sql = "SELECT data->>'amount' AS amount FROM events WHERE stream = ?";
    assertThat(firn.sql(sql, prefix + "events").rows().single().getBigDecimal("amount"))
        .isEqualTo("100.25");
  }

  @Test
  void refusesTheReservedMetadataKey() {
    EventMessage message = newEvent("a").event().andMetadata(Map.of("_axon", "x"));

    assertThatThrownBy(() -> append(engine, new GenericTaggedEventMessage<>(message, Set.of())))
        .hasMessageContaining("reserved metadata key");
  }

  @Test
  void readsEventsOfOtherWriters() {
    firn.append(
        NewEvent.of(prefix + "import", "Paid", Json.of(5))
            .tags("account:1")
            .metadata(Json.parse("{\"n\":[1],\"_axon\":3}")),
        NewEvent.of(prefix + "import", "Closed").tags("account:1"));
    Event<Payload> stored = firn.read(prefix + "import").toList().getFirst();

    assertThat(source(engine, account(1)).events())
        .hasSize(2)
        .first()
        .returns(stored.id().toString(), EventMessage::identifier)
        .returns(stored.time(), EventMessage::timestamp)
        .returns(new MessageType("Paid"), EventMessage::type)
        .returns(Metadata.with("n", "[1]"), EventMessage::metadata);
  }

  @Test
  void differentTagsStayDifferent() {
    String tooLong = "😀".repeat(100);
    List<Tag> tags =
        new ArrayList<>(
            List.of(
                new Tag("a:b", "c"),
                new Tag("a", "b:c"),
                new Tag("", ""),
                new Tag(" a", "b"),
                new Tag("$a", "*"),
                new Tag(tooLong, "b")));
    Stream.of("b", "b ", "b%0020", "b\n", "b?", "b,c", tooLong, tooLong + "x", "\0".repeat(51))
        .forEach(value -> tags.add(new Tag("a", value)));
    IntStream.of(
            0x85, 0xa0, 0xad, 0x180e, 0x200b, 0x200e, 0x200f, 0x2060, 0x2028, 0x3000, 0xd800,
            0xd801, 0xfeff, 0xfffd)
        .forEach(point -> tags.add(new Tag("a", "b" + (char) point)));
    tags.add(new Tag("a", Tags.encode(new Tag("a", tooLong), ':').substring(2)));
    append(
        engine, tags.stream().map(tag -> newEvent("a", tag)).toArray(TaggedEventMessage<?>[]::new));

    assertThat(streams()).doesNotHaveDuplicates();
    assertThat(tags).allSatisfy(tag -> assertThat(source(engine, tag).events()).hasSize(1));
  }

  @Test
  void theFormOfTagsNeverChanges() {
    assertThat(Tags.encode(new Tag("a:b", "Zoë M:5%\n "), ':'))
        .isEqualTo("a%003ab:Zoë M:5%0025%000a%0020");
    assertThat(Tags.encode(new Tag("a", "x".repeat(254)), ':'))
        .isEqualTo(
            "a:"
                + "x".repeat(45)
                + "%#c808cd9e172d54eab95d5dbd5da1e914ccf735f98b00062d8730e92f9c251e1a");
  }

  @Test
  void applicationsDoNotSeeEachOther() {
    var bank = new FirnEventStorageEngine(firn, CONVERTER, "bank-");
    AppendCondition unchanged = source(bank, account(1)).unchanged();
    append(new FirnEventStorageEngine(firn, CONVERTER, "bank.eu-"), newEvent("theirs", account(1)));
    append(bank, unchanged, newEvent("ours", account(1)));

    assertThat(texts(source(bank, account(1)).events())).containsExactly("ours");
    assertThat(texts(take(bank, null, 1))).containsExactly("ours");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-", "bank", "bank-eu-", "$bank-"})
  void refusesPrefixesThatCouldOverlap(String invalid) {
    assertThatThrownBy(() -> new FirnEventStorageEngine(firn, CONVERTER, invalid))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private List<String> streams() {
    return firn.read(Selection.prefix(prefix)).stream()
        .map(event -> event.stream().substring(prefix.length()))
        .toList();
  }
}
