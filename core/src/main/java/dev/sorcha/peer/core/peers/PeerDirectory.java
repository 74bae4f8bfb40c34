package dev.sorcha.peer.core.peers;

import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Failure;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.StoredState;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Finds peers, keeps them in the peer table, and judges the state of the network.
 *
 * <p>Always true: a peer is in the table or among the departed, never in both. Every peer in the
 * TRIED half has answered this node itself. The node never dials an address that its source was not
 * allowed to name ({@link AddressRules}).
 */
public final class PeerDirectory {

  /**
   * Least time between two early searches for peers. A flapping peer must not cause dials of the
   * bootstrap nodes each time. A guess.
   */
  private static final Duration MIN_SEARCH_INTERVAL = Duration.ofSeconds(10);

  private static final Duration SAVE_PAUSE = Duration.ofSeconds(5);

  /** The time of the last contact is written to disk this often, and when the contact ends. */
  private static final Duration SEEN_GRAIN = Duration.ofHours(1);

  private MembershipConfig config;
  private final RandomGenerator random;
  private final PeerId self;
  private final AddressRules rules;
  private final Bootstraps bootstraps;
  private final Departed departed;
  private final NetworkHealth health;
  private final Reachable reachable = new Reachable();
  private final PeerTable table;
  private final PartitionWatch partition;
  private final Absences absences = new Absences();
  private final SignsOfLife signs = new SignsOfLife();
  private final SharedKeys duplicateKeys = new SharedKeys();
  private final Discovery discovery;
  private final News news;
  private final PeerLists lists;
  private final PeerChecks checks;
  private final Candidates candidates;
  private final Redials redials;

  private List<PeerId> anchored = List.of();
  private boolean saveIsDue;

  /** Whether too few peers were reachable at the last assessment. */
  private boolean tooFew = true;

  /** Whether a partition was suspected at the last look at silent peers. */
  private boolean wasCutOff;

  private boolean isSearchDue;
  private Instant searchedAt = Instant.EPOCH;

  /**
   * @param listenPort the local peer port, which may differ from the advertised one
   */
  public PeerDirectory(
      MembershipConfig config,
      PeerInfo self,
      int listenPort,
      boolean pinsKeys,
      RandomGenerator random) {
    this.config = config;
    this.random = random;
    this.self = self.id();
    this.rules = new AddressRules(self, listenPort, /* allowsNames= */ !pinsKeys);
    rules.setConfined(config.isConfined());
    this.bootstraps = new Bootstraps(config, pinsKeys, random);
    boolean believesHearsay = config.isLeaf() || (config.metered() && !pinsKeys);
    this.departed = new Departed(config.departedFor(), config.maxDeparted(), believesHearsay);
    this.health = new NetworkHealth(config.minHealthyPeers());
    this.table = new PeerTable(config.maxPeers(), self.id());
    this.partition = new PartitionWatch(table);
    this.discovery = new Discovery(config, table, random);
    this.news = new News(table);
    this.checks =
        new PeerChecks(
            config, table, departed, absences, discovery, news, partition, reachable, random);
    this.lists =
        new PeerLists(
            config, self, rules, table, discovery, news, checks, partition, reachable, random);
    this.candidates = new Candidates(table, reachable, checks, random);
    this.redials = new Redials(config.redialInterval(), table, departed, reachable);
  }

  /** Returns the part that checks whether known peers are alive. */
  public PeerChecks checks() {
    return checks;
  }

  /** Returns the part that exchanges peer lists. */
  public PeerLists lists() {
    return lists;
  }

  /** The peers to dial. */
  public Candidates candidates() {
    return candidates;
  }

  /** Returns the part that chooses whom to dial while no peer is reachable. */
  public Redials redials() {
    return redials;
  }

  // Starting.

