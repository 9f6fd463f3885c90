package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.OURS;
import static io.github.firndb.internal.http.FakeNode.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.firndb.Payload;
import io.github.firndb.Selection;
import io.github.firndb.read.Follow;
import io.github.firndb.read.Subscription;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CheckpointTimeTest {
  @AutoClose private final FakeNode node = new FakeNode();

  @Test
  void laterPollsSendTheTime() {
    node.replies(page(2), page(3));
    try (Subscription<Payload> subscription = Follow.of(node.session(), Selection.all()).open()) {
      subscription.iterator().next();
      subscription.iterator().next();
    }
    assertThat(node.received("follow"))
        .map(request -> request.target().matches(".*checkpoint-time=2026[^&]*000001Z.*"))
        .containsExactly(false, true);
  }

  private static FakeNode.Reply page(int next) {
    return reply(
        200,
        """
        {"events": [], "changes": [], "next": "@%d", "history": "%s", "caught_up": true,
         "checkpoint_time": "2026-03-01T12:00:00.000001Z"}
        """
            .formatted(next, OURS));
  }
}
