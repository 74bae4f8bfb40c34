package dev.sorcha.peer.test;

import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.faults.FaultInjector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Tells who did not get what, and why it may be so. */
final class Diagnosis {

  /** Transactions described one by one. */
  private static final int MAX = 20;

  private static final int ANSWER_SECONDS = 2;

  private final List<TestNode> nodes;
  private final FaultInjector faults;
  private final Map<TxId, TestNode> submissions;

  /**
   * @param submissions transactions with the node that took them, in order; locked while it is read
   */
  Diagnosis(List<TestNode> nodes, FaultInjector faults, Map<TxId, TestNode> submissions) {
    this.nodes = List.copyOf(nodes);
    this.faults = faults;
    synchronized (submissions) {
      this.submissions = new LinkedHashMap<>(submissions);
    }
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    int incomplete = 0;
    for (Map.Entry<TxId, TestNode> submission : submissions.entrySet()) {
      List<TestNode> lacking = lacking(submission.getKey());
      if (!lacking.isEmpty() && incomplete++ < MAX) {
        lines.add(line(submission.getKey(), submission.getValue(), lacking));
      }
    }
    lines.addFirst(
        "%d of %d transactions are not on every node:".formatted(incomplete, submissions.size()));
    if (incomplete > MAX) {
      lines.add("  and " + (incomplete - MAX) + " more");
    }
    lines.add("Nodes:");
    nodes.forEach(node -> lines.add("  " + node + ": " + state(node)));
    return String.join(System.lineSeparator(), lines);
  }

  private List<TestNode> lacking(TxId id) {
    return nodes.stream()
        .filter(node -> faults.isDead(node.number()) || node.find(id).isEmpty())
        .toList();
  }

  private String line(TxId id, TestNode origin, List<TestNode> lacking) {
    String whom =
        lacking.stream()
            .map(node -> node + (whyNot(origin, node).isEmpty() ? "" : " " + whyNot(origin, node)))
            .collect(Collectors.joining(", "));
    return "  %s… from %s lacks at %s%s"
        .formatted(id.hex().substring(0, 12), origin, whom, progress(id, origin));
  }

  private String whyNot(TestNode origin, TestNode node) {
    if (faults.isDead(node.number())) {
      return "(killed)";
    }
    return faults.passes(origin.number(), node.number()) ? "" : "(apart)";
  }

  private String progress(TxId id, TestNode origin) {
    if (faults.isDead(origin.number())) {
      return "";
    }
    return answer(origin.peer().statusOf(id))
        .map(status ->
            "; %s%s"
                .formatted(
                    status.stage().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                    status.reason().isEmpty() ? "" : ": " + status.reason()))
        .orElse("");
  }

  private String state(TestNode node) {
    if (faults.isDead(node.number())) {
      return "killed";
    }
    return answer(node.peer().status())
        .map((NodeStatus status) ->
            "linked to "
                + nodes.stream()
                    .filter(other -> isLinked(status, other))
                    .map(TestNode::name)
                    .collect(Collectors.joining(", ", "[", "]"))
                + ", "
                + status.outbox()
                + " in the outbox")
        .orElse("does not answer");
  }

  private static boolean isLinked(NodeStatus status, TestNode other) {
    return status.peers().stream()
        .anyMatch(peer -> peer.reachable() && peer.info().id().hex().equals(other.id()));
  }

  private static <T> Optional<T> answer(CompletableFuture<T> asked) {
    try {
      return Optional.of(asked.get(ANSWER_SECONDS, TimeUnit.SECONDS));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException | TimeoutException silent) {
      return Optional.empty();
    }
  }
}
