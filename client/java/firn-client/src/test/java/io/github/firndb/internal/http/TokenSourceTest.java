package io.github.firndb.internal.http;

import static io.github.firndb.internal.http.FakeNode.APPEND;
import static io.github.firndb.internal.http.FakeNode.DROP;
import static io.github.firndb.internal.http.FakeNode.HEAD;
import static io.github.firndb.internal.http.FakeNode.OK;
import static io.github.firndb.internal.http.FakeNode.PATIENT;
import static io.github.firndb.internal.http.FakeNode.eventually;
import static io.github.firndb.internal.http.FakeNode.problem;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.error.UnauthenticatedException;
import io.github.firndb.error.UnavailableException;
import io.github.firndb.error.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenSourceTest {
  private static final FakeNode.Reply REJECTED = problem(401, "unauthenticated");

  @AutoClose private final FakeNode node = new FakeNode();
  private final AtomicInteger calls = new AtomicInteger();

  @Test
  void keepsTokenAndSharesOneRenewal() throws Exception {
    Session session = session(this::next);
    assertThat(calls).hasValue(0);
    accept("secret-1");
    session.call(HEAD);
    session.call(HEAD);
    assertThat(calls).hasValue(1);
    accept("secret-2");
    for (var call :
        IntStream.range(0, 20)
            .mapToObj(i -> node.inBackground(() -> session.call(APPEND)))
            .toList()) {
      call.get();
    }
    assertThat(calls).hasValue(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void secondRejectionEndsOnlyThatCall(boolean same) {
    Session session = session(() -> same ? next().replace('2', '1') : next());
    accept("secret-3");
    assertThatThrownBy(() -> session.persist(HEAD)).isInstanceOf(UnauthenticatedException.class);
    assertThat(calls).hasValue(2);
    session.call(HEAD);
  }

  @Test
  void heldRequestOutlastsSeveralTokens() {
    node.handle(
        request ->
            request.route().equals("whoami") || request.token().equals("secret-5") ? OK : REJECTED);
    session(this::next).call(HEAD.blocks());
    assertThat(calls).hasValue(5);
  }

  @Test
  void unusedTokenCanExpire() {
    accept("secret-3");
    node.session(new TokenSource(this::next, 10 * Nanos.MILLISECOND, 0)).call(HEAD);
    assertThat(calls).hasValue(3);
  }

  @Test
  void failingSupplierIsAnOutage() {
    var down = new IllegalStateException("the provider is down");
    var recovered = new AtomicBoolean();
    Session session =
        session(
            () -> {
              if (!recovered.get()) {
                throw down;
              }
              return next();
            });
    accept("secret-1");
    eventually(
        () ->
            assertThatThrownBy(() -> session.call(APPEND.timeout(Duration.ofMillis(50))))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("the token supplier")
                .hasCause(down));
    recovered.set(true);
    session.call(APPEND);
  }

  @Test
  void hangingSupplierIsCalledAgain() {
    var hanging = new CompletableFuture<String>();
    var source =
        new TokenSource(() -> calls.getAndIncrement() == 0 ? hanging.join() : "secret", 0, 0);
    assertThat(
            source.await(
                new Cancellation(null),
                System.nanoTime() + Nanos.of(PATIENT),
                20 * Nanos.MILLISECOND))
        .isNull();
    hanging.complete("late");
    assertThat(requireNonNull(source.current()).text).isEqualTo("secret");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"Bearer secret", "", "secret\0"})
  void unusableResultIsNotShown(String result) {
    Session session = session(() -> calls.getAndIncrement() == 0 ? result : "secret\n");
    accept("secret");
    assertThatThrownBy(() -> session.call(HEAD))
        .isInstanceOf(UnauthenticatedException.class)
        .hasMessageContaining("supplier returned")
        .hasMessageNotContaining("secret");
    session.call(HEAD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret-1", "secret-2", ""})
  void unknownOutcomeStaysUnknown(String then) {
    node.replies(DROP, REJECTED);
    Session session = session(() -> calls.getAndIncrement() == 0 ? "secret-1" : then);
    assertThatThrownBy(() -> session.call(APPEND))
        .isInstanceOf(UnknownOutcomeException.class)
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", " ", "a\nb"})
  void invalidTokenOfCallerIsUnauthenticated(String token) {
    assertThatThrownBy(() -> node.session().withToken(token))
        .isInstanceOf(UnauthenticatedException.class);
  }

  private String next() {
    return "secret-" + calls.incrementAndGet();
  }

  private void accept(String token) {
    node.handle(request -> request.token().equals(token) ? OK : REJECTED);
  }

  private Session session(Supplier<String> supplier) {
    return node.session(new TokenSource(supplier, 10 * Nanos.MILLISECOND, Nanos.FOREVER));
  }
}
