package dev.sorcha.peer.core.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.Timer;
import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Scope;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the address at which peers outside can dial this node.
 *
 * <pre>
 *   interfaces ──a public one──────────────────────────────► advertised
 *        └──none──► router (UPnP, NAT-PMP, PCP) ──mapped───►     ▲
 *        └────────► STUN ──an answer───────────────────────►     │
 *                     └──silent──► HTTP ──an answer────────► ────┘
 * </pre>
 *
 * <p>These sources only suggest an address; peers that dial back confirm it ({@link Reachability}).
 * The address is advertised only to peers on the Internet. A peer in the same private network uses
 * the address that it sees, because few routers lead from inside to their own outside address.
 */
public final class OwnAddress {

  /** The effect of a look-up on the advertised address. */
  public enum News {
    NONE,
    /** The address is the same, but a router has begun or stopped to forward to it. */
    PASSAGE,
    /** Peers must learn the first address, or another port. */
    ADDRESS,
    /** Peers must learn another address, and connections from the old one may be dead. */
    MOVED
  }

  /** The longest pause between two searches for a router, in rounds: an hour by default. */
  private static final int MAX_ROUNDS = 12;

  private final AddressConfig config;
  private final PeerInfo self;
  private final EnumMap<AddressSource, AddressFindings> findings =
      new EnumMap<>(AddressSource.class);
  private final EnumSet<AddressSource> open = EnumSet.noneOf(AddressSource.class);
  private Optional<FoundAddress> best = Optional.empty();
  private Optional<Instant> lookedUpAt = Optional.empty();

  /** Pause after a search that found no router, in rounds. */
  private int pauseRounds;

  private int roundsLeft;

  /**
   * @param self the configured description of this node; a host in it has precedence over all
   *     findings
   */
  public OwnAddress(AddressConfig config, PeerInfo self) {
    this.config = config;
    this.self = self;
  }

  /** The node starts. */
  public void onStarted(Instant now, Effects out) {
    begin(now, out);
    out.schedule(config.interval(), new Timer.AddressDue());
  }

  /** Begins a periodic round of look-ups. */
  public void onDue(Instant now, Effects out) {
    out.schedule(config.interval(), new Timer.AddressDue());
    roundsLeft = Math.max(0, roundsLeft - 1);
    round(now, out);
  }

  /**
   * Begins a full round of look-ups: at the start, in another network, and for an operator. It
   * includes the router, regardless of earlier failures.
   */
  public void begin(Instant now, Effects out) {
    pauseRounds = 0;
    roundsLeft = 0;
    round(now, out);
  }

  private void round(Instant now, Effects out) {
    lookedUpAt = Optional.of(now);
    ask(AddressSource.INTERFACES, out);
  }

  private void ask(AddressSource source, Effects out) {
    boolean allowed = source == AddressSource.INTERFACES || config.sources().contains(source);
    if (allowed && open.add(source)) {
      out.lookUp(source);
    }
  }

  /** A source has answered. The router also reports changes when a forwarded port is renewed. */
  public News onLookedUp(AddressFindings told, Effects out) {
    AddressSource source = told.source();
    boolean renewed = source == AddressSource.MAPPING && findings.containsKey(source);
    if (!open.remove(source) && !renewed) {
      return News.NONE;
    }
    findings.put(source, told);
    switch (source) {
      case INTERFACES -> onInterfaces(told, out);
      case STUN -> {
        if (told.found().isEmpty()) {
          ask(AddressSource.HTTP, out);
        } else {
          findings.remove(AddressSource.HTTP);
        }
      }
      case MAPPING -> {
        pauseRounds = told.found().isEmpty() ? Math.clamp(2L * pauseRounds, 1, MAX_ROUNDS) : 0;
        roundsLeft = pauseRounds;
      }
      case HTTP -> {}
    }
    return settle(out);
  }

  private void onInterfaces(AddressFindings told, Effects out) {
    if (!isOpen() || !self.host().isEmpty()) {
      return;
    }
    if (publicOnes(told).anyMatch(this::isPreferred)) {
      // The interface has a public address, so no outside source is needed.
      findings.keySet().retainAll(EnumSet.of(AddressSource.INTERFACES));
      return;
    }
    if (roundsLeft == 0) {
      ask(AddressSource.MAPPING, out);
    }
    ask(
        config.sources().contains(AddressSource.STUN) ? AddressSource.STUN : AddressSource.HTTP,
        out);
  }

  /** Whether the peer port listens beyond this machine. */
  private boolean isOpen() {
    return found(AddressSource.INTERFACES).anyMatch(it -> !Hosts.isLoopback(it.host()));
  }

  private News settle(Effects out) {
    if (!self.host().isEmpty()) {
      return News.NONE;
    }
    Optional<FoundAddress> next = choose();
    boolean waits = open.contains(AddressSource.STUN) || open.contains(AddressSource.HTTP);
    if (next.isEmpty() && (waits || !best.isPresent())) {
      return News.NONE;
    }
    if (next.isEmpty() && nobodyAnswered()) {
      // All outside sources are silent. The last known address is the best guess.
      return News.NONE;
    }
    Optional<PeerAddress> before = advertised();
    boolean wasForwarded = isForwarded();
    best = next;
    if (advertised().equals(before)) {
      return isForwarded() == wasForwarded ? News.NONE : News.PASSAGE;
    }
    out.publish(
        new NodeEvent.AddressChanged(
            advertised().map(PeerAddress::toString).orElse("not known"), sourceInWords()));
    boolean moved =
        before.isPresent()
            && advertised().filter(at -> at.host().equals(before.get().host())).isEmpty();
    return moved ? News.MOVED : News.ADDRESS;
  }

