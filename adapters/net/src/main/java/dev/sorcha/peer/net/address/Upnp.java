package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * UPnP Internet Gateway Device: WANIPConnection and WANPPPConnection, versions 1 and 2.
 *
 * <p>Some routers forward ports only permanently (error 725, or 402 from routers that do not know
 * 725). Such a port survives a crash of the node. The next start finds it: ports are tried in a
 * fixed order, and a port that already leads here is reused.
 */
final class Upnp implements PortProtocol {

  /** Largest description of a device; those of large routers have 20 KB. */
  private static final int MAX_BYTES = 128 * 1_024;

  /** Most connections of one router to try: many have one for IP and one for PPP. */
  private static final int MAX_CONNECTIONS = 4;

  /** Most ports to try while other hosts use them: as many nodes in one home. A guess. */
  private static final int MAX_PORTS = 8;

  private static final Set<Long> PERMANENT_ONLY = Set.of(402L, 725L);

  /** 718 ConflictInMappingEntry, 729 ConflictWithOtherMechanisms. */
  private static final Set<Long> CONFLICTS = Set.of(718L, 729L);

  private final Gateway gateway;
  private final int searchPort;
  private final int port;
  private Optional<Connection> connection = Optional.empty();
  private boolean permanent;

  /**
   * The external port that the router forwards here, or that was requested when the thread ended.
   */
  private Optional<Integer> asked = Optional.empty();

  /** A connection service of the router, and the URL for its calls. */
  record Connection(String type, URI at) {

    Soap over(BoundedHttp http) {
      return new Soap(http, type, at);
    }
  }

  /** The destination of a forwarded port. */
  record Entry(String host, long port, Duration lease) {}

  /**
   * @param searchPort the router's port: {@link Ssdp#PORT}
   * @param port the peer port
   */
  Upnp(Gateway gateway, int searchPort, int port) {
    this.gateway = gateway;
    this.searchPort = searchPort;
    this.port = port;
  }

  @Override
  public String name() {
    return "UPnP";
  }

  @Override
  public Forwarded forward() throws IOException, InterruptedException {
    try (BoundedHttp http = http()) {
      if (connection.isEmpty()) {
        connection = Optional.of(search(http));
      }
      Soap router = connection.get().over(http);
      InetAddress outside = outside(router);
      if (asked.isPresent() && added(router, asked.get())) {
        return forwarded(router, outside, asked.get());
      }
      for (int i = 0; i < MAX_PORTS; i++) {
        // Tries higher ports first, and lower ones beyond the last port.
        int candidate = port + i <= 65_535 ? port + i : port - i;
        Optional<Entry> there = entry(router, candidate);
        if (there.isPresent() && !leadsHere(there.get())) {
          continue;
        }
        if (added(router, candidate) || there.isPresent()) {
          return forwarded(router, outside, candidate);
        }
      }
      throw new IOException("other hosts use the " + MAX_PORTS + " ports from " + port + " on");
    }
  }

