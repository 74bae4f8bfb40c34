package dev.sorcha.peer.core.address;

import dev.sorcha.peer.core.boundary.AddressView;
import dev.sorcha.peer.core.boundary.AddressView.DialBack;
import dev.sorcha.peer.core.boundary.AddressView.Verdict;
import dev.sorcha.peer.core.boundary.DialBackOutcome;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds out whether peers can dial this node. Linked peers of different net groups are asked to
 * dial back, and three that agree decide. The node cannot test this itself, because few routers
 * lead from inside to their own outside address.
 */
public final class Reachability {

  /** Peers of different net groups that must agree. */
  public static final int QUORUM = 3;

  /** Requests for a dial back that may be in flight. */
  private static final int MAX_OPEN = 3;

  /** Remembered answers, the newest of each peer. */
  private static final int MAX_KEPT = 16;

  /** Time for an answer. A peer may try for 10 s, and may have other requests first. A guess. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** Pause before further requests while too few peers have answered. A guess. */
  private static final Duration HURRY = Duration.ofSeconds(20);

  /** Pause before another request to a busy peer, once its rate limit has passed. */
  static final Duration AFTER_BUSY = DialBacks.APART.plusSeconds(1);

  private final AddressConfig config;
  private final OwnAddress own;
  private final LinkedHashMap<PeerId, DialBack> answers = new LinkedHashMap<>();
  private final LinkedHashMap<PeerId, Instant> waiting = new LinkedHashMap<>();

  /** Peers asked in this series, with their net groups; at most as many as there are links. */
  private final LinkedHashMap<PeerId, NetGroup> asked = new LinkedHashMap<>();

  private Verdict verdict = Verdict.UNKNOWN;
  private Instant dueAt = Instant.MAX;

  /** A linked peer that understands the request, with the IP address of its connection. */
  public record Linked(PeerId peer, String host) {}

  public Reachability(AddressConfig config, OwnAddress own) {
    this.config = config;
    this.own = own;
  }

  /** The node has another address, or a forwarded port has changed: begins a new series. */
  public void onMoved(Instant now, Effects out) {
    answers.clear();
    waiting.clear();
    asked.clear();
    schedule(Duration.ofSeconds(1), now, out);
  }

  /** A peer became reachable and may be asked. */
  public void onPeerUp(Instant now, Effects out) {
    if (verdict == Verdict.UNKNOWN) {
      schedule(Duration.ofSeconds(1), now, out);
    }
  }

  private void schedule(Duration pause, Instant now, Effects out) {
    Instant at = now.plus(pause);
    if (at.isBefore(dueAt)) {
      dueAt = at;
      out.schedule(pause, new Timer.DialBackDue());
    }
  }

  /** An operator asks for a new series at once. */
  public void expedite(Instant now, Effects out) {
    answers.clear();
    asked.clear();
    schedule(Duration.ofMillis(1), now, out);
  }

  /** Sends further requests, and drops those without an answer. */
  public void onDue(List<Linked> linked, Instant now, Effects out) {
    if (now.isBefore(dueAt)) {
      return;
    }
    dueAt = Instant.MAX;
    waiting.values().removeIf(since -> !since.plus(TIMEOUT).isAfter(now));
    boolean seriesIsOver = verdict != Verdict.UNKNOWN && waiting.isEmpty() && isDecided();
    if (seriesIsOver && newest().plus(config.dialBackInterval()).isAfter(now)) {
      schedule(Duration.between(now, newest().plus(config.dialBackInterval())), now, out);
      return;
    }
    if (seriesIsOver) {
      answers.clear();
      asked.clear();
    }
    askSome(linked, now, out);
    schedule(pause(), now, out);
  }

  private Duration pause() {
    if (!waiting.isEmpty()) {
      return TIMEOUT;
    }
    return hasOnlyBusyOnes() ? AFTER_BUSY : HURRY;
  }

  /** Whether no peer has tried to dial, but busy ones will be asked again. */
  private boolean hasOnlyBusyOnes() {
    return count(true) + count(false) == 0
        && answers.values().stream().anyMatch(it -> it.outcome() == DialBackOutcome.BUSY);
  }

  private Instant newest() {
    return answers.values().stream().map(DialBack::at).max(Instant::compareTo).orElse(Instant.MIN);
  }