  /** The node starts, with the table of its last run. */
  public void onStarted(
      List<BootstrapNode> configured, StoredState stored, Instant now, Effects out) {
    long key = stored.tableKey().orElseGet(random::nextLong);
    if (stored.tableKey().isEmpty()) {
      out.save(new Change.TableKey(key));
    }
    table.useKey(key);
    TableFile.load(stored.peers(), table, departed, config.refreshInterval(), now, random);
    departed.entries().forEach(entry -> absences.onRestored(entry, now));
    bootstraps.onStarted(configured, stored.pins(), now, out);
    discovery.schedule(now, out);
    checks.onStarted(now, out);
    assess(out);
  }

  /** An operator has changed the first contacts, or the number of peers of a healthy node. */
  public void onReconfigured(
      List<BootstrapNode> bootstrap, int minHealthyPeers, Instant now, Effects out) {
    config = config.withMinHealthyPeers(minHealthyPeers);
    health.onReconfigured(minHealthyPeers);
    if (bootstrap.stream().anyMatch(node -> !node.address().isLoopback())) {
      rules.setConfined(false);
    }
    bootstraps.onReconfigured(bootstrap, now, out);
    assess(out);
  }

  /** Returns the bootstrap nodes to dial. */
  public List<BootstrapNode> onBootstrapDue(
      Predicate<PeerAddress> engaged, Instant now, Effects out) {
    return bootstraps.onDue(
        health.isTooFew(reachable.count()),
        reachable.count() == 0,
        address ->
            engaged.test(address) || rules.isOwn(address) || duplicateKeys.isPaused(address, now),
        this::answers,
        now,
        out);
  }

  /** The bootstrap nodes for a round of {@link Redials}. */
  public List<BootstrapNode> bootstrapsToRedial(Predicate<PeerAddress> engaged, Instant now) {
    return bootstrapsToDial(
        address -> engaged.test(address) || duplicateKeys.isPaused(address, now));
  }

  private boolean answers(PeerAddress address) {
    return table.at(address).stream().anyMatch(row -> row.tried && row.failures == 0);
  }

  /** A dial of this address reached this node itself. */
  public void onSelfDialled(PeerAddress address) {
    rules.addOwn(address);
    table.at(address).forEach(table::remove);
  }

  // Peers and their claims.

  /** A peer describes itself, on a connection that proves its key. */
  public void onClaim(
      PeerInfo claim,
      String observedHost,
      Optional<PeerAddress> dialled,
      Instant now,
      Effects out) {
    PeerInfo info = rules.resolved(claim, observedHost, dialled);
    NetGroup from = AddressRules.tellerOf(observedHost, info.address());
    boolean known = table.find(claim.id()).isPresent();
    Optional<PeerRecord> placed =
        dialled.isPresent()
            ? table.met(info, from, now, checks.nextCheck(now))
            : table.claimed(info, from, now, checks.nextCheck(now));
    if (placed.isPresent()) {
      departed.forget(claim.id());
    }
    placed.ifPresent(row -> {
      if (!known) {
        discovery.expedite(now, out);
      }
      if (dialled.isPresent()) {
        row.bootstrap |= bootstraps.onAnswered(dialled.get(), claim.id(), out);
        row.linkDialled = true;
        checks.onReached(row, now, out);
      } else if (!row.isReachedSince(now.minus(PeerLists.HANDED_OUT_FOR))
          && row.info.hasAddress()) {
        checks.verify(claim.id(), now, out);
      }
    });
    onContact(claim.id(), now);
  }

  /**
   * A peer answered a dial with unary calls or REST. Unlike a stream, such a route does not show
   * that the peer stays alive, so the routine checks continue.
   */
  public void onDialAnswered(PeerInfo claim, PeerAddress at, Instant now, Effects out) {
    onClaim(claim, at.host(), Optional.of(at), now, out);
    table.find(claim.id()).ifPresent(row -> row.linkDialled = false);
  }

