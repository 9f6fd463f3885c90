package io.github.firndb.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Payload;
import io.github.firndb.Query;
import io.github.firndb.Selection;
import io.github.firndb.append.Appended;
import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.erasure.EraseRequest;
import io.github.firndb.error.IdReusedException;
import io.github.firndb.error.ProgramException;
import io.github.firndb.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EarlierCommandTest extends StoreTestBase {
  private static final long NOW_MILLIS = System.currentTimeMillis();

  record Held(BigDecimal amount) {}

  static Stream<Named<Json>> unmarked() throws IOException {
    return Vectors.read("unmarked.json").asList().stream()
        .map(vector -> Named.of(vector.get("about").asString(), vector));
  }

  @ParameterizedTest
  @MethodSource("unmarked")
  void matchesTheVectorsOfUnmarkedCommands(Json vector) {
    CommandId id = CommandId.random();
    List<NewEvent> stored = eventsOf(vector.get("stored"));
    Appended first =
        firn.append(
            IntStream.range(0, stored.size())
                .mapToObj(i -> stored.get(i).id(id.eventId(i)))
                .toList());
    Command command =
        vector.has("stream")
            ? Command.on(vector.get("stream").asString())
            : Command.on(
                Vectors.texts(vector, "tags").stream()
                    .map(Query::tags)
                    .reduce(Query::or)
                    .orElseThrow());
    Supplier<Appended> retry =
        () ->
            firn.decide(
                command.id(id), COUNTER, count -> eventsOf(vector.find("decided").orElseThrow()));
    String want = vector.get("want").asString();
    if (want.equals("id-reused")) {
      assertThatThrownBy(retry::get)
          .isInstanceOf(IdReusedException.class)
          .hasMessageContaining(stored.get(0).stream());
    } else {
      assertThat(retry.get())
          .returns(true, Appended::repeated)
          .returns(first.position(), Appended::position)
          .returns(first.streams(), Appended::streams);
    }
    assertThat(warnings).isEqualTo(want.equals("assumed") ? List.of("retry_assumed") : List.of());
  }

  @Test
  void erasureRemovesTheMark() {
    declareUpcaster("personal: [{type: Came, subject: " + name + ", replace: {/name: ''}}]");
    Function<String, Appended> come =
        guest ->
            firn.decide(
                Command.on(stream).id(name).input(guest),
                COUNTER,
                count ->
                    List.of(
                        NewEvent.of(
                                name + "-" + UUID.randomUUID(),
                                "Came",
                                Json.of(Map.of("name", guest)))
                            .tags(name + ":1")));
    final Appended first = come.apply("Ann");
    assertThat(firn.read(Selection.category(name)).toList())
        .extracting(Event::metadata)
        .containsExactly(Payload.EMPTY);
    assertThatThrownBy(() -> come.apply("Bob")).isInstanceOf(IdReusedException.class);

    firn.erasures().erase(EraseRequest.ofSubject(name + ":1"));
    assertThat(come.apply("Bob").position()).isEqualTo(first.position());
    assertThat(warnings).containsExactly("retry_assumed", "input_unchecked");
  }

  @Test
  void commandMayMoveFromAppendToDecide() {
    Appended first =
        firn.append(
            CommandId.of(name), NewEvent.of(stream, "Held", Json.parse("{\"amount\":1.1}")));
    Command command = Command.on(stream).id(name);
    assertThat(write(command, NewEvent.of(stream, new Held(new BigDecimal("1.10")))).position())
        .isEqualTo(first.position());
    assertThatThrownBy(() -> write(command, NewEvent.of(stream, new Held(BigDecimal.TEN))))
        .isInstanceOf(IdReusedException.class)
        .hasMessageContaining("by a plain append");
  }

  @Test
  void comparesBinaryDataByItsBytes() {
    firn.append(CommandId.of(name), NewEvent.of(stream, "A", new byte[] {-1}));
    Command command = Command.on(stream).id(name);
    assertThat(write(command, NewEvent.of(stream, "A", new byte[] {-1})).repeated()).isTrue();
    assertThatThrownBy(() -> write(command, NewEvent.of(stream, "A", new byte[] {-2})))
        .isInstanceOf(IdReusedException.class);
  }

  @Test
  void inputOfAnUnmarkedScheduleChangeIsUnchecked() {
    firn.append(CommandId.of(name), CancelSchedule.of(name));
    assertThat(write(Command.on(stream).id(name).input(1), CancelSchedule.of(name)).repeated())
        .isTrue();
    assertThat(warnings).containsExactly("input_unchecked");
  }

  @Test
  void scavengedCommandIsAnAssumedRetry() {
    keepOneEventPerStream();
    Command command = Command.on(other).id(name);
    write(command, numbered(stream, 10));
    fill(1);
    assertThat(write(command, numbered(stream, 10)).repeated()).isTrue();
    assertThat(warnings).isEmpty();

    store.server().run("scavenge");
    assertThat(write(Command.on(name + "-3").id(name), numbered(stream, 99)).repeated()).isTrue();
    assertThat(warnings).containsExactly("retry_assumed");
  }

  @Test
  void storedCommandNeedsNoState() {
    Command command = Command.on(stream).id(name);
    write(command, NewEvent.of(stream, "A", Json.of(Map.of("n", "x"))));
    declareUpcaster("steps: [{type: A, from: 1, to: 2, jq: '{n: (.n|tonumber)}'}]");
    assertThat(write(command).repeated()).isTrue();
    assertThatThrownBy(() -> write(Command.on(stream))).isInstanceOf(ProgramException.class);
  }

  @Test
  void fasterCopyGivesItsResultEvenOnTheLastTry() {
    Command command = Command.on(stream).id(name).tries(1);
    assertThat(statesWhile(() -> write(command, numbered(stream, 7)), command, COUNTER))
        .containsExactly(0);
    assertThat(numbersIn(stream)).containsExactly(7);
  }

  private static List<NewEvent> eventsOf(Json template) {
    String text =
        template
            .toString()
            .replace("{random}", UUID.randomUUID().toString())
            .replace("\"{now}\"", Long.toString(NOW_MILLIS))
            .replace("\"{earlier}\"", Long.toString(NOW_MILLIS - 60_000));
    return Json.parse(text).asList().stream().map(EarlierCommandTest::eventOf).toList();
  }

  private static NewEvent eventOf(Json json) {
    String to = json.get("stream").asString();
    String type = json.get("type").asString();
    NewEvent event =
        json.has("data") ? NewEvent.of(to, type, json.get("data")) : NewEvent.of(to, type);
    return event.tags(Vectors.texts(json, "tags"));
  }
}
