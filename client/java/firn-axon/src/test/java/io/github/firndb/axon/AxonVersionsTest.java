package io.github.firndb.axon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class AxonVersionsTest {
  @Test
  void namesTheMethodThatAnotherReleaseRequires() {
    assertThatThrownBy(() -> AxonVersions.checkImplemented(Runnable.class))
        .hasMessageContainingAll("Runnable.run()", "use Axon 5.0.1");
  }

  @Test
  void keepsTheSignaturesOfLaterReleases() throws NoSuchMethodException {
    assertThat(PendingAppend.class.getMethod("commit")).isNotNull();
    assertThat(PendingAppend.class.getMethod("rollback")).isNotNull();
    assertThat(PendingAppend.class.getMethod("afterCommit", Object.class)).isNotNull();
  }

  @Test
  void testsRunWithoutTheUpdateCheck() {
    assertThatThrownBy(() -> Class.forName("org.axonframework.update.UpdateChecker"))
        .isInstanceOf(ClassNotFoundException.class);
  }
}
