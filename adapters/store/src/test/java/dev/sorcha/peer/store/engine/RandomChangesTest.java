package dev.sorcha.peer.store.engine;

import static dev.sorcha.peer.store.engine.OpenStore.ALICE;
import static dev.sorcha.peer.store.engine.OpenStore.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.OutboxAccount;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.StoreConfig;
import dev.sorcha.peer.store.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Drawn submissions, bodies of peers, repetitions, releases and restarts, in a store so small that
 * it prunes and compacts all the time.
 */
@Tag("system")
final class RandomChangesTest {

  private static final long MAX_BYTES = 8L << 20;
  private static final StoreConfig SMALL = StoreConfig.DEFAULT.withMaxBytes(MAX_BYTES);

  @TempDir Path folder;

  private final List<Transaction> all = new ArrayList<>();
  private final Map<TxId, Long> sequences = new HashMap<>();
  private final Set<Transaction> pending = new LinkedHashSet<>();

  static int[] seeds() {
    return Seeds.of(1, 2, 3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("random")
  void storeKeepsPendingBodiesSequencesAndSums(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    long bytes = 0;
    for (int life = 0; life < 4; life++) {
      try (OpenStore open = OpenStore.in(folder, SMALL)) {
        assertThat(open.store.status().bytes()).as("after a restart").isEqualTo(bytes);
        assertPending(open);
        for (int step = 0; step < 120; step++) {
          change(open, random);
        }
        await().atMost(SOON).untilAsserted(() -> assertSums(open));
        assertPending(open);
        bytes = open.store.status().bytes();
      }
    }
    assertThat(all.stream().mapToLong(Transaction::size).sum()).isGreaterThan(2 * MAX_BYTES);
  }

  private void change(OpenStore open, SplittableRandom random) throws Exception {
    int kind = random.nextInt(10);
    if (kind < 2 && !pending.isEmpty()) {
      Transaction released = List.copyOf(pending).get(random.nextInt(pending.size()));
      pending.remove(released);
      open.store.save(new Change.Release(released.id()));
      return;
    }
    boolean isNew = all.isEmpty() || random.nextInt(3) > 0;
    Transaction body = isNew ? fresh(random) : all.get(random.nextInt(all.size()));
    boolean isOwn = kind < 5;
    Input answer = isOwn ? submit(open, body) : receive(open, body);
    if (answer instanceof Input.SaveRefused) {
      long queued = pending.stream().mapToLong(Transaction::size).sum();
      assertThat(queued + body.size()).isGreaterThan(SMALL.maxQueuedBytes());
      return;
    }
    if (isNew) {
      all.add(body);
      sequences.put(body.id(), open.store.lastSequence());
    }
    long sequence = Objects.requireNonNull(sequences.get(body.id()));
    // Pruning runs concurrently, so only pending bytes are certain to be still there.
    boolean already =
        answer instanceof Input.Accepted accepted
            ? !accepted.fresh()
            : answer instanceof Input.Kept kept && kept.already();
    boolean wasPending = pending.contains(body);
    if (isNew || wasPending) {
      assertThat(already).isEqualTo(wasPending);
    }
    if (isOwn) {
      assertThat(answer).isEqualTo(new Input.Accepted(body.id(), sequence, !already, !wasPending));
      pending.add(body);
    } else {
      // Bytes that come back after pruning have a second record.
      long later = isNew ? 0 : ((Input.Kept) answer).laterRecords();
      assertThat(later).isGreaterThanOrEqualTo(all.size() - 1L - all.indexOf(body));
      assertThat(answer).isEqualTo(new Input.Kept(body.id(), true, already, later));
    }
  }

  private static Transaction fresh(SplittableRandom random) {
    byte[] bytes = new byte[random.nextInt(25) == 0 ? (1 << 20) + 1 : random.nextInt(16, 150_000)];
    random.nextBytes(bytes);
    return Transaction.of(bytes);
  }

  private static Input submit(OpenStore open, Transaction body) throws Exception {
    if (body.size() <= 1 << 20) {
      return open.answerTo(new Change.Accept(body));
    }
    long stage = open.store.staging().newStage();
    open.store.staging().stage(stage, 0, Chunk.allOf(body)).get();
    Input answer =
        open.answerTo(new Change.Large.Accept(body.id(), body.size(), stage, OutboxAccount.NONE));
    open.store.staging().dropStage(stage);
    return answer;
  }

  private static Input receive(OpenStore open, Transaction body) throws Exception {
    if (body.size() <= 1 << 20) {
      return open.answerTo(new Change.Keep(body, ALICE));
    }
    for (int index = 0; index < Chunk.countOf(body.size()); index++) {
      open.answerTo(new Change.Large.Stage(body.id(), index, Pieces.of(body, index)));
    }
    return open.answerTo(
        new Change.Large.Keep(
            body.id(), body.size(), ALICE, Change.Purpose.DELIVERY, Optional.empty()));
  }

  private void assertPending(OpenStore open) throws StoreException {
    open.settle();
    assertThat(open.storedState().outbox())
        .extracting(StoredState.OutboxRow::id)
        .containsExactlyElementsOf(
            pending.stream()
                .map(Transaction::id)
                .sorted(Comparator.comparing(id -> Objects.requireNonNull(sequences.get(id))))
                .toList());
    for (Transaction body : pending) {
      assertThat(open.store.find(body.id()).orElseThrow().bytes()).isEqualTo(body.bytes());
    }
  }

  /** The gauges count exactly what can be read, and nothing after the first sequence is missing. */
  private void assertSums(OpenStore open) throws StoreException {
    open.settle();
    long readable = 0;
    for (Transaction body : all) {
      boolean isStored = open.store.find(body.id()).isPresent();
      readable += isStored ? body.size() : 0;
      long sequence = Objects.requireNonNull(sequences.get(body.id()));
      assertThat(isStored || sequence < open.store.firstSequence()).isTrue();
    }
    StoreStatus status = open.store.status();
    assertThat(status.bytes()).isEqualTo(readable).isLessThanOrEqualTo(MAX_BYTES);
    assertThat(status.rows()).isEqualTo(all.size());
    assertThat(status.damaged()).isZero();
  }
}