  private BoundedHttp http() {
    return new BoundedHttp(
        HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).localAddress(gateway.local()),
        MAX_BYTES);
  }

  /** Finds the router's first connection with an external address. */
  private Connection search(BoundedHttp http) throws IOException, InterruptedException {
    URI description = Ssdp.search(gateway, searchPort);
    BoundedHttp.Answer answer = http.send(HttpRequest.newBuilder(description).GET());
    if (answer.status() != 200) {
      throw new IOException("status " + answer.status() + " for the description");
    }
    IOException why = new IOException("the router has no connection that forwards ports");
    for (Connection candidate : connections(description, Xml.read(answer.body()))) {
      try {
        outside(candidate.over(http));
        return candidate;
      } catch (IOException closed) {
        why = closed;
      }
    }
    throw why;
  }

  /** Reads the connections that a router's description names. */
  List<Connection> connections(URI description, Xml device) {
    URI base =
        device.text("URLBase").flatMap(text -> Ssdp.at(text, gateway.router())).orElse(description);
    return device.all("service").stream()
        .filter(it ->
            it.text("serviceType")
                .orElse("")
                .matches("urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:[12]"))
        .flatMap(it ->
            it
                .text("controlURL")
                .flatMap(path -> resolved(base, path))
                .map(at -> new Connection(it.text("serviceType").orElse(""), at))
                .stream())
        .limit(MAX_CONNECTIONS)
        .toList();
  }

  private Optional<URI> resolved(URI base, String path) {
    try {
      return Ssdp.at(base.resolve(path).toString(), gateway.router());
    } catch (IllegalArgumentException noAddress) {
      return Optional.empty();
    }
  }

  private static InetAddress outside(Soap router) throws IOException, InterruptedException {
    return outside(router.call("GetExternalIPAddress", Map.of()));
  }

  /** Reads the external address in a router's answer. */
  static InetAddress outside(Xml told) throws IOException {
    String text = told.text("NewExternalIPAddress").orElse("");
    try {
      InetAddress outside = InetAddress.ofLiteral(text);
      if (!outside.isAnyLocalAddress()) {
        return outside;
      }
    } catch (IllegalArgumentException noAddress) {
      // Handled like a missing address.
    }
    throw new IOException("the router has no external address");
  }

  /** Requests an external port. Returns false if it is taken, so that the caller tries another. */
  private boolean added(Soap router, int outside) throws IOException, InterruptedException {
    asked = Optional.of(outside);
    try {
      add(router, outside);
      return true;
    } catch (Soap.Refused refused) {
      asked = Optional.empty();
      if (CONFLICTS.contains(refused.code())) {
        return false;
      }
      throw refused;
    }
  }

  private void add(Soap router, int outside) throws IOException, InterruptedException {
    try {
      router.call("AddPortMapping", wish(outside));
    } catch (Soap.Refused refused) {
      if (permanent || !PERMANENT_ONLY.contains(refused.code())) {
        throw refused;
      }
      permanent = true;
      router.call("AddPortMapping", wish(outside));
    }
  }

  private Map<String, String> wish(int outside) {
    Map<String, String> wish = named(outside);
    wish.put("NewInternalPort", String.valueOf(port));
    wish.put("NewInternalClient", gateway.local().getHostAddress());
    wish.put("NewEnabled", "1");
    wish.put("NewPortMappingDescription", "sorcha-peer");
    wish.put("NewLeaseDuration", permanent ? "0" : String.valueOf(Forwarded.WANTED.toSeconds()));
    return wish;
  }

  /** The arguments that identify a forwarded port. */
  private static Map<String, String> named(int outside) {
    Map<String, String> named = new LinkedHashMap<>();
    named.put("NewRemoteHost", "");
    named.put("NewExternalPort", String.valueOf(outside));
    named.put("NewProtocol", "TCP");
    return named;
  }

  /** Reads the granted lifetime from the router's table: it may be shorter than requested. */
  private Forwarded forwarded(Soap router, InetAddress outside, int at)
      throws IOException, InterruptedException {
    asked = Optional.of(at);
    Duration fallback = permanent ? Duration.ZERO : Forwarded.WANTED;
    return new Forwarded(outside, at, entry(router, at).map(Entry::lease).orElse(fallback));
  }

  /** Reads a port's entry; empty if the port is free or the router refuses to answer. */
  private static Optional<Entry> entry(Soap router, int outside)
      throws IOException, InterruptedException {
    try {
      return entry(router.call("GetSpecificPortMappingEntry", named(outside)));
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  /** Reads the destination of a port in a router's answer. */
  static Optional<Entry> entry(Xml told) {
    return told.text("NewInternalClient")
        .map(host ->
            new Entry(
                host,
                Soap.number(told, "NewInternalPort"),
                Duration.ofSeconds(Soap.number(told, "NewLeaseDuration"))));
  }

  private boolean leadsHere(Entry entry) {
    return entry.host().equals(gateway.local().getHostAddress()) && entry.port() == port;
  }

  @Override
  public void remove() throws IOException, InterruptedException {
    if (connection.isEmpty() || asked.isEmpty()) {
      return;
    }
    try (BoundedHttp http = http()) {
      Soap router = connection.get().over(http);
      if (entry(router, asked.get()).filter(it -> !leadsHere(it)).isEmpty()) {
        router.call("DeletePortMapping", named(asked.get()));
      }
      asked = Optional.empty();
    }
  }
}
