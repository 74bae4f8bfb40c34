package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.NodeEvent;
import io.micrometer.core.instrument.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the core's events by their type. */
final class EventCounters {

  private final Meters meters;
  private final Map<Class<?>, List<Counter>> counters = new HashMap<>();

  EventCounters(Meters meters) {
    this.meters = meters;
    add(
        "transactions.received",
        "Verified transactions received from peers",
        NodeEvent.Learned.class);
    add("transaction.duplicates", "Transactions received again", NodeEvent.DuplicateBody.class);
    add(
        "transactions.custody",
        "Submissions acknowledged by enough peers",
        NodeEvent.InCustody.class);
    add(
        "transaction.attempts.failed",
        "Attempts that no peer acknowledged",
        NodeEvent.AttemptFailed.class,
        NodeEvent.DeadLettered.class);
    add(
        "transaction.dead.letters",
        "Submissions that became dead letters",
        NodeEvent.DeadLettered.class);
    add(
        "transaction.dead.letters.retried",
        "Retried dead letters",
        NodeEvent.DeadLetterRetried.class);
    add(
        "transaction.dead.letters.discarded",
        "Discarded dead letters",
        NodeEvent.DeadLetterDiscarded.class);
    add(
        "pulls.exhausted",
        "Announced transactions that no announcer served",
        NodeEvent.PullExhausted.class);
    add(
        "announcements.ignored",
        "Announcements ignored as too large or above a limit",
        NodeEvent.AnnouncementIgnored.class);
    add(
        "transfers.begun",
        "Transfers of large transactions that began",
        NodeEvent.TransferBegun.class);
    add(
        "transfers.moved",
        "Transfers that continued with another peer",
        NodeEvent.TransferMoved.class);
    add("transfers.ended", "Completed transfers", NodeEvent.TransferEnded.class);
    add("transfers.failed", "Abandoned transfers", NodeEvent.TransferFailed.class);
    add(
        "history.losses",
        "Certain or possible losses found while catching up",
        NodeEvent.TransactionsLost.class);
    add("storage.failures", "Failed commits", NodeEvent.StorageFailed.class);
    add(
        "peer.bans",
        "Bans, automatic or by operators",
        NodeEvent.Banned.class,
        NodeEvent.BannedByOperator.class);
    add(
        "breakers.opened",
        "Peers left alone after repeated failures",
        NodeEvent.BreakerOpened.class);
    add("peers.removed", "Peers evicted or removed from the table", NodeEvent.PeerRemoved.class);
    add(
        "peers.suspected",
        "Silent links that other peers were asked about",
        NodeEvent.PeerSuspected.class);
    add("address.changes", "Changes of the address told to peers", NodeEvent.AddressChanged.class);
  }

  private void add(String name, String description, Class<?>... events) {
    Counter counter = meters.counter(name, description);
    for (Class<?> event : events) {
      counters.computeIfAbsent(event, _ -> new ArrayList<>()).add(counter);
    }
  }

  void count(NodeEvent event) {
    counters.getOrDefault(event.getClass(), List.of()).forEach(Counter::increment);
  }

  /** Returns the number of events of a type since the start. */
  long counted(Class<? extends NodeEvent> event) {
    return (long) counters.getOrDefault(event, List.of()).getFirst().count();
  }
}
