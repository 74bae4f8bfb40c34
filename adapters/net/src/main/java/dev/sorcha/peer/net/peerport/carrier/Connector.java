package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.peerport.proxy.NameLookUps;
import dev.sorcha.peer.net.peerport.proxy.WebProxy;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes every connection that a node opens to a peer: for links, calls, joining and renewal. It
 * tries each {@link Carrier} that may reach the peer, and begins with the one that worked last for
 * the address. It also tries each address of a name. It is thread-safe.
 */
public final class Connector {

  /** The name of the carrier that needs nothing but a socket. */
  static final String DIRECT = "direct";

  /** More than a node has links and channels for calls. The least recently used is forgotten. */
  private static final int MAX_REMEMBERED = 1_024;

  /** A round trip on the slowest supported line. */
  private static final long ROUND_TRIP_MILLIS = 2_000;

  /**
   * The time for a peer to show its key in a direct dial. The slowest line needs 5 s when it is
   * idle; the rest is for long certificate chains, and for dials that share the line.
   */
  private static final long HANDSHAKE_TIMEOUT_MILLIS = 8_000;

  /**
   * The timeout of a whole direct dial: five round trips and the certificates on the slowest line.
   */
  private static final long DIAL_TIMEOUT_MILLIS = 15_000;

  /** After this time, the remaining addresses of a name are left to the next dial. A guess. */
  private static final long ADDRESSES_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final RouteHistory history = new RouteHistory();
  private final Supplier<Channel> sockets;
  private final List<Carrier> carriers;

  /** The carrier to try first; guarded by this. */
  private final LinkedHashMap<PeerAddress, Carrier> preferred =
      new LinkedHashMap<>(16, 0.75f, true);

  /** The name of the carrier of the last successful dial; guarded by this. */
  private final LinkedHashMap<PeerId, String> reached = new LinkedHashMap<>();

  /** The dials whose links are open; guarded by this. */
  private final LinkedHashMap<Dial, PeerId> linked = new LinkedHashMap<>();

  /**
   * @param sockets makes unconnected sockets
   * @param carriers in the order for an unknown address; one must reach every target
   */
  public Connector(Supplier<Channel> sockets, List<Carrier> carriers) {
    this.sockets = sockets;
    this.carriers = List.copyOf(carriers);
  }

  /**
   * Returns a connector that tries the proxy, if there is one, and then the direct way. Either
   * carries a WebSocket if the address is a URL.
   */
  public static Connector of(Supplier<Channel> sockets, Optional<WebProxy> proxy) {
    return of(sockets, proxy, NameLookUps.SYSTEM);
  }

  /** Returns such a connector with its own way to look up names. */
  public static Connector of(
      Supplier<Channel> sockets, Optional<WebProxy> proxy, NameLookUps names) {
    List<Carrier> carriers = new ArrayList<>();
    proxy.ifPresent(it -> carriers.add(new ProxyCarrier(it, sockets, names)));
    carriers.add(new DirectCarrier(sockets, names));
    carriers.addAll(carriers.stream().map(WebSocketCarrier::new).toList());
    return new Connector(sockets, carriers);
  }

  /**
   * Prepares the connections to one address.
   *
   * @param expected the only key that may answer; empty if any may
   */
  public Dial to(PeerAddress address, Optional<PeerId> expected) {
    Carrier.Target target = new Carrier.Target(address, expected);
    List<Carrier> candidates = carriers.stream().filter(it -> it.reaches(target)).toList();
    return new Dial(target, candidates, List.of(), System.nanoTime());
  }

  /**
   * Returns the name of the carrier of each peer's link, or else of the last dial that reached it.
   */
  public synchronized Map<PeerId, String> carriersByPeer() {
    Map<PeerId, String> names = new LinkedHashMap<>(reached);
    linked.forEach((dial, peer) -> names.put(peer, dial.carrierName()));
    return names;
  }

  private synchronized void remember(PeerId peer, String carrier) {
    reached.putLast(peer, carrier);
    if (reached.size() > MAX_REMEMBERED) {
      reached.pollFirstEntry();
    }
  }

  /** Returns an IP address as it is, and leaves a name unresolved. */
  public static InetSocketAddress socketAddress(PeerAddress address) {
    return Hosts.isIpLiteral(address.host())
        ? new InetSocketAddress(InetAddress.ofLiteral(address.host()), address.port())
        : InetSocketAddress.createUnresolved(address.host(), address.port());
  }

  private synchronized Optional<Carrier> preferredFor(PeerAddress address) {
    return Optional.ofNullable(preferred.get(address));
  }

  private synchronized void prefer(PeerAddress address, Carrier carrier) {
    preferred.put(address, carrier);
    if (preferred.size() > MAX_REMEMBERED) {
      preferred.pollFirstEntry();
    }
  }

  /** The carriers that may reach one address. */
  public final class Dial {

    private final Carrier.Target target;
    private final List<Carrier> candidates;

    /** The routes whose connections were useless earlier in this dial. */
    private final List<Route> excluded;

    private final long beganNanos;

    /** The latest connection. */
    private volatile CarrierRace.@Nullable Won used;

