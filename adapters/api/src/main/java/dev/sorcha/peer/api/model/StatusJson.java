package dev.sorcha.peer.api.model;

import dev.sorcha.peer.api.service.whereabouts.Whereabouts;
import dev.sorcha.peer.base.facts.SubscriberVerdict;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Status of a transaction, schema {@code transaction-status/v1}. Times are Unix milliseconds, or
 * null.
 *
 * @param custody number of peers that acknowledged a copy on their disk
 * @param announced number of peers to which this node announced it
 * @param fetched number of peers that fetched the bytes from this node
 * @param echoes number of peers that announced it to this node
 * @param transfer progress while a body above 1 MiB is being fetched, or null
 * @param verdicts verdicts of subscribers, by name
 * @param reachable number of reachable peers; {@code reached} of them answer that they have or had
 *     it, or give no answer but have shown a copy
 * @param where the answers of the linked peers, or null if they were not asked
 */
public record StatusJson(
    String schema,
    String hash,
    boolean held,
    boolean inOutbox,
    int custody,
    int attempts,
    String stage,
    @Nullable Long acceptedAt,
    @Nullable Long releasedAt,
    @Nullable Long nextAttempt,
    String reason,
    long announced,
    long fetched,
    long echoes,
    int reachable,
    int reached,
    List<Trace> peers,
    @Nullable Transfer transfer,
    List<SubscriberVerdict> verdicts,
    @Nullable WhereJson where) {

  private static final String SCHEMA = "transaction-status/v1";

  /** One peer, with the first time of each step and the bytes of a large body sent to it. */
  public record Trace(
      String id,
      boolean reachable,
      @Nullable Long announced,
      @Nullable Long fetched,
      @Nullable Long custody,
      @Nullable Long echoed,
      long sent) {}

  /** Progress of a large body; {@code size} is 0 until it is known. */
  public record Transfer(long bytes, long size, int sources, int announcers) {}

  public static StatusJson of(
      Report.TransactionStatus status,
      List<SubscriberVerdict> verdicts,
      Optional<Whereabouts> where) {
    Set<PeerId> now = new HashSet<>(status.reachable());
    return new StatusJson(
        SCHEMA,
        status.id().hex(),
        status.held(),
        status.inOutbox(),
        status.custody(),
        status.attempts(),
        StageWords.of(status.stage()),
        ApiJson.millis(status.acceptedAt()),
        ApiJson.millis(status.releasedAt()),
        ApiJson.millis(status.nextAttempt()),
        status.reason(),
        count(status, trace -> trace.announced().isPresent()),
        count(status, trace -> trace.fetched().isPresent()),
        count(status, trace -> trace.echoed().isPresent()),
        now.size(),
        where.map(it -> reached(status, it)).orElseGet(status::reached),
        status.traces().stream().map(of(now)).toList(),
        status
            .transfer()
            .map(it -> new Transfer(it.bytes(), it.sizeBytes(), it.sources(), it.announcers()))
            .orElse(null),
        verdicts,
        where.map(WhereJson::of).orElse(null));
  }

  private static int reached(Report.TransactionStatus status, Whereabouts where) {
    Set<PeerId> holders = new HashSet<>();
    status.traces().stream().filter(Report.PeerTrace::hasIt).forEach(it -> holders.add(it.peer()));
    for (Whereabouts.Peer peer : where.peers()) {
      switch (peer.place().state()) {
        case HAS, PRUNED -> holders.add(peer.id());
        case LACKS, INVALID -> holders.remove(peer.id());
        case UNKNOWN -> {}
      }
    }
    return (int) status.reachable().stream().distinct().filter(holders::contains).count();
  }

  /** Counts the peers with this property. */
  public static long count(Report.TransactionStatus status, Predicate<Report.PeerTrace> what) {
    return status.traces().stream().filter(what).count();
  }

  private static Function<Report.PeerTrace, Trace> of(Set<PeerId> reachable) {
    return trace ->
        new Trace(
            trace.peer().hex(),
            reachable.contains(trace.peer()),
            ApiJson.millis(trace.announced()),
            ApiJson.millis(trace.fetched()),
            ApiJson.millis(trace.custody()),
            ApiJson.millis(trace.echoed()),
            trace.sentBytes());
  }
}
