package io.github.firndb.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.Point;
import io.github.firndb.Position;
import io.github.firndb.Query;
import io.github.firndb.Revision;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.AlreadyExistsException;
import io.github.firndb.error.ForbiddenException;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.TimedOutException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.testing.BadGateway;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class GroupsTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  record TimedOut() {}

  private final Groups groups = firn.client().groups();

  @Test
  void writesOnlyWhatDiffers() {
    Group group = Group.named("settings").category("order");
    Group full =
        group
            .ordered(false)
            .erasures(false)
            .onPark(OnPark.CONTINUE)
            .maxAttempts(3)
            .lease(Duration.ofMillis(90_500))
            .retryMin(Duration.ofMillis(5))
            .retryMax(Duration.ofDays(1));
    assertThat(writes(full)).isTrue();
    assertThat(writes(full)).isFalse();
    assertThat(writes(group.from(Point.END))).isFalse();
    assertThat(writes(group.maxAttempts(4))).isTrue();
    assertThat(writes(full.maxAttempts(4))).isFalse();
  }

  @Test
  void paceAndHoldChangeOnlyIfTheyDiffer() {
    Group group = Group.named("pace").stream("order-1");
    assertThat(writes(group.rate("100/60s").concurrency(3))).isTrue();
    assertThat(writes(group.rate("100/m").skipHidden(false).hold(Duration.ofDays(7)))).isFalse();
    assertThat(writes(group.hold(Duration.ofDays(1)))).isTrue();
    assertThat(writes(group.rate("100/60s").concurrency(3).hold(Duration.ofDays(1)))).isFalse();
    assertThat(writes(group.rate("none"))).isTrue();
    assertThat(writes(group.concurrency(0).skipHidden(true))).isTrue();
    assertThat(writes(group.rate("none").concurrency(0).skipHidden(true))).isFalse();
  }

  @Test
  void bypassTypesChangeOnlyIfTheyDiffer() {
    Group group = Group.named("bypass").stream("order-1");
    assertThat(writes(group.bypassTypes("TimedOut", "Cancelled"))).isTrue();
    assertThat(writes(group.bypassTypes("Cancelled", "TimedOut"))).isFalse();
    assertThat(writes(group.bypassTypes(TimedOut.class))).isTrue();
    assertThat(writes(group.bypassTypes("TimedOut"))).isFalse();
    assertThat(writes(group.bypassTypes(List.of()))).isTrue();
    assertThat(writes(group.bypassTypes(List.of()))).isFalse();
  }

  @Test
  void neverChangesWhatGroupFollows() {
    Group group = Group.named("query");
    groups.declare(group.query(Query.types("A", "B").tagged("x:1", "y:1")));
    assertThat(writes(group.query(Query.types("B", "A").tagged("y:1", "x:1")))).isFalse();
    for (Group other : List.of(group, group.category("a"), group.query(Query.types("A", "B")))) {
      assertThatThrownBy(() -> groups.declare(other)).isInstanceOf(AlreadyExistsException.class);
    }
    for (Group all : List.of(Group.named("all"), Group.named("any").query(Query.all()))) {
      assertThat(writes(all)).isTrue();
      assertThat(writes(all)).isFalse();
    }
  }

  @Test
  void instancesCanDeclareAtOnce() throws Exception {
    Group group = Group.named("race").category("race");
    declareAtOnce(group);
    declareAtOnce(group.maxAttempts(2));
  }

  private void declareAtOnce(Group group) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    var results = threads.invokeAll(Collections.<Callable<Boolean>>nCopies(8, () -> writes(group)));
    threads.shutdown();
    for (Future<Boolean> result : results) {
      result.get();
    }
    assertThat(writes(group)).isFalse();
  }

  @Test
  void leavesManagedGroupAlone(@TempDir Path definitions) throws IOException {
    Files.writeString(
        definitions.resolve("mail.yaml"), "group: mail\ncategory: letter\nmax_attempts: 3\n");
    firn.server().run("apply", "--yes", definitions.toString());
    Files.writeString(
        definitions.resolve("mail.yaml"), "group: mail\ncategory: letter\nmax_attempts: 4\n");
    firn.server().run("apply", definitions.toString());
    Group mail = Group.named("mail").category("letter");
    assertThat(writes(mail.maxAttempts(3))).isFalse();
    assertThatThrownBy(() -> writes(mail.maxAttempts(2)))
        .hasMessageContaining("firn apply manages");
  }

  @Test
  void refusesSettingsThatWouldBeIgnored() {
    Group group = Group.named("refused");
    assertThatIllegalArgumentException().isThrownBy(() -> group.category(""));
    assertThatIllegalArgumentException().isThrownBy(() -> group.category("a").category("b"));
    assertThatIllegalArgumentException().isThrownBy(() -> group.category("a").stream("a-1"));
    assertThatIllegalArgumentException().isThrownBy(() -> group.lease(Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> groups.declare(group.from(new Revision(3))));
  }

  @Test
  void waitEndsWithoutWorker() {
    groups.declare(Group.named("slow").category("slow"));
    Position position = firn.client().append(NewEvent.of("slow-1", "Asked")).position();
    assertThatThrownBy(() -> groups.waitFor("slow", position, Duration.ofMillis(100)))
        .isInstanceOfAny(TimedOutException.class, UnavailableException.class); // if it is slow
  }

  @Test
  void emptyCriterionDoesNotWidenRedelivery() {
    groups.declare(Group.named("again").category("again"));
    Redelivery all = Redelivery.select().from(Point.START);
    for (Redelivery none : List.of(all.ids(), all.streams(), all.types(List.of()))) {
      assertThatThrownBy(() -> groups.redeliver("again", none))
          .isInstanceOf(InvalidException.class);
    }
    assertThatIllegalArgumentException().isThrownBy(() -> all.where(" "));
    firn.client().append(NewEvent.of("again-1", "Asked"));
    assertThat(groups.redeliverDryRun("again", all.to(new Position(0))).count()).isZero();
    assertThatIllegalArgumentException().isThrownBy(() -> all.through(new Position(0)));
  }

  @Test
  void onlyDryRunIsRepeatedAfterLostResponse() throws IOException {
    Redelivery events = Redelivery.select().types(TimedOut.class);
    try (var gateway = new BadGateway(firn.server(), 2)) {
      Groups behind = gateway.client().groups();
      assertThatThrownBy(() -> behind.redeliver("g", events))
          .isInstanceOf(UnknownOutcomeException.class);
      assertThat(gateway.posted()).hasSize(1);
      assertThatThrownBy(() -> behind.redeliverDryRun("g", events))
          .isInstanceOf(ForbiddenException.class);
    }
  }

  private boolean writes(Group group) {
    var before = firn.client().head();
    groups.declare(group);
    return !firn.client().head().equals(before);
  }
}
