package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.base.config.JoinSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.StartupLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps a running node busy for a while, so that its start-up cache gets method profiles of
 * submitting, publishing, relaying and delivering. Its two peers and its applications run in this
 * process, where they do not distort those profiles. Only {@code build/train.sh} calls it.
 */
final class NodeTraining {

  /** On two processors, the first ten seconds go into loading classes and interpreting them. */
  private static final Duration LOAD_TIME = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private NodeTraining() {}

  /**
   * Runs the load, and prints its counts.
   *
   * @param arguments the last one is the folder of the node, which has founded a private network
   */
  public static void main(String... arguments) {
    int code = 1;
    try {
      System.out.println(
          "trained with " + train(Path.of(arguments[arguments.length - 1]), LOAD_TIME));
      code = 0;
    } catch (Exception failed) {
      System.err.println("the training load failed: " + failed);
    } finally {
      System.exit(code);
    }
  }

  /**
   * Returns the number of transactions of each kind of load.
   *
   * @param folder the peers get their folders beside this one
   */
  static Map<String, Long> train(Path folder, Duration time)
      throws IOException,
          StartException,
          InterruptedException,
          ExecutionException,
          TimeoutException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (PeerNode first = startPeer(folder, "first-peer");
        PeerNode _ = startPeer(folder, "second-peer")) {
      Path peerFolder = folder.resolveSibling(first.name());
      Map<String, Long> counts = new LinkedHashMap<>();
      // Single messages run alone, because the other loads would put them into batches.
      long middle = System.nanoTime() + time.toNanos() / 2;
      try (TrainingLoad node = new TrainingLoad(folder, middle);
          TrainingLoad peer = new TrainingLoad(peerFolder, middle)) {
        Map<String, Future<Long>> tasks = new LinkedHashMap<>();
        tasks.put("published alone", threads.submit(node.singleMessages()));
        tasks.put("verified alone", threads.submit(peer.singleMessages()));
        tasks.put("handled alone", threads.submit(node.topicConsumer()));
        await(tasks, counts);
      }
      long end = System.nanoTime() + time.toNanos() / 2;
      try (TrainingLoad node = new TrainingLoad(folder, end);
          TrainingLoad peer = new TrainingLoad(peerFolder, end)) {
        Map<String, Future<Long>> tasks = new LinkedHashMap<>();
        tasks.put("batched", threads.submit(node.batches()));
        tasks.put("streamed", threads.submit(node.stream()));
        tasks.put("called", threads.submit(node.calls()));
        tasks.put("posted", threads.submit(node.posts()));
        tasks.put("relayed", threads.submit(peer.batches()));
        tasks.put("subscribed", threads.submit(node.subscription()));
        tasks.put("consumed", threads.submit(node.consumer()));
        tasks.put("published", threads.submit(node.publications()));
        tasks.put("verified", threads.submit(peer.publications()));
        tasks.put("handled", threads.submit(node.topicConsumer()));
        await(tasks, counts);
      }
      return counts;
    } finally {
      threads.shutdownNow();
    }
  }

  private static void await(Map<String, Future<Long>> tasks, Map<String, Long> counts)
      throws InterruptedException, ExecutionException, TimeoutException {
    for (Map.Entry<String, Future<Long>> task : tasks.entrySet()) {
      counts.put(task.getKey(), task.getValue().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
  }

  /** Starts a member that admits itself with the founder's key, and stays on this machine. */
  private static PeerNode startPeer(Path founder, String name) throws StartException {
    String address =
        JsonMapper.shared().readTree(founder.resolve("node.json")).get("peer").asString();
    JoinSettings join =
        new JoinSettings(
            Optional.empty(),
            Optional.empty(),
            Optional.of(founder.resolve("network/ca.key")),
            Optional.of(founder.resolve("network/ca.crt")));
    NodeSettings defaults = NodeSettings.defaults(name, founder.resolveSibling(name));
    return PeerNode.start(
        defaults.with(changes -> {
          changes.listenHost = "127.0.0.1";
          changes.anyPorts();
          changes.address = AddressSettings.NOBODY;
          changes.bootstrap = List.of(BootstrapNode.parse(address));
          changes.security = defaults.security().withJoin(join);
        }),
        StartupLog.SILENT);
  }
}
