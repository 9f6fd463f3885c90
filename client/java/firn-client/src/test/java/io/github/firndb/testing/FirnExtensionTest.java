package io.github.firndb.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.github.firndb.Firn;
import io.github.firndb.append.NewEvent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

class FirnExtensionTest {
  @Nested
  class StaticField {
    @RegisterExtension static final FirnExtension firn = new FirnExtension();
    private static final FirnServer early = firn.server();

    @AfterAll
    static void outlastsNestedClasses(Firn client) {
      assertThat(client).isSameAs(early.client());
      assertThat(client.head().position().value()).isZero();
    }

    @Test
    void keepsServerThatWasAskedForEarly() {
      assertThat(firn.url()).isEqualTo(early.url());
    }

    @Nested
    class Inner {
      @Test
      void sharesTheServer(FirnServer server) {
        assertThat(server).isSameAs(early);
      }
    }
  }

  @Nested
  class InstanceField {
    private static final List<Firn> clients = new CopyOnWriteArrayList<>();

    @RegisterExtension final FirnExtension firn = new FirnExtension();

    @AfterAll
    static void closesEachClient() {
      clients.forEach(client -> assertThatIllegalStateException().isThrownBy(client::head));
    }

    @Nested
    class Inner {
      @RepeatedTest(2)
      void hasItsOwnStore(Firn client) {
        clients.add(client);
        assertThat(client).isSameAs(firn.client());
        assertEmptyAndAppend(client);
      }
    }
  }

  @Nested
  @ExtendWith(FirnExtension.class)
  class AnnotatedClass {
    private final Firn fromConstructor;

    AnnotatedClass(Firn client) {
      fromConstructor = client;
    }

    @Test
    void resolvesConstructorParameters(Firn client) {
      assertThat(client).isSameAs(fromConstructor);
    }
  }

  @RepeatedTest(2)
  @ExtendWith(FirnExtension.class)
  void annotatedMethodHasItsOwnStore(Firn client) {
    assertEmptyAndAppend(client);
  }

  private static void assertEmptyAndAppend(Firn client) {
    assertThat(client.append(NewEvent.of("note-1", "Noted")).position().value()).isOne();
  }
}
