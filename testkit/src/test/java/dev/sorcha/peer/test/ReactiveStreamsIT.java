package dev.sorcha.peer.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.node.embed.EmbeddedNode;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;

/** Runs the required rules of the Reactive Streams TCK, which is written for TestNG. */
@Tag("system")
@Timeout(300)
final class ReactiveStreamsIT {

  /** The rule about unbounded demand reads this many items before it cancels. */
  private static final int TRANSACTIONS = 40;

  private static final long SIGNAL_TIMEOUT_MILLIS = 20_000;
  private static final long SILENCE_MILLIS = 50;
  private static final long COLLECTION_MILLIS = 1_500;

  @RegisterExtension static final TestNetwork network = TestNetwork.of(1).withApi();

  @TempDir static Path folder;

  private static EmbeddedNode embedded;
  private static Peer local;
  private static Peer client;

  @BeforeAll
  static void fill() throws Exception {
    embedded = EmbeddedNode.builder(folder.resolve("node")).listen("127.0.0.1", 0).start();
    local = embedded.connect();
    client = PeerClient.builder().dataFolder(network.node(0).dataFolder()).build();
    IntStream.range(0, TRANSACTIONS)
        .mapToObj(i -> ("transaction " + i).getBytes(UTF_8))
        .flatMap(bytes -> Stream.of(local.submit(bytes), client.submit(bytes)))
        .toList()
        .forEach(receipt -> receipt.toCompletableFuture().join());
  }

  @AfterAll
  static void close() {
    client.close();
    embedded.close();
  }

  @TestFactory
  Stream<DynamicTest> clientPublisher() throws IOException {
    Peer closed = PeerClient.builder().dataFolder(folder).build();
    closed.close();
    return rules(client.deliveriesAfter(0), closed.deliveriesAfter(0));
  }

  @TestFactory
  Stream<DynamicTest> embeddedPublisher() {
    Peer closed = embedded.connect();
    closed.close();
    return rules(local.deliveriesAfter(0), closed.deliveriesAfter(0));
  }

  private static <T> Stream<DynamicTest> rules(
      Flow.Publisher<T> endless, Flow.Publisher<T> failed) {
    List<Method> required =
        Arrays.stream(FlowPublisherVerification.class.getMethods())
            .filter(method -> method.getName().startsWith("required_"))
            .sorted(Comparator.comparing(Method::getName))
            .toList();
    assertThat(required).hasSizeGreaterThan(20);
    return required.stream()
        .map(rule ->
            DynamicTest.dynamicTest(
                rule.getName(),
                () -> {
                  try {
                    rule.invoke(new Verification<>(endless, failed));
                  } catch (InvocationTargetException broken) {
                    // This includes a rule that TestNG would skip.
                    throw new AssertionError(rule.getName() + ": " + broken.getCause(), broken);
                  }
                }));
  }

  private static final class Verification<T> extends FlowPublisherVerification<T> {

    private final Flow.Publisher<T> endless;
    private final Flow.Publisher<T> failed;

    Verification(Flow.Publisher<T> endless, Flow.Publisher<T> failed) {
      super(
          new TestEnvironment(SIGNAL_TIMEOUT_MILLIS, SILENCE_MILLIS, SILENCE_MILLIS),
          COLLECTION_MILLIS);
      this.endless = endless;
      this.failed = failed;
    }

    @Override
    public Flow.Publisher<T> createFlowPublisher(long elements) {
      // The null subscriber of rule 1.9 must reach the publisher under test.
      return subscriber ->
          endless.subscribe(subscriber == null ? null : new Limit<>(subscriber, elements));
    }

    @Override
    public Flow.Publisher<T> createFailedFlowPublisher() {
      return failed;
    }
  }

  /** Completes an endless publisher after some items. Requests pass through unchanged. */
  private static final class Limit<T> implements Flow.Subscriber<T> {

    private final Flow.Subscriber<? super T> downstream;
    private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
    private long left;

    Limit(Flow.Subscriber<? super T> downstream, long items) {
      this.downstream = downstream;
      this.left = items;
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription.complete(given);
      downstream.onSubscribe(given);
      completeAtTheLimit();
    }

    @Override
    public void onNext(T item) {
      left--;
      downstream.onNext(item);
      completeAtTheLimit();
    }

    private void completeAtTheLimit() {
      if (left == 0) {
        subscription.join().cancel();
        downstream.onComplete();
      }
    }

    @Override
    public void onError(Throwable failure) {
      downstream.onError(failure);
    }

    @Override
    public void onComplete() {
      downstream.onComplete();
    }
  }
}
