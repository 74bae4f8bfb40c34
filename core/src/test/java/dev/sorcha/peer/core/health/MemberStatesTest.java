package dev.sorcha.peer.core.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Report;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who counts as a member of a closed network that has no list of admissions. */
final class MemberStatesTest {

  @Test
  void formerPeerThatDoesNotAnswerAfterARestartIsShown() {
    var world = new World();
    world.peers = List.of(World.peer(1, "stream out", false, 0), World.peer(2, "", false, 1));
    var summaries = new Report.Summaries(true, List.of(), List.of());

    List<MemberHealth> members =
        new MemberStates(world.facts().status(), summaries, List.of(), world.now).all(List.of());

    assertThat(members)
        .filteredOn(it -> it.id().equals(World.info(2).id()))
        .extracting(MemberHealth::state)
        .containsExactly(MemberHealth.State.UNVERIFIED);
  }
}
