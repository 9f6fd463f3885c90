package io.github.firndb.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.codec.Codec;
import io.github.firndb.codec.ErasedData;
import io.github.firndb.codec.EventType;
import io.github.firndb.codec.UnknownType;
import io.github.firndb.error.DecodeException;
import io.github.firndb.error.ProgramException;
import io.github.firndb.json.Json;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EventClassesTest {
  private static final Codec CODEC = Codec.detect();

  sealed interface Tolerant {}

  sealed interface Account extends Tolerant {}

  sealed interface Movement extends Account {}

  @EventType("Paid")
  record PaidV1(int cents) implements Movement {}

  @EventType(schema = 3)
  record Paid(BigDecimal amount) implements Movement, Account {}

  record Noted(@Nullable String note) implements Account {}

  record Closed() implements Account {}

  @UnknownType
  record Other(Payload data) implements Tolerant {}

  @ErasedData
  record Gone() implements Tolerant {}

  sealed interface Ambiguous {
    record One() implements Ambiguous {}

    @EventType("One")
    record Two() implements Ambiguous {}
  }

  private final EventClasses<Account> strict = EventClasses.of(Account.class, CODEC);
  private final EventClasses<Tolerant> tolerant = EventClasses.of(Tolerant.class, CODEC);

  @Test
  void choosesTheClassByTypeAndVersion() {
    assertThat(strict.decode(event("Paid", 0, "{\"cents\":1}")).data()).isEqualTo(new PaidV1(1));
    assertThat(strict.decode(event("Paid", 3, "{\"amount\":1}")).data())
        .isEqualTo(new Paid(BigDecimal.ONE));
    assertThat(strict.decode(event("Closed", 1, "")).data()).isEqualTo(new Closed());
    assertThat(EventClasses.typesOf(Tolerant.class))
        .containsExactlyInAnyOrder("Paid", "Noted", "Closed");
  }

  @Test
  void anotherVersionIsNeverAnUnknownType() {
    assertThatThrownBy(() -> tolerant.decode(event("Paid", 2, "{}")))
        .hasMessageContaining("add an upcaster");
    assertThatThrownBy(() -> tolerant.decode(event("Paid", 4, "{}")))
        .hasMessageContaining("update this program");
  }

  @Test
  void unknownTypesNeedTheirRecord() {
    Event<Payload> event = event("Frozen", 0, "{}");
    assertThatThrownBy(() -> strict.decode(event)).hasMessageContaining("@UnknownType");
    assertThat(tolerant.decode(event).data()).isEqualTo(new Other(event.data()));
  }

  @Test
  void erasedEventsNeedTheirRecordUnlessTheyStillFit() {
    Event<Payload> emptied = event("Noted", 0, "{}", null, true);
    assertThatThrownBy(() -> strict.decode(emptied)).hasMessageContaining("@ErasedData");
    assertThat(tolerant.decode(emptied).data()).isEqualTo(new Gone());
    assertThat(tolerant.decode(event("Noted", 0, "{\"note\":null}", null, true)).data())
        .isEqualTo(new Noted(null));
    assertThat(tolerant.decode(event("Closed", 0, "{}", null, true)).data())
        .isEqualTo(new Closed());
  }

  @Test
  void errorsNameThePlace() {
    DecodeException e =
        catchThrowableOfType(DecodeException.class, () -> tolerant.decode(event("Paid", 1, "{}")));
    assertThat(e.stream()).isEqualTo("account-1");
    assertThat(e.revision()).isEqualTo(new Revision(4));
    assertThat(e.type()).isEqualTo("Paid");
    assertThat(e.field()).isEqualTo("/cents");
    assertThatThrownBy(
            () -> EventClasses.decodeState(Json.parse("{}"), Paid.class, CODEC, "account-1", null))
        .isInstanceOf(DecodeException.class)
        .hasMessageContainingAll("account-1", "/amount");
  }

  @Test
  void eventsWithFaultsNeverBecomeInstances() {
    Event<Payload> event = event("Closed", 0, "{}", "the upcaster failed", false);
    assertThatThrownBy(() -> tolerant.decode(event)).isExactlyInstanceOf(ProgramException.class);
    assertThat(EventClasses.of(Payload.class, CODEC).decode(event)).isEqualTo(event);
  }

  @Test
  void mistakesSayWhatToDo() {
    assertThatThrownBy(() -> EventClasses.of(Ambiguous.class, CODEC))
        .hasMessageContaining("both One in version 1");
    assertThatThrownBy(() -> EventClasses.of(Runnable.class, CODEC)).hasMessageContaining("sealed");
    assertThatThrownBy(() -> EventClasses.typeOf(HashMap.class))
        .hasMessageContaining("use a record");
    assertThatThrownBy(() -> EventClasses.typeOf(Other.class)).hasMessageContaining("own class");
    assertThatThrownBy(() -> EventClasses.typesOf(Other.class))
        .hasMessageContaining("no event type");
  }

  private static Event<Payload> event(String type, int schema, String data) {
    return event(type, schema, data, null, false);
  }

  private static Event<Payload> event(
      String type, int schema, String data, @Nullable String fault, boolean erased) {
    return new Event<>(
        "account-1",
        type,
        Payload.of(data.getBytes(UTF_8)),
        new Revision(4),
        new Position(9),
        new UUID(0, 1),
        Instant.EPOCH,
        List.of(),
        Payload.EMPTY,
        schema,
        "application/json",
        null,
        null,
        null,
        null,
        fault,
        erased,
        null);
  }
}
