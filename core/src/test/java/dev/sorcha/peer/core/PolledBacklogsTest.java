package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.config.NodeConfig;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Protocol;
import dev.sorcha.peer.core.model.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node on REST reports a gap if a peer's list of recent transactions may be too short. */
final class PolledBacklogsTest {

  private static final PeerId HUB = Samples.peer(1);
  private static final long NUMBER = 1_000_000;

  private final TestNode node = new TestNode(NodeConfig.defaults(info(500)));

  @BeforeEach
  void connect() {
    node.starts(StoredState.EMPTY);
    node.happens(new Input.DialAnswered(Samples.address(1), Protocol.REST, HUB));
  }

  /** The hub lists the transactions with these numbers, newest first. */
  private void hubLists(int newest, int oldest, long after, long next) {
    List<Announcement> entries =
        IntStream.iterate(newest, i -> i >= oldest, i -> i - 1)
            .mapToObj(PolledBacklogsTest::numbered)
            .map(body -> new Announcement(body.id(), body.size()))
            .toList();
    node.answers(HUB, new Response.News(new Request.Poll(after), entries, List.of(), next));
  }

  private static Transaction numbered(int number) {
    return tx("number " + number);
  }

  private int gaps() {
    return Samples.events(NodeEvent.TransactionsMissed.class, node.written()).size();
  }

  @Test
  void fullListOfNewTransactionsIsAGap() {
    node.accepts(numbered(0));
    hubLists(1_500, 501, 0, NUMBER);
    assertThat(gaps()).isEqualTo(1);
  }

  @Test
  void listInTwoResponsesIsAGapToo() {
    node.accepts(numbered(0));
    hubLists(1_500, 1_401, 0, NUMBER);
    hubLists(1_400, 501, NUMBER, NUMBER + 900);
    assertThat(gaps()).isEqualTo(1);
  }

  @Test
  void listThatReachesAKnownTransactionIsNoGap() {
    node.accepts(numbered(0));
    hubLists(999, 0, 0, NUMBER);
    assertThat(gaps()).isZero();
  }

  @Test
  void burstIsAGapOnlyIfThePeersQueueOverflowed() {
    node.accepts(numbered(0));
    hubLists(1_000, 1, NUMBER, NUMBER + 1_000);
    assertThat(gaps()).isZero();

    hubLists(3_000, 2_001, NUMBER + 1_000, NUMBER + 3_000);
    assertThat(gaps()).isEqualTo(1);
  }

  @Test
  void newNodeHasMissedNothing() {
    hubLists(1_500, 501, 0, NUMBER);
    assertThat(gaps()).isZero();
  }
}