  /** The peer sent something. */
  public void onContact(PeerId peer, Instant now) {
    signs.onHeard(peer);
    table
        .find(peer)
        .ifPresent(row -> {
          row.lastSeen = Optional.of(now);
          if (row.savedSeen.isBefore(now.minus(SEEN_GRAIN))) {
            table.touch(row);
          }
        });
  }

  /** Lets the last save have the exact times of contact. */
  public void onStopping() {
    for (PeerRecord row : table.rows()) {
      if (row.lastSeen.filter(row.savedSeen::isBefore).isPresent()) {
        table.touch(row);
      }
    }
  }

  /** A peer became reachable. The node asks it for peers, unless it has done so. */
  public void onPeerUp(PeerId peer, Instant now, Effects out) {
    reachable.onUp(peer);
    absences.forget(peer);
    onContact(peer, now);
    table
        .find(peer)
        .ifPresent(row -> {
          // A peer from the other side of a partition rarely comes alone.
          if (row.silent || !partition.suspicion().isEmpty()) {
            checks.probeSilentPeers(now, out);
          }
          if (row.failures > 0) {
            // Peer lists have left it out since its first failure.
            news.onReached(row, out);
          }
          row.resetFailures();
          row.isFull = false;
          row.isTooOld = false;
          if (row.askedIn == 0) {
            discovery.ask(row, out);
          }
        });
  }

  /** A leaf is linked. It gets news of full members, but it is never in the table. */
  public void onLeafUp(PeerId leaf) {
    news.listen(leaf);
  }

  public void onLeafDown(PeerId leaf) {
    news.forget(leaf);
    signs.onDown(leaf);
  }

  /** A linked peer announces that it stops. */
  public void onGoodbye(PeerId peer) {
    absences.onGoodbye(peer);
  }

  /**
   * The timer for silent peers fired.
   *
   * @param silent linked peers that did not answer in time, each with its last sign of life
   */
  public void onSilent(Map<PeerId, Instant> silent, Instant now, Effects out) {
    int before = absences.recentlyGone();
    absences.onTick(table.size() == 0, now);
    boolean isCutOff = !partition.suspicion().isEmpty();
    if (signs.onSilent(silent) || absences.recentlyGone() != before || isCutOff != wasCutOff) {
      wasCutOff = isCutOff;
      assess(out);
    }
  }

  /**
   * A peer became unreachable. The node may dial it again after a pause.
   *
   * @param silent whether the link was silent for too long
   * @param excused whether other peers reach the peer, so that only the link has failed
   */
  public void onPeerDown(PeerId peer, boolean silent, boolean excused, Instant now, Effects out) {
    reachable.onDown(peer);
    signs.onDown(peer);
    discovery.onNoAnswer(peer, now, out);
    news.forget(peer);
    if (silent && !excused) {
      partition.signs().onLinkSilent(peer, now);
    }
    table
        .find(peer)
        .ifPresent(row -> {
          row.linkEnded();
          // A peer that refused the link is not lost: it is alive and has no free slot.
          boolean isLost = !row.retryAt.isAfter(now);
          if (isLost) {
            absences.onLost(row.info, row.lastSeen.orElse(now), now);
          }
          if (!row.info.hasAddress()) {
            table.remove(row);
            return;
          }
          table.touch(row);
          if (excused) {
            row.excusedUntil = now.plus(config.peerTimeout());
          }
          if (isLost) {
            reachable.markLost(peer);
          }
          checks.retryAfter(row, Jitter.around(config.backoffFirst(), random), now, out);
        });
  }

  /** A peer refused a link because its slots are taken. The node pauses and counts no failure. */
  public void onTurnedAway(PeerId peer, Instant now, Effects out) {
    table
        .find(peer)
        .ifPresent(row ->
            checks.retryAfter(row, Jitter.around(config.turnedAwayPause(), random), now, out));
  }

  /** This node has refused a peer's link for its version. Such a peer still answers checks. */
  public void onTooOld(PeerId peer, Instant now, Effects out) {
    table.find(peer).ifPresent(row -> row.isTooOld = true);
    onTurnedAway(peer, now, out);
  }

