package io.github.firndb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import io.github.firndb.group.Group;
import io.github.firndb.group.WorkOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FirnClusterTest {
  @Test
  void workerOutlastsTheLeader(@TempDir Path directory) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), UUID.randomUUID() + "\n");
    try (var cluster =
        FirnCluster.start("--require-users", "--admin-token-file", token.toString())) {
      Firn client = cluster.client();
      client.groups().declare(Group.named("pay").category("payout").lease(Duration.ofSeconds(5)));
      client.append(NewEvent.of("payout-1", "First"), NewEvent.of("payout-1", "Second"));
      var killed = new CompletableFuture<Integer>();
      List<String> handled = new CopyOnWriteArrayList<>();
      client
          .groups()
          .work(
              "pay",
              WorkOptions.defaults().concurrency(2),
              delivery -> {
                if (!killed.isDone()) {
                  killed.complete(cluster.killLeader());
                }
                handled.add(delivery.event().type());
              });
      int oldLeader = killed.join();
      assertThat(cluster.leader()).isNotEqualTo(oldLeader);
      assertThat(client.groups().waitFor("pay")).isZero();
      assertThat(handled).startsWith("First").endsWith("Second");

      cluster.killLeader();
      assertThatThrownBy(cluster::leader).hasMessageContaining("restart a node");
      cluster.restart(oldLeader);
      assertThat(cluster.run("read", "payout-1", "--timeout=60s").lines()).hasSize(2);
    }
  }

  @Test
  void failedStartSaysWhy() {
    assertThatThrownBy(() -> FirnCluster.start("--hartbeat=1s")).hasMessageContaining("hartbeat");
  }
}
