package io.github.firndb.scenarios;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.firndb.Firn;
import io.github.firndb.FirnBuilder;
import io.github.firndb.json.Json;
import io.github.firndb.testing.FirnCluster;
import io.github.firndb.testing.FirnServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ScenariosTest {
  private static FirnCluster cluster;

  @BeforeAll
  static void startCluster() {
    // A short stall must not cause an election, which repeats deliveries.
    cluster = FirnCluster.start("--heartbeat=1s");
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  static List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("../../scenarios"))) {
      return all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void plays(Path file) throws IOException {
    Arguments scenario = new Arguments(Json.parse(Files.readAllBytes(file)));
    String title = file.getFileName() + " (" + scenario.text("about") + ")";
    List<Json> steps = scenario.get("steps").asList();
    Optional<Json> users = scenario.find("users");
    scenario.assertAllRead();
    if (users.isEmpty()) {
      play(title, steps, ScenariosTest::clientOfLeader, Map.of());
      return;
    }
    try (FirnServer server = FirnServer.start()) {
      FirnBuilder anonymous = server.clientBuilder();
      play(title, steps, anonymous::build, createUsers(server, users.get()));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'do':'dance'}                                                   | unknown value of do
          {'do':'read','category':'void','limt':1}                         | limt
          {'do':'read','stream':'void','limt':1,'error':{}}                | limt
          {'do':'read','query':{'items':[{'tags':['void'],'typs':['A']}]}} | typs
          {'do':'read','category':'void','want':{'count':1}}               | read.count
          {'do':'read','category':'void','want':{'types':['A']}}           | read.types
          {'do':'read','category':'void','want':{'cuont':0}}               | cuont
          {'do':'read','category':'void','error':{}}                       | expected an error
          {'do':'read','stream':'void','error':{'kind':'deleted'}}         | read.kind
          {'do':'together','steps':[{'do':'dance'}]}                       | unknown value of do
          """)
  void failsOnWrongSteps(String step, String message) {
    Player player = new Player(cluster, ScenariosTest::clientOfLeader, Map.of(), cluster.client());
    assertThatThrownBy(() -> player.play(Json.parse(step.replace('\'', '"'))))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(message);
  }

  private static void play(
      String title, List<Json> steps, Supplier<Firn> newClient, Map<String, Json> users) {
    try (Firn firn = newClient.get()) {
      Player player = new Player(cluster, newClient, users, firn);
      for (Json step : steps) {
        Throwable failure = catchThrowable(() -> player.play(step));
        if (failure != null) {
          throw new AssertionError(title + "\n" + step + "\n" + failure, failure);
        }
      }
    }
  }

  /** The leader comes first, so that killing it cuts the client's connections. */
  private static Firn clientOfLeader() {
    List<String> urls = new ArrayList<>(cluster.urls());
    Collections.rotate(urls, -cluster.leader());
    return cluster.clientBuilder().addresses(urls).onWarning(warning -> {}).build();
  }

  private static Map<String, Json> createUsers(FirnServer server, Json rules) {
    server.signIn(createUser(server, "boss", "--role=admin").get("token").asString());
    Map<String, Json> users = new HashMap<>();
    rules
        .asMap()
        .forEach(
            (name, rule) ->
                users.put(name, createUser(server, name, "--allow=" + rule.asString())));
    return users;
  }

  private static Json createUser(FirnServer server, String name, String flag) {
    return Json.parse(server.run("user", "create", name, flag, "--output=json"));
  }
}
