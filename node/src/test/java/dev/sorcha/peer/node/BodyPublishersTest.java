package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.model.Transaction;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BodyPublishersTest {
  private final BodyPublishers publishers = new BodyPublishers();

  private Optional<String> submit(String application, String text) {
    Transaction body = Transaction.of(text.getBytes(ISO_8859_1));
    var accept = new Change.Accept(body, false, OutboxAccount.of(application));
    publishers.stepped(new Input.BatchEnded(), List.of(new Effect.Save(accept)));
    return publishers.publisherOf(body);
  }

  @Test
  void ownSubmissionsBelongToTheirApplication() {
    assertThat(submit("till", "sale 1"))
        .isPresent()
        .isEqualTo(submit("till", "sale 2"))
        .isNotEqualTo(submit("guest", "guess"));
  }

  @Test
  void otherPlainTransactionsHaveNoKnownPublisher() {
    assertThat(submit("", "sale")).isEmpty();
    assertThat(publishers.publisherOf(Transaction.of(new byte[] {1}))).isEmpty();
  }

  /** An envelope that several applications share is charged to only one of them. */
  @Test
  void envelopeIsNeverJudgedByItsAccount() {
    assertThat(submit("till", "\211SORCHA\1 without a signature")).isEmpty();
  }
}