  /** A peer has no free link for this node. */
  public void onFull(PeerId peer) {
    table.find(peer).ifPresent(row -> row.isFull = true);
  }

  /**
   * A peer closed its only link to this node as a duplicate: another process uses this node's key.
   *
   * @param dialled the address that this node had dialled for that link
   */
  public void onReplaced(PeerId peer, Optional<PeerAddress> dialled, Instant now, Effects out) {
    Duration pause = duplicateKeys.onReplaced(dialled, now);
    table.find(peer).ifPresent(row -> checks.retryAfter(row, pause, now, out));
  }

  /**
   * A bootstrap address may have answered with another key than the pinned one.
   *
   * @param shared whether the address is a name that resolves to several machines
   */
  public void onOtherKey(
      PeerAddress address, PeerId presented, boolean shared, Instant now, Effects out) {
    if (!presented.equals(self)
        && bootstraps.onOtherKey(address, presented, shared, reachable::isUp)) {
      bootstraps.expedite(now, out);
    }
  }

  /** A ping on a link came back. */
  public void onRoundTrip(PeerId peer, Duration time, Instant now) {
    signs.onRoundTrip(peer, time, now);
    table.find(peer).ifPresent(row -> row.roundTrip = Optional.of(time));
  }

  /** Keeps the last working transport of a peer. */
  public void onTransportChanged(PeerId peer, Optional<Transport> transport) {
    table
        .find(peer)
        .filter(row -> !row.transport.equals(transport))
        .ifPresent(row -> {
          row.transport = transport;
          table.touch(row);
        });
  }

  /** A new transaction arrived. */
  public void onNewTransaction() {
    partition.signs().onNewTransaction();
  }

  /**
   * A dial to a known peer failed.
   *
   * @param presented the key that answered, if any
   */
  public void onDialFailed(
      PeerAddress address, Optional<PeerId> presented, Failure failure, Instant now, Effects out) {
    if (presented.equals(Optional.of(self))) {
      onSelfDialled(address);
      assess(out);
      return;
    }
    for (PeerRecord row : table.at(address)) {
      checks.onFailed(row, failure, now, out);
    }
    assess(out);
  }

  // Checks.

  /** A peer answered a ping. */
  public void onPong(PeerId peer, Instant now, Effects out) {
    checks.onPong(peer, now, out);
    assess(out);
  }

  /** A ping failed. */
  public void onPingFailed(PeerId peer, Failure failure, Instant now, Effects out) {
    checks.onPingFailed(peer, failure, now, out);
    assess(out);
  }

  /** Checks a peer known only by hearsay. */
  public void onFeelerDue(Instant now, Effects out) {
    checks.onFeelerDue(health.isTooFew(reachable.count()), now, out);
  }

  /** Whether a call to the peer is in flight. */
  public boolean isCalling(PeerId peer) {
    return checks.isChecking(peer) || discovery.isCalled(peer);
  }

  /**
   * Another peer asks whether this node reaches a peer without a link. Only verified peers are
   * checked.
   */
  public void check(PeerId peer, Instant now, Effects out) {
    if (table.find(peer).filter(row -> row.tried).isPresent()) {
      checks.checkSoon(peer, now, out);
    }
  }

  /**
   * A peer asks whether it can be dialled. Unlike {@link #check}, this also checks unverified
   * peers.
   */
  public void checkAsked(PeerId peer, Instant now, Effects out) {
    if (table.find(peer).isPresent()) {
      checks.checkSoon(peer, now, out);
    }
  }

  // Lists.

  /**
   * Begins a round of discovery if it is due.
   *
   * @param hubs the full members, if the member list has leaves
   */
  public void onDiscoveryDue(List<PeerId> hubs, Instant now, Effects out) {
    discovery.onDue(List.copyOf(reachable.up()), hubs, now, out);
  }

