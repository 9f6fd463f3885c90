package io.github.firndb.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Firn;
import io.github.firndb.Warning;
import io.github.firndb.append.Appended;
import io.github.firndb.append.CancelSchedule;
import io.github.firndb.append.MoveSchedule;
import io.github.firndb.append.NewEvent;
import io.github.firndb.append.SetSchedule;
import io.github.firndb.testing.FirnExtension;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SchedulesTest {
  @RegisterExtension static final FirnExtension server = new FirnExtension();

  private static final NewEvent EVENT = NewEvent.of("a-1", "Due");
  private static final Instant FAR = Instant.parse("2090-01-01T00:00:00.123456789Z");

  private final Firn firn = server.client();

  @Test
  void rulesAreReadBack() {
    for (Recurrence rule :
        List.of(
            Recurrence.every(Duration.parse("P1DT2H3M0.25S")).until(FAR).catchUp(CatchUp.ONCE),
            Recurrence.cron("0 6 1 * *", ZoneOffset.UTC).catchUp(CatchUp.ALL),
            Recurrence.cron("0 6 1 * *", ZoneId.of("Europe/Zurich")).catchUp(CatchUp.ONCE))) {
      String key = "rule/" + rule.timeZone();
      firn.append(SetSchedule.of(key, rule, EVENT));
      assertThat(firn.schedules().get(key).recurrence()).isEqualTo(rule);
    }
  }

  @Test
  void listsByStateAndDueTime() {
    for (String key : List.of("list/moved", "list/kept", "list/cancelled")) {
      firn.append(SetSchedule.of(key, Due.in(Duration.ofDays(1).plusNanos(1)), EVENT));
    }
    firn.append(
        MoveSchedule.of("list/moved", Due.at(FAR)).requirePending(),
        CancelSchedule.of("list/cancelled"));

    ScheduleListing list = firn.schedules().list().prefix("list/");
    assertThat(list.toList()).map(Schedule::key).containsExactly("list/kept", "list/moved");
    assertThat(list.dueBy(Due.parse("2d")).toList())
        .map(Schedule::key)
        .containsExactly("list/kept");
    assertThat(list.state(ScheduleState.CANCELLED).toList())
        .map(Schedule::key)
        .containsExactly("list/cancelled");
    assertThat(firn.schedules().get("list/moved").due()).isEqualTo(FAR.minusNanos(789));
  }

  @Test
  void warnsIfItCannotFire() {
    List<Warning> warnings = new ArrayList<>();
    try (Firn warned = server.server().clientBuilder().onWarning(warnings::add).build()) {
      Appended done =
          warned.append(EVENT, SetSchedule.of("doomed", Due.at(FAR), EVENT.unlessHas("Due")));
      assertThat(done.doomed()).containsOnlyKeys("doomed");
    }
    assertThat(warnings).map(Warning::kind).containsExactly("doomed_schedule");
  }

  @Test
  void warnsOfShortMonths() {
    List<Warning> warnings = new ArrayList<>();
    try (Firn warned = server.server().clientBuilder().onWarning(warnings::add).build()) {
      warned.append(SetSchedule.of("last", Recurrence.cron("0 6 30L * *", ZoneOffset.UTC), EVENT));
      warned.append(SetSchedule.of("short", Recurrence.cron("0 6 30 * *", ZoneOffset.UTC), EVENT));
    }
    assertThat(warnings).map(Warning::kind).containsExactly("schedule");
  }
}
