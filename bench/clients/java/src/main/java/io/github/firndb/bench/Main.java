package io.github.firndb.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.firndb.Firn;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Answers each line {@code WORKLOAD NAME COUNT CALLERS} with a line {@code ITEMS SUM}. */
final class Main {
  private static final int LOADED_STREAMS = 100;

  private Main() {}

  /** Takes SYSTEM, URL and CONNECTIONS. */
  public static void main(String[] arguments) throws Exception {
    String url = arguments[1];
    Store store =
        switch (arguments[0]) {
          case "firn" -> new FirnStore(Firn.create(url));
          case "jdbc" -> new JdbcStore(url, Integer.parseInt(arguments[2]));
          default ->
              throw new IllegalArgumentException(
                  "there is no system " + arguments[0] + "; use firn or jdbc");
        };
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      Tally tally =
          run(store, words[0], words[1], Integer.parseInt(words[2]), Integer.parseInt(words[3]));
      System.out.println(tally.items + " " + tally.sum);
    }
  }

  private static Tally run(Store store, String workload, String name, int count, int callers)
      throws Exception {
    var tally = new Tally();
    switch (workload) {
      case "append" -> append(store, name, count / callers, callers, tally);
      case "catchup" -> store.catchUp(name, count, tally);
      case "group" -> store.consume(name, count, tally);
      case "load" -> {
        for (int i = 0; i < count; i++) {
          store.load(name + "-" + (i % LOADED_STREAMS), tally);
        }
      }
      case "decide" -> {
        for (int i = 0; i < count; i++) {
          tally.add(store.decide(name + "-" + i));
        }
      }
      case "query" -> {
        for (int i = 0; i < count; i++) {
          store.query("loaded-" + (i % LOADED_STREAMS), tally);
        }
      }
      default -> throw new IllegalArgumentException("there is no workload " + workload);
    }
    return tally;
  }

  private static void append(Store store, String name, int each, int callers, Tally tally)
      throws Exception {
    List<Future<Integer>> runs = new ArrayList<>();
    try (var threads = Executors.newFixedThreadPool(callers)) {
      for (int caller = 0; caller < callers; caller++) {
        String stream = name + "-" + caller;
        runs.add(
            threads.submit(
                () -> {
                  for (int revision = 0; revision < each; revision++) {
                    store.append(stream, revision, callers > 1);
                  }
                  return each;
                }));
      }
    }
    for (Future<Integer> run : runs) {
      tally.items += run.get();
    }
    tally.sum = tally.items;
  }
}