  /** The time of a discovery round is over. */
  public void onRoundExpired(int number, Instant now, Effects out) {
    discovery.onRoundExpired(number, now, out);
  }

  /** A request for a peer list failed. */
  public void onNoPeers(PeerId from, Instant now, Effects out) {
    discovery.onNoAnswer(from, now, out);
  }

  // Health.

  /** Updates the network state and publishes changes. */
  public void assess(Effects out) {
    if (reachable.count() >= config.maxLinks()) {
      // The node now checks no other peer, and would not notice its return.
      absences.forgetGone();
    }
    // Counting beyond the minimum changes nothing.
    int there =
        (int)
            table.rows().stream()
                .filter(this::isLikely)
                .limit(Math.min(config.minHealthyPeers(), config.maxLinks()))
                .count();
    NetworkHealth.Signs seen =
        new NetworkHealth.Signs(
            reachable.count(),
            signs.silent(),
            absences.recentlyGone(),
            !partition.suspicion().isEmpty());
    // A node that has had peers is not standalone, even if they all said goodbye.
    int known = table.size() == 0 ? absences.countFormerPeers(departed) : table.size();
    health.assess(seen, there, known, bootstraps.count(rules::isOwn) > 0, out);
    boolean before = tooFew;
    tooFew = health.isTooFew(reachable.count());
    isSearchDue = tooFew && (isSearchDue || !before);
  }

  // Operators.

  /**
   * The operator asks to check all peers.
   *
   * @return number of rows that will be checked, a few at a time
   */
  public int refresh(Instant now, Effects out) {
    int rows = checks.refresh(now, out);
    discovery.askSpared(out);
    bootstraps.expedite(now, out);
    discovery.expedite(now, out);
    return rows;
  }

  /** Checks the listed absent peers that have left the table, and returns their number. */
  public int checkDeparted(Instant now, Effects out) {
    int count = 0;
    for (NodeStatus.Absent absent : absences.view(_ -> Optional.empty())) {
      PeerId peer = absent.info().id();
      if (table.find(peer).isEmpty() && onPingAsked(peer, now, out)) {
        count++;
      }
    }
    return count;
  }

  /** Checks a peer without a link for an operator. Returns false if it has no known address. */
  public boolean onPingAsked(PeerId peer, Instant now, Effects out) {
    boolean known =
        table
            .find(peer)
            .map(row -> row.info)
            .or(() -> departed.find(peer).map(entry -> entry.info))
            .filter(PeerInfo::hasAddress)
            .isPresent();
    if (known) {
      checks.checkSoon(peer, now, out);
    }
    return known;
  }

  /** All bootstrap nodes except this node and the skipped addresses. */
  public List<BootstrapNode> bootstrapsToDial(Predicate<PeerAddress> skipped) {
    return bootstraps.all(address -> skipped.test(address) || rules.isOwn(address));
  }

  /**
   * Forgets a removed key. Its successor inherits the address, so that custody waits for the member
   * as for any peer that restarts. A leaf trusts even an unverified one, because no hub dials it,
   * and it may have no other hub to ask.
   */
  public void onRemoved(PeerId peer, Optional<PeerId> presentKey, Instant now, Effects out) {
    Optional<PeerInfo> known = table.find(peer).map(row -> row.info).filter(PeerInfo::hasAddress);
    boolean isTrusted =
        config.isLeaf() || table.find(peer).filter(row -> row.reachedAt.isPresent()).isPresent();
    remove(peer, out);
    Optional<PeerId> successor = presentKey.filter(key -> table.find(key).isEmpty());
    if (known.isPresent() && successor.isPresent()) {
      PeerInfo old = known.get();
      var info =
          new PeerInfo(
              successor.get(),
              old.host(),
              old.port(),
              old.transports(),
              old.capabilities(),
              old.path());
      table
          .met(info, AddressRules.tellerOf(old.host(), old.address()), now, checks.nextCheck(now))
          .ifPresent(row -> {
            if (isTrusted) {
              checks.onReached(row, now, out);
            } else {
              // The old key answers there until the member restarts.
              row.excusedUntil = now.plus(config.peerTimeout());
            }
          });
    }
  }

