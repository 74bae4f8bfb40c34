package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Delivery;
import dev.sorcha.peer.sinks.DestinationException.Kind;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a sink gives up a transaction that was refused by itself, and not in a batch.
 *
 * <p>A destination that refuses everything, as some do after a wrong secret, says nothing about the
 * transactions. So only a few are rejected in a row. The next one is repeated until it is written,
 * and meanwhile the node reports the subscriber as stuck.
 *
 * <p>That limit is shared by all origins, so it leaves out what a working destination refuses too:
 * an unfit transaction, and a message in one of a broker's {@link DeniedTopics}.
 *
 * <p>A closed connection may be a mere outage, so it rejects only a message in a denied topic.
 */
final class RejectionPolicy {

  private static final Logger LOG = LoggerFactory.getLogger(RejectionPolicy.class);

  private final OptionalInt maxAttempts;
  private final int maxRejections;
  private final Optional<DeniedTopics> deniedTopics;

  private String refusedHash = "";
  private int refusals;

  /** The rejections that count, since the last transaction that was written. */
  private int rejections;

  /** The transaction that has just been kept only because the destination may be broken. */
  private Optional<Delivery> inDoubt = Optional.empty();

  /**
   * @param maxAttempts the number of refusals after which a transaction is rejected; empty for
   *     never
   * @param maxRejections the limit of rejections in a row
   * @param deniedTopics empty unless the destination is an MQTT broker
   */
  RejectionPolicy(OptionalInt maxAttempts, int maxRejections, Optional<DeniedTopics> deniedTopics) {
    this.maxAttempts = maxAttempts;
    this.maxRejections = maxRejections;
    this.deniedTopics = deniedTopics;
  }

  /** Counts a refusal against its transaction, and returns whether to reject it. */
  boolean isLastAttempt(Delivery refused, Kind kind) {
    if (maxAttempts.isEmpty()) {
      return false;
    }
    refusals = refused.hash().equals(refusedHash) ? refusals + 1 : 1;
    refusedHash = refused.hash();
    if (isOwnFault(refused, kind)) {
      return true;
    }
    deniedTopics.ifPresent(topics -> topics.onRefused(refused));
    if (refusals < maxAttempts.getAsInt()) {
      return false;
    }
    if (kind == Kind.REFUSED && rejections < maxRejections) {
      return true;
    }
    inDoubt = Optional.of(refused);
    return false;
  }

  private boolean isOwnFault(Delivery refused, Kind kind) {
    return kind == Kind.UNFIT || deniedTopics.filter(topics -> topics.has(refused)).isPresent();
  }

  /** Returns how often the last transaction was refused. */
  int refusals() {
    return refusals;
  }

  void onRejected(Delivery rejected, Kind kind) {
    if (!isOwnFault(rejected, kind)) {
      rejections++;
    }
  }

  void onWritten(List<Delivery> written) {
    rejections = 0;
    deniedTopics.ifPresent(topics -> topics.onWritten(written));
  }

  /**
   * Returns whether the destination proves to work, after the last refusal has left that in doubt.
   * The sink must be closed.
   *
   * @param isDue whether the sink will write a later delivery
   */
  boolean clearsDestination(Predicate<Delivery> isDue) throws InterruptedException {
    if (inDoubt.isEmpty()) {
      return false;
    }
    Delivery refused = inDoubt.get();
    inDoubt = Optional.empty();
    if (deniedTopics.isPresent() && deniedTopics.get().acceptsLater(refused, isDue)) {
      return true;
    }
    if (rejections == maxRejections && refusals == maxAttempts.orElseThrow()) {
      LOG.error(
          "rejected {} transactions in a row, so the destination may be broken; {} is"
              + " retried instead. Check the destination and its credentials. If the transactions"
              + " are really invalid, raise max-consecutive-rejections",
          rejections,
          Item.name(refused));
    }
    return false;
  }
}
