import io.github.firndb.Expect;
import io.github.firndb.Firn;
import io.github.firndb.Payload;
import io.github.firndb.Position;
import io.github.firndb.Revision;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.decide.Command;
import io.github.firndb.decide.Decider;
import io.github.firndb.decide.Decision;
import io.github.firndb.json.Json;
import io.github.firndb.read.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The Java program of TestReleaseIsUpgradedUnderClients, which says what it must do and print. */
final class Main {
  public static void main(String[] arguments) throws InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          System.exit(1);
        });
    String name = arguments[0];
    Firn firn = Firn.builder().timeout(Duration.ofMinutes(5)).build();
    new Thread(() -> follow(firn, name)).start();
    firn.groups().work(name, delivery -> report("handled", delivery.event().position()));
    write(firn, name);
  }

  private static void follow(Firn firn, String name) {
    try (var updates = firn.follow(Selection.category(name)).open()) {
      for (Update<Payload> update : updates) {
        if (update instanceof Update.Received<Payload> received) {
          report("followed", received.event().position());
        }
      }
    }
  }

  private static void write(Firn firn, String name) throws InterruptedException {
    var counter = Decider.of(() -> 0, (count, event) -> count + 1);
    Decision<Integer> decision = count -> List.of(counted(name + "-decided", count));
    for (int n = 0; ; n++) {
      Expect expect = n > 0 ? new Revision(n - 1) : Expect.NONE;
      report("appended", firn.append(counted(name + "-appended", n).expect(expect)).position());
      Command command = Command.on(name + "-decided").id(name + " " + n).input(n);
      report("decided", firn.decide(command, counter, decision).position());
      Thread.sleep(100);
    }
  }

  private static NewEvent counted(String stream, int n) {
    return NewEvent.of(stream, "Counted", Json.of(Map.of("n", n)));
  }

  private static void report(String what, Position position) {
    System.out.println(what + " " + position.value());
  }
}
