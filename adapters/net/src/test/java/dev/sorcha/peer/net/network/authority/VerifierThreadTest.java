package dev.sorcha.peer.net.network.authority;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class VerifierThreadTest {

  private final VerifierThread verifier = new VerifierThread();
  private final List<String> done = new CopyOnWriteArrayList<>();

  private Runnable task(String name) {
    return () ->
        done.add(
            name
                + (Thread.currentThread().getName().equals("statements")
                    ? " by the thread"
                    : " by the caller"));
  }

  @Test
  void callerDoesTheWorkOnlyWhileTooMuchWaitsAndAfterTheEnd() {
    CompletableFuture<Void> disk = new CompletableFuture<>();
    verifier.execute(VerifierThread.MAX_WAITING_BYTES / 2, disk::join);
    verifier.execute(100, task("small"));
    verifier.execute(VerifierThread.MAX_WAITING_BYTES / 2, task("large"));

    disk.complete(null);
    verifier.close();
    verifier.execute(100, task("late"));

    assertThat(done)
        .containsExactly("large by the caller", "small by the thread", "late by the caller");
  }
}
