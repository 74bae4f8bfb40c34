package dev.sorcha.peer.store.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.store.engine.OpenStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerdictRowsTest {

  private static final Transaction ONE = Transaction.of("one".getBytes(StandardCharsets.UTF_8));

  private static final PeerId ALICE = new PeerId("a".repeat(64));

  @TempDir Path folder;

  @Test
  void oneRejectionIsEnoughAndMayBeRevised() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      keep(open);
      answer(open.subscribe("billing", 0));
      answer(open.subscribe("validator", 0));

      assertThat(answer(open.store.subscribers().saveVerdict("billing", ONE.id(), true, "", false)))
          .contains(false);
      assertThat(
              answer(
                  open.store
                      .subscribers()
                      .saveVerdict("validator", ONE.id(), false, "no account", false)))
          .contains(true);
      assertThat(answer(open.store.subscribers().saveVerdict("billing", ONE.id(), true, "", false)))
          .contains(true);
      assertThat(open.store.subscribers().verdicts(ONE.id()))
          .extracting(
              SubscriberVerdict::subscriber, SubscriberVerdict::accepted, SubscriberVerdict::reason)
          .containsExactly(tuple("billing", true, ""), tuple("validator", false, "no account"));
      assertThat(open.storedState().rejected()).containsExactly(ONE.id());

      assertThat(
              answer(open.store.subscribers().saveVerdict("validator", ONE.id(), true, "", false)))
          .contains(false);
      assertThat(open.storedState().rejected()).isEmpty();
    }
  }

  @Test
  void reportsAVerdictAfterItsCommit() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      keep(open);
      answer(open.subscribe("validator", 0));
      answer(open.store.subscribers().saveVerdict("validator", ONE.id(), false, "why", false));

      assertThat(open.next())
          .isEqualTo(new Input.Judged(ONE.id(), 3, "validator", false, "why", true));
    }
  }

  @Test
  void refusesAVerdictWithoutTransactionOrSubscriber() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      answer(open.subscribe("validator", 0));
      assertThat(
              answer(
                  open.store.subscribers().saveVerdict("validator", ONE.id(), false, "why", false)))
          .isEmpty();
      keep(open);
      assertThat(
              answer(open.store.subscribers().saveVerdict("nobody", ONE.id(), false, "why", false)))
          .isEmpty();
    }
  }

  private static void keep(OpenStore open) throws Exception {
    open.store.save(new Change.Keep(ONE, ALICE));
    assertThat(open.next()).isInstanceOf(Input.Kept.class);
  }

  private static <T> T answer(CompletableFuture<T> asked) throws Exception {
    return asked.get(OpenStore.SOON.toSeconds(), TimeUnit.SECONDS);
  }
}
