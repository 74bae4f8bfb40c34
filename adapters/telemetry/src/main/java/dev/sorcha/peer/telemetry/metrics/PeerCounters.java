package dev.sorcha.peer.telemetry.metrics;

import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import java.util.Map;
import java.util.Set;

/** Metrics of discovery, dials and lost peers. */
final class PeerCounters {

  /** Result of a discovery round. */
  private enum Round {
    NEW_PEERS,
    NOTHING_NEW,
    NO_ANSWER
  }

  /** Result of a dial of a bootstrap address. */
  private enum Bootstrap {
    ANSWERED,
    FAILED
  }

  private final Set<PeerAddress> bootstrap;
  private final Map<Failure.Kind, Counter> connectionErrors;
  private final Map<Failure.Kind, Counter> checksFailed;
  private final Map<Round, Counter> rounds;
  private final Map<Bootstrap, Counter> bootstrapAttempts;
  private final Map<Transport, Counter> transports;
  private final Map<Transport, Counter> connectionAttempts;
  private final Map<Failure.Kind, Counter> failedAttempts;
  private volatile double bootstrapSeconds;
  private long startedNanos;

  /**
   * @param bootstrap configured bootstrap nodes
   */
  PeerCounters(Meters meters, Set<PeerAddress> bootstrap) {
    this.bootstrap = Set.copyOf(bootstrap);
    this.connectionErrors =
        meters.counters(
            Failure.Kind.class, "connection.errors", "reason", "Failed dials and calls");
    this.checksFailed =
        meters.counters(Failure.Kind.class, "checks.failed", "kind", "Failures of known peers");
    this.rounds = meters.counters(Round.class, "discovery.rounds", "result", "Discovery rounds");
    this.bootstrapAttempts =
        meters.counters(
            Bootstrap.class, "bootstrap.attempts", "result", "Dials of bootstrap addresses");
    this.transports =
        meters.counters(Transport.class, "rungs.chosen", "rung", "Transports chosen for peers");
    this.connectionAttempts =
        meters.counters(Transport.class, "connection.attempts", "protocol", "Dials of peers");
    this.failedAttempts =
        meters.counters(Failure.Kind.class, "connection.attempts.failed", "reason", "Failed dials");
    Gauge.builder("bootstrap.connect.duration.seconds", this, it -> it.bootstrapSeconds)
        .description("Time from the start to the first answer of a bootstrap node; 0: none")
        .register(meters.registry());
  }

  /**
   * Returns the time from the start to the first answer of a bootstrap node; 0 if none has
   * answered.
   */
  double bootstrapSeconds() {
    return bootstrapSeconds;
  }

  /** The node has started. */
  void started() {
    startedNanos = System.nanoTime();
  }

  private void bootstrapAnswered() {
    Meters.count(bootstrapAttempts, Bootstrap.ANSWERED);
    if (bootstrapSeconds == 0) {
      bootstrapSeconds = (System.nanoTime() - startedNanos) / 1e9;
    }
  }

  /** Returns the number of failed dials and calls since the start. */
  long connectionErrors() {
    return (long) connectionErrors.values().stream().mapToDouble(Counter::count).sum();
  }

  /** A dial has started. */
  void dialled(Transport transport) {
    Meters.count(connectionAttempts, transport);
  }

  /** A link is open; it counts as a successful dial unless the peer dialled this node. */
  void linked(Input.LinkUp up) {
    if (up.dialled().map(bootstrap::contains).orElse(false)) {
      bootstrapAnswered();
    }
  }

  /** A dial over a transport without links was answered. */
  void answered(Input.DialAnswered answered) {
    if (bootstrap.contains(answered.address())) {
      bootstrapAnswered();
    }
  }

  /** A transport to a peer was chosen. */
  void chosen(NodeEvent.TransportChosen choice) {
    Meters.count(transports, choice.transport());
  }

  /** A dial failed. */
  void dialFailed(Input.DialFailed failed) {
    Meters.count(connectionErrors, failed.failure().kind());
    Meters.count(failedAttempts, failed.failure().kind());
    // A node without streams is reachable: the dial over its next transport counts.
    if (bootstrap.contains(failed.address())
        && failed.failure().kind() != Failure.Kind.UNIMPLEMENTED) {
      Meters.count(bootstrapAttempts, Bootstrap.FAILED);
    }
  }

  /** A unary call failed. */
  void callFailed(Failure failure) {
    Meters.count(connectionErrors, failure.kind());
  }

  /** A discovery round has ended. */
  void roundEnded(NodeEvent.RoundEnded round) {
    Meters.count(
        rounds,
        round.added() > 0
            ? Round.NEW_PEERS
            : round.answered() > 0 ? Round.NOTHING_NEW : Round.NO_ANSWER);
  }

  /** A check of a peer failed. */
  void checkFailed(Failure failure) {
    Meters.count(checksFailed, failure.kind());
  }
}
