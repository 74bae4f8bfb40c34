package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Request;
import dev.sorcha.peer.core.boundary.Response;
import dev.sorcha.peer.core.boundary.Usage;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Peer lists, received and sent. Received rows are hearsay: a row enters NEW if the address rules
 * allow it and its source has room there.
 */
public final class PeerLists {

  /** Time for which the node names a reached peer to others. */
  static final Duration HANDED_OUT_FOR = Duration.ofHours(24);

  /** Share of the table in one answer, if it has at least {@link #ALL_UP_TO} rows. */
  private static final int HANDED_OUT_PERCENT = 23;

  private static final int ALL_UP_TO = 200;

  private final MembershipConfig config;
  private final PeerId self;
  private final AddressRules rules;
  private final PeerTable table;
  private final Discovery discovery;
  private final News news;
  private final PeerChecks checks;
  private final PartitionWatch partition;
  private final Reachable reachable;
  private final RandomGenerator random;
  private final Unidentified unidentified;
  private BiPredicate<PeerId, Instant> isBanned = (_, _) -> false;

  PeerLists(
      MembershipConfig config,
      PeerInfo self,
      AddressRules rules,
      PeerTable table,
      Discovery discovery,
      News news,
      PeerChecks checks,
      PartitionWatch partition,
      Reachable reachable,
      RandomGenerator random) {
    this.config = config;
    this.self = self.id();
    this.rules = rules;
    this.table = table;
    this.discovery = discovery;
    this.news = news;
    this.checks = checks;
    this.partition = partition;
    this.reachable = reachable;
    this.random = random;
    this.unidentified = new Unidentified(config.refreshInterval());
  }

  /** A peer that is banned for violations stays in the table, but no list may name it. */
  public void setBans(BiPredicate<PeerId, Instant> isBannedAt) {
    isBanned = isBannedAt;
  }

  /** Sends the collected news to the peers that have asked for a list. */
  public void onNewsDue(Instant now, Effects out) {
    news.onDue(peer -> isBanned.test(peer, now), out);
  }

  /**
   * A peer list arrived: an answer, or news. Unrequested lists are ignored, and {@link News} limits
   * the rest (threat A8).
   */
  public void onPeers(
      PeerId from, String fromHost, List<PeerInfo> peers, int total, Instant now, Effects out) {
    Optional<PeerRecord> row = table.find(from);
    boolean answer = discovery.isAsked(from);
    boolean tellsNews = reachable.isUp(from) && row.filter(it -> it.tellsNews).isPresent();
    if (!answer && !tellsNews) {
      return;
    }
    int limit = answer ? Frame.MAX_PEERS : news.allowed(from, peers.size(), now);
    List<PeerInfo> taken = peers.subList(0, Math.min(peers.size(), limit));
    boolean fromBootstrap = row.filter(it -> it.bootstrap).isPresent();
    Optional<PeerAddress> at =
        row.filter(it -> it.firstHand || it.reachedAt.isPresent()).flatMap(PeerRecord::address);
    NetGroup teller = AddressRules.tellerOf(fromHost, at);
    int added = 0;
    int refused = 0;
    for (PeerInfo info : taken) {
      if (info.id().equals(self) || table.find(info.id()).isPresent()) {
        continue;
      }
      if (info.address().filter(named -> rules.mayName(fromHost, named)).isEmpty()) {
        refused++;
      } else if (!checks.onHearsay(info, now, out)) {
        Instant checkAt = now.plus(Jitter.within(config.refreshInterval(), random));
        added += table.heard(info, teller, fromBootstrap, now, checkAt).isPresent() ? 1 : 0;
      }
    }
    partition.signs().onTotal(total);
    if (added > 0) {
      out.publish(new NodeEvent.PeersDiscovered(from, added, table.size()));
    }
    if (answer) {
      discovery.onAnswered(from, taken.size(), added, refused, total, now, out);
    }
  }

  /** An answer names these addresses without peer IDs. The same rules hold as for other hearsay. */
  public void onUnidentified(
      PeerId from, String fromHost, List<PeerAddress> addresses, Instant now) {
    if (!discovery.isAsked(from)) {
      return;
    }
    NetGroup teller =
        AddressRules.tellerOf(fromHost, table.find(from).flatMap(PeerRecord::address));
    addresses.stream()
        .limit(Frame.MAX_PEERS)
        .filter(named -> rules.mayName(fromHost, named) && table.at(named).isEmpty())
        .forEach(named -> unidentified.onHeard(named, teller, now));
  }

  /** Used and maximum entries for addresses without a known key. */
  public Usage usage() {
    return unidentified.usage();
  }

  /** Addresses without a known key to dial, at most {@code limit}. */
  public List<PeerAddress> unidentified(int limit, Predicate<PeerAddress> skipped) {
    return unidentified.toDial(
        limit, at -> skipped.test(at) || rules.isOwn(at) || !table.at(at).isEmpty());
  }

  /** A linked peer asks for peers. It gets a list, and then news as long as its link lasts. */
  public void onAskPeers(PeerId from, int max, Instant now, Effects out) {
    out.send(from, listFor(from, max, now));
    if (reachable.isUp(from)) {
      news.listen(from);
    }
  }

  /** The answer to a request for peers: a random choice of peers that this node reached lately. */
  public Frame.Peers listFor(PeerId asker, int max, Instant now) {
    int share = table.size() < ALL_UP_TO ? table.size() : table.size() * HANDED_OUT_PERCENT / 100;
    int limit = Math.min(Math.min(max <= 0 ? Frame.MAX_PEERS : max, Frame.MAX_PEERS), share);
    Predicate<PeerId> isLeftOut = peer -> peer.equals(asker) || isBanned.test(peer, now);
    return new Frame.Peers(
        table.sample(limit, isLeftOut, now.minus(HANDED_OUT_FOR), random), table.size());
  }

  /** The answer to a call for peers, which also says when this node last saw each. */
  public Response.Peers answer(PeerId asker, Request.ListPeers request, Instant now) {
    Frame.Peers list = listFor(asker, request.max(), now);
    Map<PeerId, Instant> lastSeen = new LinkedHashMap<>();
    for (PeerInfo peer : list.peers()) {
      table
          .find(peer.id())
          .flatMap(row -> row.lastSeen)
          .ifPresent(at -> lastSeen.put(peer.id(), at));
    }
    return new Response.Peers(request, list.peers(), list.total(), List.of(), lastSeen);
  }
}