  private boolean isForwarded() {
    return best.filter(it -> it.source() == AddressSource.MAPPING).isPresent();
  }

  private boolean nobodyAnswered() {
    return found(AddressSource.STUN).findAny().isEmpty()
        && found(AddressSource.HTTP).findAny().isEmpty();
  }

  /**
   * The best address found: the preferred family first, then the most reliable source.
   * Carrier-grade NAT lets no peer in over IPv4. Then a public address of an interface goes first,
   * which is an IPv6 one.
   */
  private Optional<FoundAddress> choose() {
    List<FoundAddress> candidates =
        Stream.of(
                publicOnes(AddressSource.INTERFACES),
                mapping(),
                maxNamed(AddressSource.STUN),
                maxNamed(AddressSource.HTTP))
            .flatMap(it -> it)
            .toList();
    return candidates.stream()
        .filter(it -> isPreferred(it) && !isBehindCarrier())
        .findFirst()
        .or(() -> candidates.stream().findFirst());
  }

  /** Whether the router's own address is one of carrier-grade NAT (100.64.0.0/10, RFC 6598). */
  private boolean isBehindCarrier() {
    return found(AddressSource.MAPPING)
        .anyMatch(it -> it.host().matches("100\\.(6[4-9]|[7-9]\\d|1[01]\\d|12[0-7])\\..*"));
  }

  private boolean isPreferred(FoundAddress found) {
    return found.host().contains(":") == config.preferIpv6();
  }

  /**
   * The forwarded address, unless STUN saw another one. In that case a second router outside
   * forwards nothing.
   */
  private Stream<FoundAddress> mapping() {
    List<FoundAddress> seen = maxNamed(AddressSource.STUN).toList();
    return publicOnes(AddressSource.MAPPING)
        .filter(it ->
            seen.isEmpty() || seen.stream().anyMatch(other -> other.host().equals(it.host())));
  }

  /**
   * Addresses by number of votes, because a server may lie or be behind a proxy. The first answer
   * wins a tie.
   */
  private Stream<FoundAddress> maxNamed(AddressSource source) {
    Map<String, Integer> votes = new LinkedHashMap<>();
    publicOnes(source).forEach(it -> votes.merge(it.host(), 1, Integer::sum));
    return publicOnes(source)
        .sorted(Comparator.comparingInt(it -> -votes.getOrDefault(it.host(), 0)));
  }

  private Stream<FoundAddress> publicOnes(AddressSource source) {
    return found(source).filter(OwnAddress::isPublic);
  }

  private static Stream<FoundAddress> publicOnes(AddressFindings told) {
    return told.found().stream().filter(OwnAddress::isPublic);
  }

  private static boolean isPublic(FoundAddress found) {
    return Hosts.scopeOf(found.host()) == Scope.PUBLIC;
  }

  private Stream<FoundAddress> found(AddressSource source) {
    AddressFindings told = findings.get(source);
    return told == null ? Stream.empty() : told.found().stream();
  }

  /**
   * The address for peers on the Internet. If it is empty, each peer uses the address that it sees.
   */
  public Optional<PeerAddress> advertised() {
    return self.address().or(() -> best.map(this::listening));
  }

  private PeerAddress listening(FoundAddress found) {
    return new PeerAddress(
        found.host(), found.source() == AddressSource.MAPPING ? found.port() : self.port());
  }

  /** The description of this node for a peer at this host. */
  public PeerInfo toldTo(String host) {
    Optional<PeerAddress> outside = advertised();
    if (outside.isEmpty() || Hosts.scopeOf(host) != Scope.PUBLIC) {
      return self;
    }
    return self.at(outside.get());
  }

  /** The port for a dial back by a peer at this host. */
  public int dialBackPort(String peerHost) {
    return toldTo(peerHost).port();
  }

  /**
   * Whether this node has a public address. If so, it never dials private addresses reported by
   * peers.
   */
  public boolean isOnTheInternet() {
    return publicOnes(AddressSource.INTERFACES).findAny().isPresent();
  }

  String sourceInWords() {
    if (!self.host().isEmpty()) {
      return "configured (NetworkAddress.ExternalAddress)";
    }
    return best.map(it ->
            switch (it.source()) {
              case INTERFACES -> "the interface " + it.by();
              case MAPPING -> "a port forwarded by the router (" + it.by() + ")";
              case STUN -> "STUN server " + it.by();
              case HTTP -> "HTTP service " + it.by();
            })
        .orElse("unknown; each peer uses the address that it sees");
  }

  boolean isConfigured() {
    return !self.host().isEmpty();
  }

  /** The port on which the node listens for peers. */
  int port() {
    return self.port();
  }

  List<AddressFindings> findings() {
    return List.copyOf(findings.values());
  }

  Optional<Instant> lookedUpAt() {
    return lookedUpAt;
  }

  boolean isAsking() {
    return !open.isEmpty();
  }
}
