package dev.sorcha.peer.client;

import java.io.ByteArrayOutputStream;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/**
 * Collects the body of a response, and fails if nothing arrives for too long. The timeout of a
 * request covers only the headers. A large body may take any time while it makes progress.
 */
final class TimedBody implements BodySubscriber<byte[]> {

  private final BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
  private final CompletableFuture<byte[]> body = bytes.getBody().toCompletableFuture().copy();
  private final Duration timeout;
  private final CompletableFuture<String> firstLine;
  private final ByteArrayOutputStream partialLine = new ByteArrayOutputStream();
  private volatile long progressNanos = System.nanoTime();

  TimedBody(Duration timeout) {
    this(timeout, CompletableFuture.completedFuture(""));
  }

  /** Also completes a future with the first line, without waiting for the rest. */
  TimedBody(Duration timeout, CompletableFuture<String> firstLine) {
    this.firstLine = firstLine;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    bytes.onSubscribe(subscription);
    watch(subscription);
  }

  private void watch(Flow.Subscription subscription) {
    if (body.isDone()) {
      return;
    }
    long leftNanos = progressNanos + timeout.toNanos() - System.nanoTime();
    if (leftNanos <= 0) {
      body.completeExceptionally(
          new HttpTimeoutException("the response stalled for " + timeout.toSeconds() + " s"));
      subscription.cancel();
      return;
    }
    // The timer ends with the body, so it does not keep the bytes in memory.
    var _ =
        body.copy()
            .orTimeout(leftNanos, TimeUnit.NANOSECONDS)
            .whenComplete((all, failure) -> watch(subscription));
  }

  @Override
  public void onNext(List<ByteBuffer> part) {
    progressNanos = System.nanoTime();
    part.forEach(this::scanForFirstLine);
    bytes.onNext(part);
  }

  private void scanForFirstLine(ByteBuffer part) {
    for (int at = part.position(); at < part.limit() && !firstLine.isDone(); at++) {
      if (part.get(at) == '\n') {
        firstLine.complete(partialLine.toString(StandardCharsets.UTF_8));
      } else {
        partialLine.write(part.get(at));
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    bytes.onError(failure);
  }

  @Override
  public void onComplete() {
    bytes.onComplete();
  }
}
