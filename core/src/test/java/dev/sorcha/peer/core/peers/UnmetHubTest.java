package dev.sorcha.peer.core.peers;

import static dev.sorcha.peer.core.Samples.address;
import static dev.sorcha.peer.core.Samples.info;
import static dev.sorcha.peer.core.Samples.peer;
import static dev.sorcha.peer.core.peers.PeersFixture.Conduct.ANSWERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leaf has only heard of its second hub, which did not answer. No hub ever dials a leaf. */
final class UnmetHubTest {

  private static PeersFixture afterSecondHubFailed(boolean isLeaf) {
    PeersFixture node = new PeersFixture(MembershipConfig.DEFAULT.withIsLeaf(isLeaf));
    node.starts();
    node.linksTo(info(1));
    node.lists(peer(1), address(1).host(), List.of(info(2)));
    node.fails(peer(2), 4);
    node.written();
    assertThat(node.departed()).isEqualTo(1);
    return node;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyANodeThatNobodyDialsTriesItAgain(boolean isLeaf) {
    PeersFixture node = afterSecondHubFailed(isLeaf);
    node.conducts.put(peer(2), ANSWERS);

    node.passes(Duration.ofMinutes(2));

    assertThat(node.knows(peer(2))).isEqualTo(isLeaf);
  }

  @Test
  void leafRedialsItOnlyWhileItHasNoHubAtAll() {
    PeersFixture leaf = afterSecondHubFailed(true);
    assertThat(leaf.directory.redials().peers(_ -> false, leaf.now)).containsExactly(info(1));

    leaf.goesDown(peer(1));

    assertThat(leaf.directory.redials().peers(_ -> false, leaf.now))
        .containsExactly(info(1), info(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyANodeThatNobodyDialsBelievesANewAddress(boolean isLeaf) {
    PeersFixture node = afterSecondHubFailed(isLeaf);
    PeerInfo was = info(2);
    PeerInfo moved =
        new PeerInfo(
            was.id(),
            address(3).host(),
            was.port(),
            was.transports(),
            was.capabilities(),
            was.path());
    node.directory.refresh(node.now, node.out());
    node.goesDown(peer(1));

    node.tells(peer(1), address(1).host(), moved);

    assertThat(node.knows(peer(2))).isEqualTo(isLeaf);
  }
}
