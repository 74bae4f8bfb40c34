package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.events;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.members.SampleStatements;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.OutboxConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outbox of a full member whose only companions are leaves. */
final class SoleHubTest {
  private final TestNode hub =
      new TestNode(
          NodeConfig.defaults(info(500)).withOutbox(OutboxConfig.DEFAULT.withBounds(20, 1_000)));
  private final List<Effect> effects = new ArrayList<>();
  private final List<TxId> submitted = new ArrayList<>();

  SoleHubTest() {
    hub.starts(StoredState.EMPTY);
    learn(SampleStatements.admission(1, TestNode.SELF, TestNode.SELF, "office"));
    learn(SampleStatements.leaf(2, peer(2), LeafRights.NONE));
  }

  @ParameterizedTest
  @CsvSource({"100, 5", "1, 10"})
  void oldestEntriesMakeRoomWithinEitherLimit(int sizeBytes, int kept) {
    submit(50, sizeBytes);

    assertThat(reports(Report.Accepted.class)).hasSize(50);
    assertThat(released()).isEqualTo(submitted.subList(0, 50 - kept));
  }

  @Test
  void neitherAWaitNorTheStatusReportsACopy() {
    submit(1, 100);
    TxId first = submitted.getFirst();
    hub.happens(new Input.CopiesAsked(first, 2, Duration.ofMinutes(1), new ReplyTo<>(900)));
    submit(5, 100);
    hub.happens(new Input.StatusAsked(first, new ReplyTo<>(901)));
    effects.addAll(hub.written());

    assertThat(reports(Report.Copies.class))
        .containsExactly(new Report.Copies(first, false, List.of()));
    assertThat(reports(Report.TransactionStatus.class))
        .map(Report.TransactionStatus::stage)
        .containsExactly(Report.Stage.NOT_OURS);
    assertThat(events(NodeEvent.InCustody.class, effects)).isEmpty();
  }

  @Test
  void submissionLargerThanTheFreeHalfFitsWhenItIsRetried() {
    submit(5, 100);
    submit(2, 900);

    assertThat(reports(Report.Refused.class)).hasSize(1);
  }

  @Test
  void entriesWaitForAnAbsentMemberUntilItIsRemoved() {
    learn(SampleStatements.admission(3, peer(1), peer(1), "depot"));
    submit(12, 100);
    assertThat(released()).isEmpty();

    learn(SampleStatements.removal(peer(1)));
    assertThat(released()).isEqualTo(submitted.subList(0, 6));
  }

  @Test
  void entriesWaitForAPeerThatTheMemberListLacks() {
    hub.peerDown(hub.dialledUp(1));
    submit(12, 100);

    assertThat(released()).isEmpty();
  }

  @Test
  void entriesWaitInANetworkWithoutLeaves() {
    learn(SampleStatements.removal(peer(2)));
    submit(12, 100);

    assertThat(released()).isEmpty();
  }

  private void learn(Statement statement) {
    hub.happens(new Input.StatementsKnown(List.of(statement)));
    effects.addAll(hub.written());
  }

  private void submit(int count, int sizeBytes) {
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[sizeBytes];
      bytes[0] = (byte) submitted.size();
      Transaction price = Transaction.of(bytes);
      submitted.add(price.id());
      hub.accepts(price);
      effects.addAll(hub.written());
    }
  }

  private List<TxId> released() {
    return only(Effect.Save.class, effects).stream()
        .flatMap(save ->
            save.change() instanceof Change.Release(var id) ? Stream.of(id) : Stream.empty())
        .toList();
  }

  private <R> List<R> reports(Class<R> type) {
    return Samples.reports(type, effects);
  }
}
