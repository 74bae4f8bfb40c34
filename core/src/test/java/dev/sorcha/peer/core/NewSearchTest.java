package dev.sorcha.peer.core;

import static dev.sorcha.peer.core.Samples.hello;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.only;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.Samples.tx;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A search for missed transactions relies on the store to forget no ID from its beginning. */
final class NewSearchTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final PeerId MEMBER = peer(1);

  private final TestNode node = TestNode.alone();

  @Test
  void storeKeepsIdsAsSoonAsALogShowsAShortfall() {
    node.happens(new Input.Vouched(MEMBER, Roles.DEFAULT, YEAR));
    node.dialledBy(1);
    node.sends(MEMBER, hello(info(1)));
    node.passes(Duration.ofSeconds(1));
    node.fired(new Timer.HistoryDue());
    answerAsAnEmptyStore();

    List<TxId> pruned = List.of(tx("pruned").id());
    var contact = Optional.of(new PageDetails.FirstContact(0, 0, YEAR));
    var details = new PageDetails(1, false, pruned, Duration.ZERO, List.of(), List.of(), contact);
    node.sends(MEMBER, new Frame.History.Page(0, List.of(), List.of(), 1, 9, details));
    answerAsAnEmptyStore();

    assertThat(only(Effect.SaveCatchUp.class, node.written()))
        .singleElement()
        .satisfies(save -> assertThat(save.state().idHolds().searches()).hasSize(1));
  }

  private void answerAsAnEmptyStore() {
    var log = new ListedLog(List.of(), Instant.EPOCH);
    only(Effect.OfHistory.class, node.written())
        .forEach(work -> node.happens(log.handle(work, Instant.EPOCH)));
  }
}
