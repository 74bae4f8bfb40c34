package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class PeerMemoryTest {

  private static final int KIB = 1 << 10;

  private long now = 1;
  private long saving;
  private final PeerMemory memory = new PeerMemory(1_000 * KIB, () -> saving, () -> now);
  private final Map<String, Long> bytes = new LinkedHashMap<>();
  private final Map<String, PeerMemory.Holder> holders = new LinkedHashMap<>();
  private final List<String> ended = new ArrayList<>();

  private void holds(String who, long kib) {
    bytes.put(who, kib * KIB);
    holders
        .computeIfAbsent(
            who,
            name ->
                memory.holder(() -> Objects.requireNonNull(bytes.get(name)), () -> ended.add(name)))
        .update();
  }

  @Test
  void endsTheHolderOfMostForLongest() {
    holds("attacker", 400);
    now += 1_000;
    holds("fast", 500);
    assertThat(ended).isEmpty();

    holds("newcomer", 200);

    assertThat(ended).containsExactly("attacker");
    assertThat(memory.held()).isEqualTo(700 * KIB);
  }

  @Test
  void bodiesThatWaitForTheDiskLeaveLessRoomButAHalf() {
    holds("first", 600);
    now += 1_000;
    saving = 400 * KIB;
    holds("second", 200);
    assertThat(ended).isEmpty();

    saving = 10_000 * KIB;
    holds("third", 300);

    assertThat(ended).containsExactly("first");
    assertThat(memory.held()).isEqualTo(1_000 * KIB);
  }

  @Test
  void continuesUntilThereIsRoom() {
    holds("first", 401);
    holds("second", 400);
    now += 1_000;
    holds("newcomer", 1_000);

    assertThat(ended).containsExactly("first", "second");
    assertThat(memory.held()).isEqualTo(1_000 * KIB);
  }

  @Test
  void forgetsWhatWasRead() {
    holds("reader", 900);
    holds("reader", 0);
    holds("reader", 31);
    assertThat(memory.held()).isZero();
    now += 1_000;

    holds("reader", 100);
    holds("newcomer", 950);

    assertThat(ended).as("the time begins anew").containsExactly("newcomer");
  }

  @Test
  void endedHolderCountsNothing() {
    holds("attacker", 1_001);
    assertThat(ended).containsExactly("attacker");

    holds("attacker", 900);

    assertThat(memory.held()).isZero();
  }
}
