package dev.sorcha.peer.net.network;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.net.network.authority.Authority;
import dev.sorcha.peer.net.network.authority.MemberCertificate;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Decides what a node with the network's key may sign while its clock shows a time before the
 * network began. Any later time may be the correction of a clock that was ahead, and is believed.
 */
record ClockRules(MemberState state, Instant now) {

  /**
   * If this node's certificate is from before the root's start, the network already works with a
   * root that was dated in the future, and must keep working.
   */
  private boolean isBeforeNetwork() {
    return now.isBefore(state.root().getNotBefore().toInstant())
        && now.isBefore(state.certificate().getNotBefore().toInstant());
  }

  /** Fails if no certificate or invitation may be issued. The request can be repeated later. */
  void requirePlausible() throws IOException {
    if (isBeforeNetwork()) {
      throw beforeRoot(state.root(), now);
    }
  }

  static IOException beforeRoot(X509Certificate root, Instant now) {
    return new IOException(
        "the authority's clock says %s, but the network began at %s: correct that clock, or if it is right, run 'sorcha-peer network renew-root' there"
            .formatted(now.truncatedTo(ChronoUnit.SECONDS), Authority.issuedAt(root)));
  }

  /**
   * The date for removals and other statements that cannot wait for the clock. A removal from 1970
   * would disown everything that its member has signed, and be the first to be forgotten, so the
   * latest known date stands in for an impossible one.
   */
  Instant dateOfStatements() {
    if (!isBeforeNetwork()) {
      return now;
    }
    Roster roster = state.roster();
    X509Certificate own = state.certificate();
    return Stream.concat(
            roster.members().stream().map(Roster.Member::joined),
            roster.removals().stream().map(Removal::at))
        .filter(date -> MemberCertificate.isValidAt(own, date))
        .reduce(Authority.issuedAt(own), BinaryOperator.maxBy(Instant::compareTo))
        .plusSeconds(1);
  }
}
