package dev.sorcha.peer.net.peerport;

import dev.sorcha.peer.base.facts.Admission;
import dev.sorcha.peer.base.facts.Admission.Admitted;
import dev.sorcha.peer.base.facts.Admission.Refused;
import dev.sorcha.peer.base.facts.Member;
import dev.sorcha.peer.base.loop.CoreInbox;
import dev.sorcha.peer.core.boundary.Exclusion;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Roles;
import dev.sorcha.peer.net.tls.PeerTls;
import dev.sorcha.peer.net.tls.TrustRules;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks each connection against the trust rules, and tells the core what certificates permit. It
 * reports each refused peer once in {@value #QUIET_MINUTES} minutes, and at most {@value
 * #MAX_REPORTED} peers in that time.
 */
public final class PeerAuthorizer {

  private static final int QUIET_MINUTES = 10;
  private static final int MAX_REPORTED = 100;
  private static final int MAX_VOUCHED = 10_000;

  /**
   * A decision holds for this time on a connection: a removal ends calls soon after it is known.
   */
  private static final Duration DECISION_TTL = Duration.ofSeconds(3);

  /** Key of the last decision in a TLS session. */
  private static final String DECISION = "dev.sorcha.peer.admission";

  private final TrustRules rules;
  private final LeafCalls leaves;
  private final CoreInbox inbox;
  private final Function<X509Certificate, PeerId> identify;
  private final InstantSource clock;

  /** Guarded by this. */
  private final Map<PeerId, Instant> reported = new LinkedHashMap<>();

  /** Certified peers, oldest first. Guarded by itself. */
  private final LinkedHashSet<PeerId> vouched = new LinkedHashSet<>();

  private record Decision(String named, Admission admission, Instant at) {}

  /**
   * @param identify derives the peer ID from a certificate
   */
  public PeerAuthorizer(
      TrustRules rules,
      LeafCalls leaves,
      CoreInbox inbox,
      Function<X509Certificate, PeerId> identify,
      InstantSource clock) {
    this.identify = identify;
    this.rules = rules;
    this.leaves = leaves;
    this.inbox = inbox;
    this.clock = clock;
  }

  /** Returns the rules that this authorizer applies. */
  public TrustRules rules() {
    return rules;
  }

  public LeafCalls leaves() {
    return leaves;
  }

  /** The name that this node tells its peers. */
  public String network() {
    return rules.network();
  }

  /**
   * Decides about the peer at the other end of a connection.
   *
   * @param named the network that the peer names, or empty
   */
  public Admission judge(SSLSession session, PeerId peer, String named)
      throws SSLPeerUnverifiedException {
    Instant now = clock.instant();
    if (session.getValue(DECISION) instanceof Decision last
        && last.named().equals(named)
        && isRecent(last.at(), DECISION_TTL, now)) {
      return last.admission();
    }
    Admission admission = judge(chain(session), peer, named);
    session.putValue(DECISION, new Decision(named, admission, now));
    return admission;
  }

  /** A time in the future is not recent: the clock has been set back since. */
  private static boolean isRecent(Instant at, Duration limit, Instant now) {
    return !now.isBefore(at) && now.isBefore(at.plus(limit));
  }

  public static List<X509Certificate> chain(SSLSession session) throws SSLPeerUnverifiedException {
    List<X509Certificate> chain = new ArrayList<>();
    for (Certificate certificate : session.getPeerCertificates()) {
      chain.add((X509Certificate) certificate);
    }
    return chain;
  }

  /** Decides about a peer, and tells the core. */
  Admission judge(List<X509Certificate> chain, PeerId peer, String named) {
    Admission admission = rules.judge(chain, named);
    switch (admission) {
      case Admitted(var member) -> member.ifPresent(one -> vouch(peer, one));
      case Refused(var why, var detail) -> report(peer, false, why, detail);
    }
    return admission;
  }

  /** A peer showed renewed certificates on its link. Those of another key are ignored. */
  public void onRenewed(PeerId peer, List<X509Certificate> chain) {
    if (identify.apply(chain.getFirst()).equals(peer)) {
      var _ = judge(chain, peer, network());
    }
  }

  /** A peer has answered in a tunnel: tells the core what its certificate permits. */
  public void onAnsweredInTunnel(PeerId peer, PeerTls.Dial tls) {
    if (tls.trust().admission(network()) instanceof Admitted(var member)) {
      member.ifPresent(one -> vouch(peer, one));
    }
  }

  /**
   * Tells the core of a successful dial, and what the peer's certificate permits. If the peer has
   * become unacceptable since the handshake, the core learns that last, so that it ends the new
   * connection too.
   */
  public void onDialled(PeerId peer, PeerTls.Dial tls, Input connected) {
    switch (tls.trust().admission(network())) {
      case Admitted(var member) -> {
        member.ifPresent(one -> vouch(peer, one));
        inbox.put(connected);
      }
      case Refused _ -> {
        inbox.put(connected);
        inbox.put(new Input.Vouched(peer, Roles.DEFAULT, Duration.ZERO));
      }
    }
  }

  /** Tells the core what a peer's certificate permits. */
  private void vouch(PeerId peer, Member member) {
    synchronized (vouched) {
      vouched.add(peer);
      if (vouched.size() > MAX_VOUCHED) {
        vouched.removeFirst();
      }
    }
    Duration left = Duration.between(clock.instant(), member.until());
    // The core must watch a certificate that expires at this moment, instead of forgetting it.
    Duration watched = left.isPositive() ? left : Duration.ofNanos(1);
    Roles roles = member.isLeaf() ? Roles.LEAF : new Roles(!member.readOnly(), !member.readOnly());
    inbox.put(new Input.Vouched(peer, roles, watched, member.isLeaf()));
  }

  /** Whether a peer has shown a certificate of a trusted authority. */
  public boolean hasVouched(PeerId peer) {
    synchronized (vouched) {
      return vouched.contains(peer);
    }
  }

  /**
   * A dial ended in a refusal. A node that was removed while it was off has no other way to learn
   * of that. It believes only the authority's signature, never the peer's word.
   *
   * @return whether the refusal was reported
   */
  public boolean onFailedDial(PeerId peer, Refusals.Found refusal) {
    if (!refusal.removal().isEmpty()) {
      rules
          .acceptStatements(List.of(refusal.removal()))
          .filter(verified -> !verified.isEmpty())
          .ifPresent(verified -> inbox.put(new Input.StatementsKnown(verified)));
    }
    return report(peer, refusal.byPeer(), refusal.why(), refusal.detail());
  }

  /**
   * Reports a refusal, unless there are too many.
   *
   * @param byPeer whether the peer refuses this node
   * @return whether it was reported
   */
  public boolean report(PeerId peer, boolean byPeer, Exclusion why, String detail) {
    boolean reportable = shouldReport(peer);
    if (reportable) {
      inbox.put(new Input.Excluded(peer, byPeer, why, detail));
    }
    return reportable;
  }

  private synchronized boolean shouldReport(PeerId peer) {
    Instant now = clock.instant();
    reported.values().removeIf(at -> !isRecent(at, Duration.ofMinutes(QUIET_MINUTES), now));
    return reported.size() < MAX_REPORTED && reported.putIfAbsent(peer, now) == null;
  }
}
