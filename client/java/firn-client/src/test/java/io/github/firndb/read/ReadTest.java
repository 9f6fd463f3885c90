package io.github.firndb.read;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.Appended;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.Unless;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.DecodeException;
import io.github.firndb.error.OtherHistoryException;
import io.github.firndb.testing.FirnExtension;
import io.github.firndb.testing.HttpRelay;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final String stream = "a-" + UUID.randomUUID() + " +&%é😀";
  private final Selection matches = Selection.stream(stream).matching(Query.all());
  private final NewEvent booked = NewEvent.of(stream, new Booked());
  private long before;

  record Booked() {}

  @BeforeEach
  void appendFiveAndAnother() {
    before =
        firn.append(booked, booked, booked, booked, booked, NewEvent.of("other-1", "Noted"))
                .position()
                .value()
            - 6;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 1000})
  void positionCoversWhatWasRead(int pageSize) {
    Read<Payload> read = firn.read(matches).pageSize(pageSize);
    for (Read<Payload> base : List.of(read, read.pinned())) {
      assertRead(base, 5, 6);
      assertRead(base.limit(3), 3, 3);
      assertRead(base.limit(4), 4, 4);
      assertRead(base.limit(5), 5, 6);
      assertRead(base.at(new Revision(2)), 3, 3);
      assertRead(base.backwards().from(Point.END), 5, 6);
      assertRead(base.backwards().limit(3), 3, 6);
      assertRead(base.backwards().at(new Position(before + 3)), 3, 3);
    }
    assertRead(firn.read(Selection.query(Query.tags("none"))), 0, 6);
  }

  private void assertRead(Read<Payload> read, int count, long offset) {
    Reading<Payload> reading = read.open();
    assertThat(rest(reading)).hasSize(count);
    assertThat(reading.after()).isEqualTo(new Position(before + offset));
  }

  @Test
  void appendsDuringTheReadAreLeftOutAndConflict() {
    Read<Payload> read = firn.read(matches).pageSize(2);
    List<Reading<Payload>> readings =
        List.of(
            read.open(),
            read.backwards().open(),
            read.pinned().open(),
            read.local().waitFor(new Position(before + 6)).open());
    firn.append(booked);
    for (Reading<Payload> reading : readings) {
      assertThat(rest(reading)).hasSize(5);
      Unless unchanged = Unless.matches(matches).after(reading.after(), reading.history());
      assertThatThrownBy(() -> firn.append(booked, unchanged))
          .isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void fetchesEachPageOnceAndAsOfTheFirst() throws IOException {
    var appendsAfterEachPage =
        new HttpRelay(
            server.url(),
            (request, node) -> {
              HttpRelay.Reply reply = node.get();
              if (request.route().equals("events")) {
                firn.append(booked);
              }
              return reply;
            });
    try (HttpRelay relay = appendsAfterEachPage;
        Firn client = server.server().clientBuilder().addresses(relay.url()).build()) {
      Read<Payload> read = client.read(matches).pageSize(3);
      assertThat(read.toList()).hasSize(5);
      assertThat(relay.requests()).hasSize(2);
      Instant last = requireNonNull(firn.append(booked).time());
      assertThat(read.pageSize(5).at(Point.of(last)).toList()).hasSize(8);
      assertThat(relay.requests("events")).hasSize(4);
    }
  }

  @Test
  void hasNoPositionIfMatchesMayBeSkipped() {
    Read<Payload> read = firn.read(matches);
    assertThatIllegalStateException()
        .isThrownBy(read.open()::after)
        .withMessageContaining("not finished");
    for (Read<Payload> unsafe :
        List.of(
            firn.read(stream),
            read.raw(),
            firn.read(Selection.query(Query.all())).correlationId("a"),
            read.backwards().from(new Revision(2)))) {
      Reading<Payload> reading = unsafe.open();
      rest(reading);
      assertThatIllegalStateException().isThrownBy(reading::after);
    }
  }

  @Test
  void removalsDuringTheReadConflict() {
    Read<Payload> read = firn.read(stream).pageSize(2);
    List<Reading<Payload>> readings =
        List.of(
            read.open(), read.backwards().open(), firn.read(matches).pageSize(2).pinned().open());
    firn.streams().truncate(stream, new Revision(3));
    for (Reading<Payload> reading : readings) {
      assertThatThrownBy(() -> rest(reading)).isInstanceOf(ConflictException.class);
      assertThatThrownBy(reading::next).isInstanceOf(ConflictException.class);
    }
  }

  @Test
  void neverSkipsAnEventThatCannotBeDecoded() {
    firn.append(NewEvent.of(stream, "Other"));
    Reading<Booked> reading = firn.read(matches).as(Booked.class).open();
    assertThatThrownBy(() -> rest(reading)).isInstanceOf(DecodeException.class);
    assertThatThrownBy(reading::next).isInstanceOf(DecodeException.class);
    assertThatIllegalStateException().isThrownBy(reading::after);
  }

  @Test
  void timesAreInclusiveToTheNanosecond() {
    Appended last = firn.append(booked);
    Instant time = requireNonNull(last.time());
    Read<Payload> read = firn.read(stream);
    assertThat(read.at(Point.of(time)).toList()).hasSize(6);
    assertThat(read.at(Point.of(time.minusNanos(1))).toList()).hasSize(5);
    assertThat(read.from(Point.of(time)).toList()).hasSize(1);
    assertThat(read.from(Point.of(time.plusNanos(1))).toList()).isEmpty();
    assertThat(firn.localHead()).isEqualTo(firn.head());
    assertThat(firn.localHead(last.position())).isEqualTo(firn.head());
    assertThat(firn.head(Point.of(time)).position()).isEqualTo(last.position());
  }

  @Test
  void refusesPointsFromElsewhere() {
    Read<Payload> read = firn.read(stream).from(new Position(before + 2));
    assertThat(read.history(firn.head().history()).toList()).hasSize(4);
    assertThatThrownBy(read.history(UUID.randomUUID())::toList)
        .isInstanceOf(OtherHistoryException.class);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> firn.read(Selection.all()).at(new Revision(1)));
  }

  private static <E> List<Event<E>> rest(Reading<E> reading) {
    List<Event<E>> events = new ArrayList<>();
    reading.forEachRemaining(events::add);
    return events;
  }
}
