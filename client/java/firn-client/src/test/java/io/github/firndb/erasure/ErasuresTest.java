package io.github.firndb.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.firndb.CommandId;
import io.github.firndb.Event;
import io.github.firndb.Firn;
import io.github.firndb.Selection;
import io.github.firndb.append.NewEvent;
import io.github.firndb.error.InvalidException;
import io.github.firndb.error.UnknownOutcomeException;
import io.github.firndb.testing.BadGateway;
import io.github.firndb.testing.FirnExtension;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ErasuresTest {
  @RegisterExtension static final FirnExtension firn = new FirnExtension();

  @Test
  @SuppressWarnings("NullAway")
  void missingValuesNeverWidenAnErasure() {
    assertThatNullPointerException().isThrownBy(() -> EraseRequest.ofSubject("person:1", null));
    assertThatNullPointerException().isThrownBy(() -> EraseRequest.ofStreamPrefixes("a-", null));
    assertThatIllegalArgumentException().isThrownBy(() -> EraseRequest.ofSubject("person:1", ""));
    assertThatIllegalArgumentException().isThrownBy(() -> EraseRequest.ofSubject(""));
    assertThatIllegalArgumentException().isThrownBy(() -> EraseRequest.ofStream(""));
    assertThatIllegalArgumentException().isThrownBy(() -> EraseRequest.ofStreamPrefixes());
    assertThatIllegalArgumentException().isThrownBy(() -> EraseRequest.ofStreamPrefixes("a-", ""));
  }

  @Test
  void removesOnlyOneTenant(Firn client) {
    client.append(NewEvent.of("order-acme-1", "Placed"), NewEvent.of("order-acme2-1", "Placed"));
    var request = EraseRequest.ofStreamPrefixes("order-acme-").id(CommandId.of("remove acme"));

    Erasure plan = client.erasures().dryRun(request.purge());
    assertThat(plan.id()).isNull();
    assertThat(plan.matches()).containsExactly(new Erasure.PrefixCount("order-acme-", 1));
    assertThat(client.erasures().list()).isEmpty();

    Erasure done = client.erasures().erase(request);
    assertThat(done.streamCount()).isOne();
    assertThat(client.erasures().erase(request).repeated()).isTrue();
    assertThat(client.read(Selection.category("order")).toList())
        .map(Event::stream)
        .containsExactly("order-acme2-1");

    var category = EraseRequest.ofStreamPrefixes("order-");
    assertThatThrownBy(() -> client.erasures().erase(category))
        .isInstanceOf(InvalidException.class);
    Erasure forced = client.erasures().erase(category.force());
    assertThat(client.erasures().list(1)).map(Erasure::id).containsExactly(done.id(), forced.id());
  }

  @Test
  void retriesKeepTheIdAndAnUnknownOutcomeNamesIt() throws IOException {
    try (var gateway = new BadGateway(firn.server(), 1)) {
      assertThatThrownBy(() -> gateway.client().erasures().erase(EraseRequest.ofStream("person-1")))
          .isInstanceOfSatisfying(
              UnknownOutcomeException.class,
              unknown ->
                  assertThat(gateway.posted())
                      .map(body -> CommandId.of(body.get("id").asUuid()))
                      .containsExactly(unknown.commandId(), unknown.commandId()));
    }
  }
}