  private void askSome(List<Linked> linked, Instant now, Effects out) {
    Set<NetGroup> taken = new LinkedHashSet<>();
    asked.forEach((peer, group) -> {
      if (hasDecided(peer) || waiting.containsKey(peer)) {
        taken.add(group);
      }
    });
    for (Linked candidate : linked) {
      if (waiting.size() >= MAX_OPEN) {
        return;
      }
      PeerId peer = candidate.peer();
      int port = own.dialBackPort(candidate.host());
      // A node without a peer port cannot be dialled.
      if (port == 0 || asked.containsKey(peer)) {
        continue;
      }
      NetGroup group = NetGroup.ofHost(candidate.host());
      if (!isPublicGroup(group, candidate) || taken.add(group)) {
        waiting.put(peer, now);
        asked.put(peer, group);
        out.send(peer, new Frame.AskDialBack(port));
      }
    }
    if (waiting.isEmpty()) {
      // All peers have been asked. Silent and busy ones may be asked again later.
      asked.keySet().removeIf(peer -> !hasDecided(peer));
    }
  }

  private boolean hasDecided(PeerId peer) {
    DialBack answer = answers.get(peer);
    return answer != null
        && (answer.outcome() == DialBackOutcome.REACHED || answer.outcome().isFailure());
  }

  /**
   * Whether the group is that of a public address. On loopback and in private networks every peer
   * is a group of its own.
   */
  private static boolean isPublicGroup(NetGroup group, Linked candidate) {
    return !group.name().equals(candidate.host());
  }

  /** A peer answered. Unrequested answers are ignored. */
  public void onDialedBack(
      PeerId from, DialBackOutcome outcome, String seenAt, Instant now, Effects out) {
    if (waiting.remove(from) == null) {
      return;
    }
    answers.remove(from);
    answers.put(from, new DialBack(from, outcome, seenAt, now));
    if (answers.size() > MAX_KEPT) {
      // Inconclusive answers go first. There are always some, because three that agree end a
      // series.
      answers.keySet().stream()
          .filter(peer -> !hasDecided(peer))
          .findFirst()
          .ifPresent(answers::remove);
    }
    decide(out);
    if (!isDecided()) {
      schedule(Duration.ofMillis(1), now, out);
    }
  }

  private boolean isDecided() {
    return count(true) >= QUORUM || count(false) >= QUORUM;
  }

  private long count(boolean reached) {
    return answers.values().stream()
        .filter(it -> reached ? it.outcome() == DialBackOutcome.REACHED : it.outcome().isFailure())
        .count();
  }

  private void decide(Effects out) {
    Verdict next =
        count(true) >= QUORUM ? Verdict.PUBLIC : count(false) >= QUORUM ? Verdict.PRIVATE : verdict;
    if (next != verdict) {
      verdict = next;
      out.publish(new NodeEvent.ReachabilityChanged(verdict, reason()));
    }
  }

  private String reason() {
    int heard = answers.size();
    return heard == 0
        ? "no peer has answered a request to dial back"
        : count(true) + " of " + heard + " peers that dialled back got through";
  }

  /** Whether peers have dialled back, and none of them got through. */
  public boolean hasOnlyFailed() {
    return count(true) == 0 && count(false) > 0;
  }

  /** All findings about the node's own address, for display. */
  public AddressView view(boolean linked, boolean metered, boolean hasLeaves) {
    return view(
        ReachabilityAdvice.of(
            new ReachabilityAdvice.Facts(
                verdict,
                (int) count(true),
                (int) count(false),
                own.advertised(),
                own.isConfigured(),
                own.port(),
                own.findings(),
                linked,
                metered,
                hasLeaves)));
  }

  /** The same for a leaf. */
  public AddressView viewOfLeaf(boolean linked) {
    return view(ReachabilityAdvice.ofLeaf(linked));
  }

  private AddressView view(ReachabilityAdvice advice) {
    return new AddressView(
        own.advertised().map(Object::toString).orElse(""),
        own.sourceInWords(),
        verdict,
        reason(),
        advice.verdict(),
        advice.fix(),
        advice.good(),
        own.findings(),
        new ArrayList<>(answers.values()),
        own.lookedUpAt(),
        own.isAsking() || !waiting.isEmpty() || hasOnlyBusyOnes());
  }
}
