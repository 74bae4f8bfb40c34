package dev.sorcha.peer.client;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The receipts that have not succeeded, and that the application has not looked at, so that closing
 * the client can fail in their place. An application looks at a stage by calling any of its
 * methods.
 */
final class Unobserved {

  /** One is enough to fail, but the application may still look at some. The number is a guess. */
  private static final int MAX_FAILED = 4_096;

  private final Set<Stage<?>> stages = ConcurrentHashMap.newKeySet();
  private final AtomicInteger failed = new AtomicInteger();

  /** Every method of a {@code CompletionStage} calls one of the two that this overrides. */
  abstract static class Watched<T> extends CompletableFuture<T> {

    abstract void onLook();

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      onLook();
      return super.newIncompleteFuture();
    }

    @Override
    public CompletableFuture<T> toCompletableFuture() {
      onLook();
      return this;
    }
  }

  /** The receipt of a message or a transaction. */
  final class Stage<T> extends Watched<T> {
    private final String topic;
    private volatile @Nullable Thread client;
    private @Nullable Throwable failure;

    private Stage(String topic) {
      this.topic = topic;
    }

    @Override
    void onLook() {
      if (!Thread.currentThread().equals(client)) {
        forget();
      }
    }

    synchronized void forget() {
      if (stages.remove(this) && failure != null) {
        failed.decrementAndGet();
      }
    }

    /** Adds an action of the client itself. */
    void whenDone(Runnable action) {
      client = Thread.currentThread();
      var _ = whenComplete((value, thrown) -> action.run());
      client = null;
    }

    @Override
    public boolean complete(T value) {
      forget();
      return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
      onFailed(cause);
      return super.completeExceptionally(cause);
    }

    private synchronized void onFailed(Throwable cause) {
      if (failure == null && stages.contains(this)) {
        failure = cause;
        if (failed.incrementAndGet() > MAX_FAILED) {
          forget();
        }
      }
    }

    private synchronized @Nullable Throwable failure() {
      return failure;
    }
  }

  /**
   * @param topic empty for a transaction
   */
  <T> Stage<T> add(String topic) {
    Stage<T> stage = new Stage<>(topic);
    stages.add(stage);
    return stage;
  }

  /** Returns a flush whose failure, if the application looks at it, stands for its topic's. */
  CompletableFuture<Void> covering(String topic, CompletableFuture<Void> flush) {
    CompletableFuture<Void> result =
        new Watched<>() {
          @Override
          void onLook() {
            var _ =
                flush.whenComplete((none, failure) -> {
                  if (failure != null) {
                    forgetFailures(topic);
                  }
                });
          }
        };
    relay(flush, result);
    return result;
  }

  /** Completes one future like another. */
  private static <T> void relay(CompletableFuture<T> source, CompletableFuture<T> target) {
    var _ =
        source.whenComplete((value, failure) -> {
          if (failure == null) {
            target.complete(value);
          } else {
            target.completeExceptionally(failure);
          }
        });
  }

  private void forgetFailures(String topic) {
    stages.stream()
        .filter(stage -> stage.topic.equals(topic) && stage.failure() != null)
        .forEach(Stage::forget);
  }

  /** Throws if one has failed or is still open. */
  void requireNone() {
    List<Stage<?>> left = List.copyOf(stages);
    if (!left.isEmpty()) {
      throw new IllegalStateException(
          "messages or transactions have failed or may not have reached the node, and the program"
              + " has not looked at their stages",
          left.stream().map(Stage::failure).filter(Objects::nonNull).findAny().orElse(null));
    }
  }
}