    /** The route on which the peer has shown its key, until a handshake fails. */
    private volatile @Nullable Route proven;

    private Dial(
        Carrier.Target target, List<Carrier> candidates, List<Route> excluded, long beganNanos) {
      this.excluded = excluded;
      this.beganNanos = beganNanos;
      this.target = target;
      this.candidates = candidates;
    }

    public PeerAddress address() {
      return target.address();
    }

    /**
     * Whether {@link #newChannel} returns a plain socket, as for a direct dial of an IP address.
     * Other channels ignore the address that they are told to connect to.
     */
    public boolean isPlainSocket() {
      return excluded.isEmpty()
          && Hosts.isIpLiteral(address().host())
          && candidates.stream().allMatch(DirectCarrier.class::isInstance);
    }

    /** Returns the time within which the peer must show its key. */
    public long handshakeTimeoutMillis() {
      return HANDSHAKE_TIMEOUT_MILLIS + extraMillis();
    }

    /** Returns the time within which a peer that has shown its key must also respond. */
    public long timeoutMillis() {
      return DIAL_TIMEOUT_MILLIS + extraMillis();
    }

    /**
     * Returns the time to add to the timeouts of a plain socket. Those include the round trip of
     * TCP, which leaves one for looking up names.
     */
    private long extraMillis() {
      return isPlainSocket()
          ? 0
          : ROUND_TRIP_MILLIS * candidates.stream().mapToInt(Carrier::roundTrips).max().orElse(0);
    }

    /** Returns an unconnected channel for the peer's TLS. */
    public Channel newChannel() {
      return isPlainSocket() ? sockets.get() : new CarriedChannel(this);
    }

    /**
     * Returns the routes that remain after one opened a connection that turned out to be useless,
     * as a proxy does that inspects TLS. It is empty if no route connected, or none remains.
     */
    public Optional<Dial> remaining() {
      CarrierRace.Won failed = used;
      if (failed == null) {
        return Optional.empty();
      }
      boolean triesOtherAddresses =
          failed.hasAlternatives()
              && !failed.route().equals(proven)
              && excluded.size() < NameLookUps.MAX_ADDRESSES
              && System.nanoTime() - beganNanos < ADDRESSES_TIMEOUT_NANOS;
      List<Carrier> others = triesOtherAddresses ? candidates : carriersBesides(failed.route());
      List<Route> useless = Stream.concat(excluded.stream(), Stream.of(failed.route())).toList();
      return others.isEmpty()
          ? Optional.empty()
          : Optional.of(new Dial(target, others, useless, beganNanos));
    }

    private List<Carrier> carriersBesides(Route route) {
      return candidates.stream().filter(it -> !it.equals(route.carrier())).toList();
    }

    /** Returns a dial of a peer that answered but was not accepted, at the same IP address. */
    public Dial toAnswering(PeerId other) {
      CarrierRace.Won latest = used;
      Dial dial = to(address(), Optional.of(other));
      dial.proven = latest == null ? null : latest.route();
      return dial;
    }

    /** The dial has led to a link or a transport for calls. */
    public void onReached(PeerId peer) {
      CarrierRace.Won latest = used;
      remember(peer, carrierName());
      if (latest != null) {
        history.onUsed(latest.route(), Optional.of(peer));
      }
    }

    /** The dial has led to a link. Another one to the same peer may open later and end sooner. */
    public void onLinked(PeerId peer) {
      onReached(peer);
      synchronized (Connector.this) {
        linked.put(this, peer);
      }
    }

    public void onLinkEnded() {
      synchronized (Connector.this) {
        linked.remove(this);
      }
    }

    private String carrierName() {
      CarrierRace.Won latest = used;
      return latest == null ? DIRECT : latest.route().carrier().name();
    }

    Future<CarrierRace.Won> race(EventLoop loop, long timeoutMillis) {
      Optional<Carrier> first = preferredFor(address());
      List<Carrier> ordered =
          candidates.stream()
              .sorted(Comparator.comparing(it -> !first.equals(Optional.of(it))))
              .toList();
      Future<CarrierRace.Won> race =
          new CarrierRace(
                  ordered,
                  target,
                  loop,
                  this::choose,
                  lost -> history.onUsed(lost, Optional.empty()))
              .run(timeoutMillis + extraMillis());
      return race.addListener(_ -> used = race.getNow());
    }

    private List<Route> choose(List<Route> routes) {
      Route first = proven;
      return history.ordered(routes, target.peer()).stream()
          .filter(it -> !excluded.contains(it))
          .sorted(Comparator.comparing(it -> !it.equals(first)))
          .limit(NameLookUps.MAX_ADDRESSES)
          .toList();
    }

    void onHandshake(boolean succeeded) {
      CarrierRace.Won latest = used;
      if (latest == null) {
        return;
      }
      Route route = latest.route();
      proven = succeeded ? route : null;
      history.onUsed(route, succeeded ? target.peer() : Optional.empty());
      if (succeeded) {
        prefer(address(), route.carrier());
      } else {
        carriersBesides(route).stream().findFirst().ifPresent(other -> prefer(address(), other));
      }
    }
  }
}
