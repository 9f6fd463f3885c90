package io.github.firndb.axon;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class BlockingTest {
  @Test
  void leavesThePoolFreeForOtherTasks() throws Exception {
    var started = new CountDownLatch(1);
    var release = new Semaphore(0);
    try (var pool = new ForkJoinPool(1)) {
      Supplier<Boolean> call =
          () -> {
            started.countDown();
            release.acquireUninterruptibly();
            return true;
          };
      pool.execute(() -> Blocking.call(call));
      started.await();
      try {
        assertThat(CompletableFuture.supplyAsync(() -> 1, pool).get(1, TimeUnit.MINUTES)).isOne();
      } finally {
        release.release();
      }
    }
  }
}