  /** Forgets a peer for the operator. The peer may connect again. */
  public boolean remove(PeerId peer, Effects out) {
    return remove(peer, "removed by the operator", out);
  }

  /** Stops dialling a peer and counting on it, and lists it as revoked if it was known. */
  public void onRevoked(PeerId peer, Instant now, Effects out) {
    Optional<PeerInfo> known =
        table
            .find(peer)
            .map(row -> row.info)
            .or(() -> absences.find(peer).map(NodeStatus.Absent::info));
    remove(peer, "its certificate is revoked", out);
    known.ifPresent(info -> absences.onRevoked(info, now));
  }

  public void onReinstated(PeerId peer) {
    absences.forget(peer);
  }

  private boolean remove(PeerId peer, String reason, Effects out) {
    Optional<PeerRecord> row = table.find(peer);
    boolean wasThere = absences.forget(peer);
    boolean wasPinned = bootstraps.unpin(peer);
    isSearchDue |= wasPinned;
    boolean wasDeparted = departed.forget(peer);
    reachable.forget(peer);
    row.ifPresent(it -> {
      table.remove(it);
      out.publish(new NodeEvent.PeerRemoved(peer, reason));
    });
    return row.isPresent() || wasDeparted || wasThere || wasPinned;
  }

  // Saving.

  /**
   * The batch of inputs is complete: schedules a save of changes, and searches for peers if they
   * became scarce.
   */
  public void onBatchEnded(Instant now, Effects out) {
    if (!saveIsDue && (table.hasChanges() || departed.hasChanges())) {
      saveIsDue = true;
      out.schedule(SAVE_PAUSE, new Timer.PeersSaveDue());
    }
    if (isSearchDue && !now.isBefore(searchedAt.plus(MIN_SEARCH_INTERVAL))) {
      isSearchDue = false;
      searchedAt = now;
      bootstraps.expedite(now, out);
      discovery.expedite(now, out);
      checks.expediteFeeler(now, out);
    }
  }

  /**
   * Saves the changed rows.
   *
   * @param anchors the longest-lived links that this node dialled, oldest first
   */
  public void save(List<PeerId> anchors, Effects out) {
    saveIsDue = false;
    // Without links, the anchors of the last run remain the ones to dial.
    if (!anchors.isEmpty() && !anchors.equals(anchored)) {
      anchored = List.copyOf(anchors);
      for (PeerRecord row : table.rows()) {
        int anchor = 1 + anchors.indexOf(row.info.id());
        if (row.anchor != anchor) {
          row.anchor = anchor;
          table.touch(row);
        }
      }
    }
    TableFile.changes(table, departed).ifPresent(out::save);
  }

  // Queries.

  /** See {@link NetworkHealth}. */
  public NetworkState state() {
    return health.state();
  }

  /** The reason for {@link #state}, for people. */
  public String stateReason() {
    return health.reason();
  }

  /** How many peers are known. */
  public int known() {
    return table.size();
  }

  /**
   * Number of these peers that probably exist: those that this node has heard, and hearsay that has
   * not failed a check. Invented peers soon drop out of this count.
   */
  public int likely(Predicate<PeerId> which) {
    return (int)
        table.rows().stream().filter(row -> isLikely(row) && which.test(row.info.id())).count();
  }

  /**
   * A metered node, or a leaf with both its links, does not check other peers, and so cannot count
   * on them.
   */
  private boolean isLikely(PeerRecord row) {
    boolean checksOthers = !config.metered() && reachable.count() < config.maxLinks();
    return row.isLikely() && (checksOthers || reachable.isUp(row.info.id()));
  }

