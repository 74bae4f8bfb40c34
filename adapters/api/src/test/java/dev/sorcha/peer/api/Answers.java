package dev.sorcha.peer.api;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Collects the answers of a gRPC call. */
public final class Answers<A> implements StreamObserver<A> {

  public final LinkedBlockingQueue<A> all = new LinkedBlockingQueue<>();
  public final CompletableFuture<Status> end = new CompletableFuture<>();

  @Override
  public void onNext(A answer) {
    all.add(answer);
  }

  @Override
  public void onError(Throwable why) {
    end.complete(Status.fromThrowable(why));
  }

  @Override
  public void onCompleted() {
    end.complete(Status.OK);
  }

  public A next() throws InterruptedException {
    return Optional.ofNullable(all.poll(30, TimeUnit.SECONDS))
        .orElseThrow(
            () -> new AssertionError("no answer came; end of the call: " + end.getNow(null)));
  }

  public Status end() throws Exception {
    return end.get(30, TimeUnit.SECONDS);
  }
}
