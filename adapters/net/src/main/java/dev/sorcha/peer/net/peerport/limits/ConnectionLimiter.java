package dev.sorcha.peer.net.peerport.limits;

import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.core.model.PeerId;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Admits connections before a byte of TLS is read (threat U1). It limits all connections together,
 * those of one address, and their rate after a first burst. An address whose connections were
 * closed for abuse may open fewer. A connection that ends before TLS, such as a health check, does
 * not count towards the rate.
 *
 * <p>Once a member has proved its key, its connection counts for that key instead of its address,
 * so any number of members can share a load balancer or a proxy.
 *
 * <p>Loopback has no limit per address, because all nodes of a machine share it. An IPv6 address
 * counts as its /56.
 */
public final class ConnectionLimiter {

  /** Most addresses whose rate is remembered; the oldest is forgotten first. */
  private static final int MAX_ADDRESSES = 10_000;

  private static final int SUBSCRIBER_BYTES = 7;

  /** New connections that one closed for abuse costs. A guess. */
  private static final int ABUSE = 16;

  /** The address or the member for which a connection counts. */
  private static final AttributeKey<String> COUNTED_FOR =
      AttributeKey.valueOf("sorcha.counted-for");

  private static final AttributeKey<Boolean> BEGAN_TLS = AttributeKey.valueOf("sorcha.began-tls");

  private final PortLimits limits;
  private final LongSupplier nanos;
  private final boolean loopbackToo;
  private final LongAdder refused = new LongAdder();
  private final LongAdder abused = new LongAdder();

  /** By address, network or member; guarded by this. */
  private final LinkedHashMap<String, Visitor> visitors = new LinkedHashMap<>();

  private int open;

  private static final class Visitor {
    int open;
    double tokens;
    long filledAt;
  }

  public ConnectionLimiter(PortLimits limits) {
    this(limits, System::nanoTime, false);
  }

  /**
   * @param loopbackToo applies the limits per address to loopback, for tests
   */
  public ConnectionLimiter(PortLimits limits, LongSupplier nanos, boolean loopbackToo) {
    this.limits = limits;
    this.nanos = nanos;
    this.loopbackToo = loopbackToo;
  }

  /** Whether the port has room for a new connection. It stops counting when it closes. */
  public boolean admits(Channel channel) {
    if (!tryOpen()) {
      refused.increment();
      return false;
    }
    var _ =
        channel
            .closeFuture()
            .addListener(closed -> leave(countedFor(channel), channel.hasAttr(BEGAN_TLS)));
    return true;
  }

  /**
   * Whether to keep an admitted connection, now that its address is known. It runs once, on the
   * connection's event loop.
   */
  public boolean admitsFrom(Channel channel, String host) {
    String from = network(host);
    if (!channel.isOpen() || !tryEnter(from)) {
      refused.increment();
      return false;
    }
    channel.attr(COUNTED_FOR).set(from);
    return true;
  }

  /** The peer has begun TLS, whose cost is the reason for limiting the rate. */
  public void onHandshake(Channel channel) {
    channel.attr(BEGAN_TLS).set(true);
  }

  /**
   * Whether to keep an admitted connection after its TLS handshake. It runs on the connection's
   * event loop.
   *
   * @param member supplies the peer's ID if the peer is a member
   */
  public boolean admitsMember(Channel channel, Supplier<Optional<PeerId>> member) {
    String from = countedFor(channel);
    Optional<PeerId> id = channel.isOpen() && isCounted(from) ? member.get() : Optional.empty();
    if (id.isEmpty()) {
      return true;
    }
    if (!tryMove(from, id.get().hex())) {
      refused.increment();
      return false;
    }
    channel.attr(COUNTED_FOR).set(id.get().hex());
    return true;
  }

  synchronized boolean tryMove(String from, String member) {
    if (!tryVisit(member)) {
      return false;
    }
    Visitor address = visitors.get(from);
    if (address != null) {
      address.open--;
      address.tokens++;
    }
    return true;
  }

  private static String countedFor(Channel channel) {
    return Objects.requireNonNullElse(channel.attr(COUNTED_FOR).get(), "nobody");
  }

  synchronized boolean tryOpen() {
    if (open >= limits.connections()) {
      return false;
    }
    open++;
    return true;
  }

  synchronized boolean tryEnter(String from) {
    return !isCounted(from) || tryVisit(from);
  }

  private boolean tryVisit(String from) {
    long now = nanos.getAsLong();
    Visitor visitor = visitors.get(from);
    if (visitor == null) {
      makeRoom();
      visitor = new Visitor();
      visitor.tokens = limits.connectionBurst();
      visitor.filledAt = now;
      visitors.put(from, visitor);
    }
    double seconds = (now - visitor.filledAt) / 1e9;
    visitor.filledAt = now;
    visitor.tokens =
        Math.min(
            limits.connectionBurst(), visitor.tokens + seconds * limits.connectionsPerSecond());
    if (visitor.open >= limits.connectionsPerAddress() || visitor.tokens < 1) {
      return false;
    }
    visitor.tokens--;
    visitor.open++;
    return true;
  }

  private void makeRoom() {
    Iterator<Map.Entry<String, Visitor>> eldest = visitors.entrySet().iterator();
    while (visitors.size() >= MAX_ADDRESSES && eldest.hasNext()) {
      // Ends, because fewer connections may be open than addresses are remembered.
      if (eldest.next().getValue().open == 0) {
        eldest.remove();
      }
    }
  }

  synchronized void leave(String from, boolean beganTls) {
    open--;
    Visitor visitor = visitors.get(from);
    if (visitor != null) {
      visitor.open--;
      visitor.tokens += beganTls ? 0 : 1;
    }
  }

  private boolean isCounted(String from) {
    return loopbackToo || !Hosts.isLoopback(from);
  }

  /** An IPv4 address, or the first 56 bits of an IPv6 address: the prefix of one subscriber. */
  private static String network(String host) {
    if (host.indexOf(':') < 0 || Hosts.isLoopback(host)) {
      return host;
    }
    byte[] bytes = InetAddress.ofLiteral(host).getAddress();
    return HexFormat.of().formatHex(bytes, 0, SUBSCRIBER_BYTES) + "/56";
  }

  /** Charges an address or a member for a connection that was closed for what it sent. */
  public void onAbuse(Channel channel) {
    abused.increment();
    charge(countedFor(channel));
  }

  synchronized void charge(String from) {
    Visitor visitor = visitors.get(from);
    if (visitor != null) {
      visitor.tokens = Math.max(visitor.tokens - ABUSE, -limits.connectionBurst());
    }
  }

  /** Connections that were closed for what they sent, since the start. */
  public long abused() {
    return abused.sum();
  }

  /** Open connections. */
  public synchronized int open() {
    return open;
  }

  /** Connections that were refused, since the start. */
  public long refused() {
    return refused.sum();
  }
}