  /** Number of net groups of the peers in {@link #likely}, at most 2. */
  public int likelyGroups(Predicate<PeerId> which) {
    return (int)
        table.rows().stream()
            .filter(row -> isLikely(row) && which.test(row.info.id()))
            .flatMap(row -> row.address().stream())
            .map(NetGroup::of)
            .distinct()
            .limit(2)
            .count();
  }

  /** Whether the peer declared itself read-only. Its announcements are refused. */
  public boolean isReadOnly(PeerId peer) {
    return table
        .find(peer)
        .filter(row -> row.firstHand && !row.info.capabilities().distribution())
        .isPresent();
  }

  /** A peer's description of itself. */
  public Optional<PeerInfo> claimOf(PeerId peer) {
    return table.find(peer).filter(row -> row.firstHand).map(row -> row.info);
  }

  /** Known archive nodes, self-declared or reported by peers. */
  public List<PeerInfo> archives() {
    return table.rows().stream()
        .map(row -> row.info)
        .filter(info -> info.capabilities().archive())
        .toList();
  }

  public boolean isArchive(PeerId peer) {
    return claimOf(peer).filter(claim -> claim.capabilities().archive()).isPresent();
  }

  /** The address of a peer, if the peer has named it itself or this node has reached it there. */
  public Optional<PeerAddress> addressOf(PeerId peer) {
    return table
        .find(peer)
        .filter(row -> row.firstHand || row.reachedAt.isPresent())
        .flatMap(PeerRecord::address);
  }

  /** Figures on the health of the network. */
  public NodeStatus.Network network(Instant now) {
    Instant since = now.minus(config.refreshInterval().multipliedBy(2));
    int active =
        (int)
            table.rows().stream()
                .filter(row ->
                    reachable.isUp(row.info.id())
                        || (row.failures == 0 && !row.isTooOld && row.isReachedSince(since)))
                .count();
    return new NodeStatus.Network(
        active,
        health.wanted(),
        departed.size(),
        partition.suspicion(),
        partition.since(),
        bootstraps.count(rules::isOwn),
        absences.view(this::triesOf),
        bootstraps.otherKeys(),
        duplicateKeys.since(now),
        (int) table.rows().stream().filter(row -> row.isFull && row.failures == 0).count());
  }

  private Optional<Absences.Tries> triesOf(PeerId peer) {
    return table
        .find(peer)
        .map(row -> new Absences.Tries(row.firstSeen, row.failures, row.lastFailure, row.checkAt))
        .or(() ->
            departed
                .find(peer)
                .map(it ->
                    new Absences.Tries(it.firstSeen, it.attempts, it.lastFailure, it.nextTry)));
  }

  /** The state of discovery. */
  public NodeStatus.Discovery discovery() {
    return discovery.view(reachable.anybodyEver(), bootstraps.tries());
  }

  /** A bootstrap node that was linked first is not dialled, so its row is not marked. */
  private boolean isLinkedBootstrapNode(PeerRecord row) {
    return reachable.isUp(row.info.id())
        && (bootstraps.isConfigured(row.info.id())
            || row.address().filter(at -> bootstraps.expects(at, row.info.id())).isPresent());
  }

  /** All rows, for display. */
  public List<NodeStatus.PeerView> view(Function<PeerId, String> path) {
    return table.rows().stream()
        .map(row ->
            new NodeStatus.PeerView(
                row.info,
                path.apply(row.info.id()),
                row.bootstrap || isLinkedBootstrapNode(row),
                row.tried,
                row.source.name(),
                row.firstSeen,
                row.lastSeen,
                row.reachedAt,
                row.roundTrip,
                row.failures,
                row.lastFailure,
                Optional.of(row.checkAt),
                List.of(),
                signs.of(row, reachable.isUp(row.info.id()), absences.find(row.info.id()))))
        .toList();
  }

  /** Whether this node suspects that the network is split. */
  public boolean isPartitionSuspected() {
    return !partition.suspicion().isEmpty();
  }
}
