package io.github.firndb.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.github.firndb.Firn;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.ConflictException;
import io.github.firndb.error.TombstonedException;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StreamsTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private final Firn firn = server.client();
  private final Streams streams = firn.streams();

  record Counted(int number) {}

  @Test
  void readsStatesAndSnapshots() {
    firn.definitions()
        .declareFold(
            "sum",
            "{fold: sum, category: sum, initial: {number: 0}, on: {Counted: '.number +="
                + " $event.data.number'}}");
    Position last = appendThree("sum-1");
    StateRead<Counted> read = streams.state("sum-1").fold("sum").as(Counted.class);
    assertThat(read.at(last).local().waitFor(last).get())
        .isEqualTo(new State<>(new Counted(6), new Revision(2), last, false));
    assertThat(read.at(new Revision(1)).get().state()).isEqualTo(new Counted(3));
    assertThat(read.at(Point.START).get().revision()).isNull();
    assertThat(read.at(Point.of(Instant.ofEpochSecond(1))).occurred().get().state())
        .isEqualTo(new Counted(1));

    firn.append(Collections.nCopies(200, NewEvent.of("sum-1", new Counted(0))));
    await()
        .forever()
        .until(() -> read.get().state().number() == 6 && !streams.snapshots("sum-1").isEmpty());
    streams.truncate("sum-1", new Revision(2));
    assertThat(streams.snapshots("sum-1"))
        .extracting(Snapshot::fold, Snapshot::needed, Snapshot::whole)
        .contains(tuple("sum", true, true));
  }

  @Test
  void listsAsOfOnePosition() {
    appendThree("list-1");
    appendThree("list-2");
    Stream<StreamInfo> listed = streams.list(Selection.prefix("list-")).pageSize(1).stream();
    firn.append(NewEvent.of("list-3", "Late"));
    assertThat(listed.map(StreamInfo::name)).containsExactly("list-1", "list-2");
    assertThat(streams.list(Selection.category("list").matching(Query.types("Late"))).toList())
        .containsExactly(new StreamInfo("list-3", StreamInfo.Life.LIVE, new Revision(0), 1));
  }

  @Test
  void removalsCheckTheirExpectation() {
    appendThree("gone-1");
    Revision stale = new Revision(1);
    assertThatThrownBy(() -> streams.delete("gone-1", stale)).isInstanceOf(ConflictException.class);
    assertThatThrownBy(() -> streams.tombstone("gone-1", stale))
        .isInstanceOf(ConflictException.class);
    assertThatThrownBy(() -> streams.truncate("gone-1", stale, stale))
        .isInstanceOf(ConflictException.class);
    streams.tombstone("gone-1", new Revision(2));
    assertThat(streams.info("gone-1").life()).isEqualTo(StreamInfo.Life.TOMBSTONED);
    assertThatThrownBy(() -> appendThree("gone-1")).isInstanceOf(TombstonedException.class);
  }

  @Test
  void limitsHideEvents() {
    appendThree("own-1");
    appendThree("shared-1");
    streams.setLimits("own-1", Limits.NONE.maxCount(1).maxAge(Duration.ofDays(3650)));
    streams.setCategoryLimits("shared", Limits.NONE.maxCount(2));
    assertThat(firn.read("own-1").toList()).hasSize(1);
    assertThat(firn.read("shared-1").toList()).hasSize(2);
    assertThat(streams.state("own-1").get().partial()).isTrue();
  }

  private Position appendThree(String stream) {
    return firn.append(
            Stream.of(1, 2, 3)
                .map(n -> NewEvent.of(stream, new Counted(n)).occurred(Instant.ofEpochSecond(n)))
                .toList())
        .position();
  }
}
