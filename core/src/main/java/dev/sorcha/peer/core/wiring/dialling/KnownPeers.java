package dev.sorcha.peer.core.wiring.dialling;

import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.NetGroup;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.PeerSnapshot;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.tunnel.Relays;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Gives the outbox access to links and peer table. Counts are cached until {@link #forget}, because
 * every ack needs them.
 */
public final class KnownPeers implements PeerSnapshot {

  private static final int NOT_COUNTED = -1;

  /** Cached net groups, about one per reachable peer. A guess. */
  private static final int MAX_GROUPED = 1_024;

  /** More than the peers that a node reaches by calls; the one heard from first is forgotten. */
  private static final int MAX_CONFIRMING = 2_048;

  /** A tunnel does not show where a member is, so it counts as elsewhere than its relay. */
  private static final NetGroup RELAYED = new NetGroup("relayed");

  private final PeerDirectory directory;
  private final Links links;
  private final Members members;
  private final Relays relays;
  private final boolean isSelfLeaf;
  private int peers = NOT_COUNTED;
  private boolean onlyReadOnly;
  private int groups = NOT_COUNTED;

  /** Cached because every ack needs the net group of its sender. */
  private final LinkedHashMap<PeerId, Grouped> grouped = new LinkedHashMap<>();

  /** Whether each peer says in its response to a notification that its copy is durable. */
  private final LinkedHashMap<PeerId, Boolean> confirming = new LinkedHashMap<>();

  private record Grouped(PeerAddress address, NetGroup group) {}

  public KnownPeers(
      PeerDirectory directory, Links links, Members members, Relays relays, boolean isSelfLeaf) {
    this.isSelfLeaf = isSelfLeaf;
    this.relays = relays;
    this.members = members;
    this.directory = directory;
    this.links = links;
  }

  /** Drops the cached counts. */
  public void forget() {
    peers = NOT_COUNTED;
    groups = NOT_COUNTED;
  }

  @Override
  public List<PeerId> reachable() {
    return links.reachable();
  }

  @Override
  public List<PeerId> behindRelays() {
    return relays.callable();
  }

  @Override
  public boolean countsForCustody(PeerId peer) {
    return !members.isLeaf(peer)
        && canStore(peer)
        && (!isReadOnly(peer) || (peers() > 0 && onlyReadOnly));
  }

  @Override
  public boolean canStore(PeerId peer) {
    return links.streams().conditionOf(peer).filter(NodeCondition::cannotStore).isEmpty();
  }

  /** Whether a peer is a present member of this private network. */
  public boolean isMember(PeerId peer) {
    return members.isPresent(peer);
  }

  /** Whether a peer may only fetch transactions, by its certificate or its own word. */
  public boolean isReadOnly(PeerId peer) {
    return members.isReadOnly(peer) || directory.isReadOnly(peer);
  }

  @Override
  public int peers() {
    if (peers == NOT_COUNTED) {
      int full = count(peer -> !isReadOnly(peer) && canStore(peer));
      onlyReadOnly = full == 0 && links.reachable().stream().allMatch(this::isReadOnly);
      peers = onlyReadOnly ? count(this::canStore) : full;
    }
    return peers;
  }

  @Override
  public boolean isCounted(PeerId peer) {
    return countsForCustody(peer) && (links.reachable().contains(peer) || count(peer::equals) > 0);
  }

  /** Reachable peers are in the table, unless it is full. */
  private int count(Predicate<PeerId> which) {
    List<PeerId> relayed = relays.live();
    Predicate<PeerId> direct = relayed.isEmpty() ? which : which.and(id -> !relayed.contains(id));
    int reachable = (int) links.reachable().stream().filter(direct).count();
    return Math.max(directory.likely(direct), reachable)
        + (int) relayed.stream().filter(which).count();
  }

  @Override
  public int groups() {
    if (groups == NOT_COUNTED) {
      int reachable =
          (int)
              links.reachable().stream()
                  .filter(this::countsForCustody)
                  .map(this::groupOf)
                  .distinct()
                  .limit(2)
                  .count();
      groups = Math.max(directory.likelyGroups(this::countsForCustody), reachable);
    }
    return groups;
  }

  @Override
  public NetGroup groupOf(PeerId peer) {
    if (relays.live().contains(peer)) {
      return RELAYED;
    }
    Optional<PeerAddress> address = directory.addressOf(peer);
    return address.isPresent()
        ? groupOf(peer, address.get())
        : NetGroup.ofHost(links.streams().hostOf(peer));
  }

  private NetGroup groupOf(PeerId peer, PeerAddress address) {
    Grouped known = grouped.get(peer);
    if (known == null || !known.address().equals(address)) {
      known = new Grouped(address, NetGroup.of(address));
      grouped.put(peer, known);
      if (grouped.size() > MAX_GROUPED) {
        grouped.pollFirstEntry();
      }
    }
    return known.group();
  }

  /** Notes whether a peer acknowledges copies when it is called. */
  public void setConfirming(PeerId peer, boolean confirms) {
    confirming.putLast(peer, confirms);
    if (confirming.size() > MAX_CONFIRMING) {
      confirming.pollFirstEntry();
    }
  }

  @Override
  public boolean acknowledges(PeerId peer) {
    return links.streams().speaksOurs(peer)
        || (confirming.getOrDefault(peer, false)
            && links.route(peer) instanceof Router.Route.Unary);
  }

  /**
   * Whether a peer is known to send no acknowledgements, so that its fetch has to count as a copy.
   * That does not follow from being unreachable, or from not having responded yet.
   */
  public boolean cannotAcknowledge(PeerId peer) {
    return switch (links.route(peer)) {
      case Router.Route.Stream _ -> !links.streams().speaksOurs(peer);
      case Router.Route.Unary _, Router.Route.None _ -> !confirming.getOrDefault(peer, true);
    };
  }

  /**
   * Whether a peer has no stream, and so learns only what it is told. An outsider that may be a
   * legacy peer does not count, because it would take what it has forgotten for new.
   */
  public boolean dependsOnAnnouncements(PeerId peer) {
    return switch (links.route(peer)) {
      case Router.Route.Unary _ -> isMember(peer) || acknowledges(peer);
      case Router.Route.Stream _, Router.Route.None _ -> false;
    };
  }

  @Override
  public boolean areHubs() {
    return isSelfLeaf;
  }

  @Override
  public boolean isSoleHub() {
    // The member list of a restored node may lack a peer that it knows.
    return members.isAloneWithLeaves() && peers() == 0 && links.reachable().isEmpty();
  }

  @Override
  public boolean isRemoved(PeerId peer) {
    return members.isRemoved(peer);
  }

  @Override
  public boolean heardSince(PeerId peer, Instant since) {
    return links.heardSince(peer, since);
  }
}
