package dev.sorcha.peer.core.link;

import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Direction;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LinkId;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** One stream to a peer, with its dialect and its signs of life. */
final class Link {

  /** Longest time between two measurements of the round trip. */
  static final Duration MEASURED = Duration.ofSeconds(30);

  /** A link that ends within this time is short-lived. A guess. */
  static final Duration SHORT_LIFE = Duration.ofSeconds(10);

  final LinkId id;
  final PeerId peer;
  final String host;
  final Direction direction;
  final Optional<PeerAddress> dialled;

  /** Whether the connection began as one for REST. */
  final boolean isUpgraded;

  Dialect dialect = Dialect.UNKNOWN;
  boolean closing;

  /** Whether the peer had no other link when this one opened. */
  boolean alone;

  /** Whether the peer's version is too old, so that its frames are ignored. */
  boolean isRefused;

  boolean sendsHints;

  /** The last condition that each end has reported here. */
  Optional<NodeCondition> conditionHeard = Optional.empty();

  Optional<NodeCondition> conditionSaid = Optional.empty();

  /** Whether the peer has sent a goodbye. */
  boolean heardGoodbye;

  final Instant upSince;

  /** When the last frame arrived. */
  Instant heardAt;

  /** When the last report of received bytes came, and the last one of more than idle chatter. */
  Instant readAt;

  Instant sendingAt = Instant.MIN;

  /** Number of the last ping. */
  long pingNumber;

  Instant pingedAt = Instant.MIN;

  /** When the first ping after the last arrival was sent. */
  Instant askedAt = Instant.MIN;

  /** When the round trip is measured next, even on a busy link. */
  Instant measureAt;

  /** Consecutive checks at which the link had been active since the previous one. */
  int talks;

  /** Hellos after the first one, which announce a new address. */
  int hellosHeard;

  int hellosSaid;

  Link(Input.LinkUp up, Instant now) {
    this.id = up.link();
    this.peer = up.peer();
    this.host = up.host();
    this.direction = up.direction();
    this.dialled = up.dialled();
    this.isUpgraded = up.transport() == Transport.REST;
    this.upSince = now;
    this.heardAt = now;
    this.readAt = now;
    this.measureAt = now.plus(MEASURED);
  }

  /** Whether either end has begun to close the link. */
  boolean isGoing() {
    return closing || heardGoodbye;
  }

  /** The name of the transport in the API. Upgraded links have the names of REST. */
  String path() {
    if (direction == Direction.OUTBOUND) {
      return isUpgraded ? "rest" : "stream out";
    }
    // "polled" is the documented name of a stream over REST that the peer has opened.
    return isUpgraded ? "polled" : "stream in";
  }

  boolean hasLasted(Instant now) {
    return !now.isBefore(upSince.plus(SHORT_LIFE));
  }

  boolean isReady() {
    return dialect != Dialect.UNKNOWN && !closing;
  }
}
