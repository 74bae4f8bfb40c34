package dev.sorcha.peer.node;

import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.model.TxId;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** The applications of the soak, a submitter and a reader for each node, and their ledger. */
final class SoakLoad implements AutoCloseable {
  private static final Duration SUBMIT_PAUSE = Duration.ofMillis(50);
  private static final Duration READ_PAUSE = Duration.ofMillis(200);
  private static final int MAX_SMALL_BYTES = 4_096;
  private static final int LARGE_ONE_IN = 2_000;
  private static final int CUSTODY_ONE_IN = 5;
  private static final int MAX_PROBLEMS = 100;

  final Set<TxId> accepted = ConcurrentHashMap.newKeySet();

  /** Requests to nodes that no fault touched meanwhile, and those of them that failed. */
  final LongAdder requests = new LongAdder();

  final LongAdder failures = new LongAdder();

  /** The first broken promises. */
  final Queue<String> problems = new ArrayBlockingQueue<>(MAX_PROBLEMS);

  private final Map<SoakNode, Set<TxId>> delivered = new LinkedHashMap<>();
  private final ScheduledExecutorService threads;
  private volatile boolean isSubmitting = true;

  private interface Step {
    void run() throws InterruptedException;
  }

  SoakLoad(List<SoakNode> nodes, SplittableRandom random) {
    threads = Executors.newScheduledThreadPool(2 * nodes.size());
    for (SoakNode node : nodes) {
      Set<TxId> ids = ConcurrentHashMap.newKeySet();
      delivered.put(node, ids);
      repeat(new Submitter(node, random.split()), SUBMIT_PAUSE);
      repeat(new Reader(node, ids), READ_PAUSE);
    }
  }

  private void repeat(Step step, Duration pause) {
    var _ =
        threads.scheduleWithFixedDelay(
            () -> {
              try {
                step.run();
              } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException defect) {
                problems.offer(defect.toString());
              }
            },
            0,
            pause.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  /** Sends a request and counts it. Returns the body of a successful response. */
  private Optional<byte[]> send(SoakNode node, String path, Optional<byte[]> body)
      throws InterruptedException {
    BooleanSupplier untouched = node.untouched();
    Optional<HttpResponse<byte[]>> response = node.send(path, body);
    Optional<byte[]> success = response.filter(it -> it.statusCode() < 300).map(HttpResponse::body);
    if (untouched.getAsBoolean()) {
      requests.increment();
      if (success.isEmpty()) {
        failures.increment();
        System.out.println(
            node.name
                + " fails "
                + path
                + ": "
                + response
                    .map(it -> new String(it.body(), StandardCharsets.UTF_8))
                    .orElse("no response"));
      }
    }
    return success;
  }

  /** Submits one transaction after another, and repeats each until the node accepts it. */
  private final class Submitter implements Step {
    private final SoakNode node;
    private final SplittableRandom random;
    private Optional<byte[]> unaccepted = Optional.empty();

    Submitter(SoakNode node, SplittableRandom random) {
      this.node = node;
      this.random = random;
    }

    @Override
    public void run() throws InterruptedException {
      if (!isSubmitting) {
        return;
      }
      byte[] bytes = unaccepted.orElseGet(this::create);
      unaccepted = Optional.of(bytes);
      String query = random.nextInt(CUSTODY_ONE_IN) == 0 ? "?wait=custody&copies=2&seconds=2" : "";
      if (send(node, "/transactions" + query, unaccepted).isPresent()) {
        accepted.add(TxId.hash(bytes));
        unaccepted = Optional.empty();
      }
    }

    private byte[] create() {
      int extra = random.nextInt(LARGE_ONE_IN) == 0 ? Frame.MAX_WHOLE : 0;
      byte[] bytes = new byte[extra + random.nextInt(32, MAX_SMALL_BYTES)];
      random.nextBytes(bytes);
      return bytes;
    }
  }

  /** Reads batches from a cursor of its own, and verifies order, bytes and uniqueness. */
  private final class Reader implements Step {
    private final SoakNode node;
    private final Set<TxId> ids;
    private long cursor;

    Reader(SoakNode node, Set<TxId> ids) {
      this.node = node;
      this.ids = ids;
    }

    @Override
    public void run() throws InterruptedException {
      ByteBuffer batch =
          ByteBuffer.wrap(
              send(node, "/transactions/batch?after=" + cursor, Optional.empty())
                  .orElse(new byte[0]));
      while (batch.hasRemaining()) {
        long sequence = batch.getLong();
        TxId id = TxId.ofDigest(take(batch, TxId.BYTES));
        byte[] body = take(batch, Math.max(0, batch.getInt()));
        require(sequence > cursor, sequence, "is out of order");
        require(TxId.hash(body).equals(id), sequence, "has wrong or no bytes");
        require(ids.add(id), sequence, "repeats an earlier delivery");
        cursor = sequence;
      }
    }

    private static byte[] take(ByteBuffer from, int count) {
      byte[] bytes = new byte[count];
      from.get(bytes);
      return bytes;
    }

    private void require(boolean holds, long sequence, String otherwise) {
      if (!holds) {
        problems.offer("delivery " + sequence + " of " + node.name + " " + otherwise);
      }
    }
  }

  void stopSubmitting() {
    isSubmitting = false;
  }

  /** The number of accepted transactions that each node's reader lacks, by the node's name. */
  Map<String, Long> missing() {
    Map<String, Long> missing = new TreeMap<>();
    delivered.forEach((node, ids) ->
        missing.put(node.name, accepted.stream().filter(id -> !ids.contains(id)).count()));
    return missing;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
