package dev.sorcha.peer.store.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SubscribersTest {

  @TempDir Path folder;

  @Test
  void cursorSurvivesARestart() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      answer(open.subscribe("billing", 7));
      assertThat(answer(open.store.subscribers().acknowledge("billing", 9)))
          .isEqualTo(OptionalLong.of(9));
    }
    try (OpenStore open = OpenStore.in(folder)) {
      assertThat(open.store.subscribers().all())
          .singleElement()
          .satisfies(kept -> {
            assertThat(kept.name()).isEqualTo("billing");
            assertThat(kept.acknowledged()).isEqualTo(9);
          });
      assertThat(answer(open.subscribe("billing", 0))).map(Subscriber::acknowledged).contains(9L);
    }
  }

  @Test
  void cursorMovesOnlyForward() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      answer(open.subscribe("billing", 7));

      assertThat(answer(open.store.subscribers().acknowledge("billing", 9)))
          .isEqualTo(OptionalLong.of(9));
      assertThat(answer(open.store.subscribers().acknowledge("billing", 8)))
          .isEqualTo(OptionalLong.of(9));
      assertThat(answer(open.store.subscribers().acknowledge("nobody", 8))).isEmpty();
    }
  }

  @Test
  void limitsTheNumberOfSubscribers() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      for (int i = 0; i < TransactionStore.MAX_SUBSCRIBERS; i++) {
        assertThat(answer(open.subscribe("s" + i, 0))).isPresent();
      }

      assertThat(answer(open.subscribe("more", 0))).isEqualTo(Optional.empty());
      assertThat(answer(open.subscribe("s0", 0))).isPresent();
      assertThat(answer(open.store.subscribers().remove("s0"))).isTrue();
      assertThat(answer(open.store.subscribers().remove("s0"))).isFalse();
      assertThat(answer(open.subscribe("more", 0))).isPresent();
    }
  }

  /** The control: without the trigger, the same edit succeeds. */
  @Test
  void failedEditDoesNotStopTransactions() throws Exception {
    try (OpenStore open = OpenStore.in(folder)) {
      answer(open.subscribe("billing", 0));
      open.run(
          "CREATE TRIGGER no BEFORE UPDATE ON subscribers BEGIN SELECT RAISE(ABORT, 'told to');"
              + " END");

      CompletableFuture<OptionalLong> refused = open.store.subscribers().acknowledge("billing", 1);
      assertThat(refused)
          .failsWithin(OpenStore.SOON)
          .withThrowableOfType(ExecutionException.class)
          .withMessageContaining("told to");
      assertThat(open.accept(OpenStore.transaction("one"))).isPositive();

      open.run("DROP TRIGGER no");
      assertThat(answer(open.store.subscribers().acknowledge("billing", 1)))
          .isEqualTo(OptionalLong.of(1));
    }
  }

  @Test
  void closedStoreRefusesEdits() throws Exception {
    OpenStore open = OpenStore.in(folder);
    open.close();

    assertThat(open.store.subscribers().acknowledge("billing", 1))
        .failsWithin(OpenStore.SOON)
        .withThrowableOfType(ExecutionException.class)
        .withMessageContaining("closed");
  }

  private static <T> T answer(CompletableFuture<T> asked) throws Exception {
    return asked.get(OpenStore.SOON.toSeconds(), TimeUnit.SECONDS);
  }
}
