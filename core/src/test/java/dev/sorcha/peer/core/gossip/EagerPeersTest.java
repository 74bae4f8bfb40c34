package dev.sorcha.peer.core.gossip;

import static dev.sorcha.peer.core.Samples.START;
import static dev.sorcha.peer.core.Samples.id;
import static dev.sorcha.peer.core.Samples.peer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class EagerPeersTest {

  private static final PeerId A = peer(1);
  private static final PeerId B = peer(2);
  private static final PeerId C = peer(3);

  private final EagerPeers eagerPeers = new EagerPeers();
  private Instant now = START;
  private int words;

  private void up(PeerId... peers) {
    for (PeerId peer : peers) {
      eagerPeers.onPeerUp(peer);
    }
  }

  /** A transaction arrives from these peers, each after its number of milliseconds. */
  private void comes(Map<PeerId, Integer> afterMs, boolean pushed) {
    now = now.plusSeconds(1);
    List<Map.Entry<PeerId, Integer>> inOrder = new ArrayList<>(afterMs.entrySet());
    inOrder.sort(Comparator.comparing(Map.Entry::getValue));
    for (int i = 0; i < inOrder.size(); i++) {
      PeerId from = inOrder.get(i).getKey();
      boolean body = pushed && eagerPeers.chosen().contains(from);
      Instant at = now.plusMillis(inOrder.get(i).getValue());
      eagerPeers.onHeard(id(words), from, i == 0, body, at);
    }
    words++;
  }

  private static Map<PeerId, Integer> after(int a, int b, int c) {
    Map<PeerId, Integer> after = new LinkedHashMap<>();
    after.put(A, a);
    after.put(B, b);
    after.put(C, c);
    return after;
  }

  @Test
  void choosesAnyPeersAtFirst() {
    up(A, B, C);
    assertThat(eagerPeers.review(2)).isTrue();
    assertThat(eagerPeers.chosen()).containsExactly(A, B);
    assertThat(eagerPeers.review(2)).isFalse();
  }

  @Test
  void replacesOnePeerByFasterOne() {
    up(A, B, C);
    eagerPeers.review(1);
    for (int i = 0; i < 64; i++) {
      comes(after(50, 40, 10), true);
      eagerPeers.review(1);
    }
    assertThat(eagerPeers.chosen()).containsExactly(C);
  }

  @Test
  void prefersPeersInDifferentPlaces() {
    up(A, B, C);
    eagerPeers.review(2);
    for (int i = 0; i < 64; i++) {
      // A and B are neighbours; C is far from them, and first with every second transaction.
      comes(i % 2 == 0 ? after(1, 2, 80) : after(80, 81, 1), true);
      eagerPeers.review(2);
    }
    assertThat(eagerPeers.chosen()).hasSize(2).contains(C);
  }

  @Test
  void dismissesPeerThatAnnouncesWithoutPushing() {
    up(A, B, C);
    eagerPeers.review(1);
    for (int i = 0; i < 16; i++) {
      comes(after(0, 40, 40), false);
      eagerPeers.review(1);
    }
    assertThat(eagerPeers.chosen()).doesNotContain(A).hasSize(1);
    for (int i = 0; i < 200; i++) {
      comes(after(0, 40, 40), true);
      eagerPeers.review(1);
    }
    assertThat(eagerPeers.chosen()).doesNotContain(A);
  }

  @Test
  void keepsPeerExcusedFromPushing() {
    up(A, B, C);
    eagerPeers.review(1);
    for (int i = 0; i < 16; i++) {
      comes(after(0, 240, 240), false);
      eagerPeers.excuse(id(words - 1), A);
      eagerPeers.review(1);
    }
    assertThat(eagerPeers.chosen()).containsExactly(A);
  }

  @Test
  void replacesLostPeerUnlessNoneIsNeeded() {
    up(A, B);
    eagerPeers.review(1);
    eagerPeers.onPeerDown(A);
    assertThat(eagerPeers.review(1)).isTrue();
    assertThat(eagerPeers.chosen()).containsExactly(B);
    assertThat(eagerPeers.review(0)).isTrue();
    assertThat(eagerPeers.chosen()).isEmpty();
  }
}
