package dev.sorcha.peer.node.health;

import dev.sorcha.peer.api.service.admin.HealthProbes;
import dev.sorcha.peer.base.facts.StoreStatus;
import dev.sorcha.peer.base.facts.Subscriber;
import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.base.lifecycle.StopSignal;
import dev.sorcha.peer.base.loop.IdleThrottle;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.health.Facts;
import dev.sorcha.peer.core.health.Finding;
import dev.sorcha.peer.core.health.FindingCode;
import dev.sorcha.peer.core.health.HealthVerdict;
import dev.sorcha.peer.core.health.MachineRules;
import dev.sorcha.peer.core.health.OpenLosses;
import dev.sorcha.peer.core.health.Shown;
import dev.sorcha.peer.core.health.TopicRules;
import dev.sorcha.peer.core.health.TransactionRules;
import dev.sorcha.peer.node.logging.Journal;
import dev.sorcha.peer.node.monitoring.Monitoring;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.topics.Topics;
import dev.sorcha.peer.topics.index.TopicBacklog;
import dev.sorcha.peer.values.Values;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Checks the health of a running node periodically, and answers its probes. */
public final class NodeHealth implements HealthProbes {

  private final HealthSources node;
  private final StopSignal stop;
  private final HealthMonitor monitor;
  private final SubscriberMonitor subscribers;
  private final HealthFacts facts;
  private final AtomicBoolean isDismissing = new AtomicBoolean();

  private NodeHealth(
      HealthSources node,
      StopSignal stop,
      HealthMonitor monitor,
      SubscriberMonitor subscribers,
      HealthFacts facts) {
    this.node = node;
    this.stop = stop;
    this.monitor = monitor;
    this.subscribers = subscribers;
    this.facts = facts;
  }

  /** Starts the checks, and reports their results to the metrics and the journal. */
  public static NodeHealth start(
      StartContext context, HealthSources node, Monitoring monitoring, Journal journal) {
    TransactionStore store = node.store();
    SubscriberMonitor subscribers =
        new SubscriberMonitor(
            store.subscribers()::all,
            subscriber -> count(subscriber, store, node.topics()),
            () -> store.rejections().counts(false),
            store.rejections()::counted,
            context.clock(),
            monitoring.metrics()::subscribersLag);
    context.parts().add(subscribers);
    HealthFacts source = new HealthFacts(context, node, subscribers);
    monitoring.watch(List.of(subscribers.rejectionLimit()));
    HealthMonitor monitor =
        new HealthMonitor(
            source::now,
            context.clock(),
            (facts, result) -> {
              monitoring
                  .metrics()
                  .onHealthChecked(result.verdict(), OpenLosses.of(facts), facts.unread());
              monitoring
                  .metrics()
                  .onLeavesCounted(facts.leaves().size(), facts.status().leaves().size());
              journal.onHealthChecked(result);
              node.summaries()
                  .onChecked(
                      facts,
                      result.verdict(),
                      node.network().port().traffic(),
                      node.store().inventory(),
                      node.values()
                          .map(it -> it.versions().reported())
                          .orElse(NodeSummary.Tables.NONE));
            });
    context.parts().add(monitor);
    // Without local listeners, only other nodes or a collector could read the results.
    if (context.settings().localListeners()
        || node.summaries().isSharing()
        || monitoring.isExporting()) {
      BooleanSupplier isIdle = () -> context.mailbox().isCoreIdle() && !subscribers.hasBacklog();
      LongSupplier changes =
          () ->
              store.subscribers().editCount()
                  + node.topics().lastPosition()
                  + node.values().map(Values::changeCount).orElse(0L);
      monitor.start(new IdleThrottle(isIdle, changes, System::nanoTime));
      subscribers.start(new IdleThrottle(isIdle, changes, System::nanoTime));
    }
    return new NodeHealth(node, context.stop(), monitor, subscribers, source);
  }

  private static SubscriberMonitor.Count count(
      Subscriber subscriber, TransactionStore store, Topics topics) throws StoreException {
    if (!subscriber.readsTopics()) {
      return SubscriberMonitor.Count.ofLog(
          subscriber, store.subscribers().backlog(subscriber), store.lastSequence());
    }
    TopicBacklog backlog = topics.backlog(subscriber);
    return new SubscriberMonitor.Count(
        backlog.messages(), topics.lastPosition(), backlog.total() - backlog.messages());
  }

  /** Returns a verdict that is at most half a second old. It may block for about a second. */
  public HealthVerdict look() {
    return monitor.check();
  }

  /**
   * Ends one of the {@link FindingCode#dismissible} findings until the next loss. Completes after
   * the fsync, and fails while another dismissal waits for the disk.
   *
   * @return the finding; empty if the node did not have it
   */
  public CompletableFuture<Optional<Finding>> dismiss(FindingCode code, Optional<String> cause) {
    if (!isDismissing.compareAndSet(false, true)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("another dismissal is in progress; try again"));
    }
    // A stalled disk would occupy the carrier of the caller's virtual thread. The copy keeps a
    // cancellation from skipping the task.
    return CompletableFuture.supplyAsync(
            () -> dismissNow(code, cause),
            Thread.ofPlatform().daemon().name("health-dismiss")::start)
        .copy();
  }

  private Optional<Finding> dismissNow(FindingCode code, Optional<String> cause) {
    try {
      Optional<Finding> dismissed = facts.dismiss(code, cause);
      monitor.checkNow();
      return dismissed;
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "cannot write " + DismissedLosses.NAME + "; check the disk and the data folder", failure);
    } finally {
      isDismissing.set(false);
    }
  }

  /** Returns the backlogs of all named subscribers, about a second old. Does not block. */
  public List<Facts.Backlog> backlogs() {
    return subscribers.backlogs();
  }

  /** Returns what members had yet to read of this node's log at the last check. Does not block. */
  public List<Facts.Unread> unread() {
    return facts.unread();
  }

  @Override
  public Duration loopSilence() {
    return Duration.ofNanos(node.loop().silentNanos());
  }

  @Override
  public boolean storeAlive() {
    return node.store().isAlive();
  }

  @Override
  public Optional<Finding> refusing() {
    StoreStatus stored = node.store().status();
    return MachineRules.refusing(
            node.loop().isRunning(), stop.isDraining(), stored.diskLow(), stored.failed())
        .or(this::removed)
        .or(() -> TransactionRules.refusing(node.status().lastKnown().queue()));
  }

  @Override
  public Optional<Finding> topicsUnready() {
    FindingCode starting = FindingCode.NODE_STARTING;
    boolean isOpen = node.topics().isOpen();
    return TopicRules.unready(node.topics().facts())
        .or(() ->
            isOpen
                ? Optional.empty()
                : Optional.of(
                    new Finding(starting, "the topic index is not open yet", starting.remedy())));
  }

  private Optional<Finding> removed() {
    return monitor.latest().findings().stream()
        .map(Shown::finding)
        .filter(finding -> finding.code() == FindingCode.NETWORK_REMOVED)
        .findFirst();
  }

  @Override
  public HealthVerdict verdict() {
    return monitor.latest();
  }

  @Override
  public int reachablePeers() {
    return node.status().lastKnown().reachable();
  }
}
