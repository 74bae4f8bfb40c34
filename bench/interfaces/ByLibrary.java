import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.client.Consumer;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.client.Receipt;
import dev.sorcha.peer.client.Topic;
import dev.sorcha.peer.client.ValuesReceipt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/** The features through the Java library. It reads a job from each line, and prints a count. */
record ByLibrary(Peer peer, String name, Path file, int count, int size, long after) {

  private static final int IN_FLIGHT = 1024;

  static void main() throws Exception {
    Map<String, Peer> peers = new HashMap<>();
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] fields = line.split("\t");
      if (!peers.containsKey(fields[1])) {
        peers.put(fields[1], PeerClient.builder().dataFolder(Path.of(fields[1])).build());
      }
      ByLibrary job =
          new ByLibrary(
              peers.get(fields[1]),
              fields[2],
              Path.of(fields[3]),
              Integer.parseInt(fields[4]),
              Integer.parseInt(fields[5]),
              Long.parseLong(fields[6]));
      IO.println(job.carryOut(fields[0]));
    }
  }

  private long carryOut(String feature) throws Exception {
    Topic topic = peer.topic(name);
    return switch (feature) {
      case "submit" -> sendAll(peer::submit, Receipt::already);
      case "publish" -> sendAll(topic::publish, PublishReceipt::already);
      case "consume_transactions" ->
          consume(sizes ->
              peer.subscriber(name)
                  .startAfter(after)
                  .consume(it -> sizes.accept(it.bytes().length)));
      case "consume_messages" ->
          consume(sizes -> topic.subscriber(name).consume(it -> sizes.accept(it.bytes().length)));
      case "validate" -> validate();
      case "replace_values" -> replaceValues();
      case "read_values" -> await(peer.values("table").get()).orElseThrow().values().size();
      default -> throw new IllegalArgumentException("no feature " + feature);
    };
  }

  private <T> long sendAll(Function<byte[], CompletionStage<T>> send, Predicate<T> isKnown)
      throws IOException, InterruptedException {
    Semaphore room = new Semaphore(IN_FLIGHT);
    List<CompletionStage<T>> receipts = new ArrayList<>();
    for (String item : lines()) {
      room.acquire();
      receipts.add(send.apply(item.getBytes(US_ASCII)).whenComplete((_, _) -> room.release()));
    }
    return receipts.stream().map(ByLibrary::await).filter(isKnown.negate()).count();
  }

  private long consume(Function<IntConsumer, Consumer> start) throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    AtomicLong whole = new AtomicLong();
    IntConsumer sizes =
        length -> {
          if (length == size && whole.incrementAndGet() == count) {
            done.countDown();
          }
        };
    try (Consumer _ = start.apply(sizes)) {
      done.await();
    }
    return whole.get();
  }

  private long validate() throws IOException, InterruptedException {
    Set<String> judged = ConcurrentHashMap.newKeySet();
    try (Consumer _ =
        peer.validate(candidate -> {
          judged.add(candidate.hash());
          return candidate.bytes().length == size;
        })) {
      return Math.min(sendAll(peer::submit, Receipt::already), judged.size());
    }
  }

  private long replaceValues() throws IOException {
    Map<String, String> values = new HashMap<>();
    lines().forEach(line -> values.put("key-" + values.size(), line));
    ValuesReceipt receipt = await(peer.values("table").replace(values));
    return receipt.added() + receipt.changed();
  }

  private List<String> lines() throws IOException {
    return List.of(Files.readString(file).split("\n"));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
