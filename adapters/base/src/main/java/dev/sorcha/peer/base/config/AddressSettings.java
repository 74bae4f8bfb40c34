package dev.sorcha.peer.base.config;

import dev.sorcha.peer.core.address.AddressConfig;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.model.PeerAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/**
 * Sources of a node's own address, besides its interfaces.
 *
 * @param stunServers STUN servers, all asked at once
 * @param httpServices HTTP look-up services, all asked at once if no STUN server answers
 * @param portMapping whether to ask the router to forward the peer port
 * @param preferIpv6 whether to advertise the IPv6 address if there are both
 * @param frontEnds the servers through which peers reach this node
 */
public record AddressSettings(
    List<PeerAddress> stunServers,
    List<URI> httpServices,
    boolean portMapping,
    boolean preferIpv6,
    FrontEndSettings frontEnds) {

  /** No external sources. */
  public static final AddressSettings NOBODY =
      new AddressSettings(List.of(), List.of(), false, false);

  public AddressSettings {
    stunServers = List.copyOf(stunServers);
    httpServices = List.copyOf(httpServices);
  }

  /** Settings without front ends. */
  public AddressSettings(
      List<PeerAddress> stunServers,
      List<URI> httpServices,
      boolean portMapping,
      boolean preferIpv6) {
    this(stunServers, httpServices, portMapping, preferIpv6, FrontEndSettings.NONE);
  }

  /** Whether the node asks hosts on the Internet. */
  public boolean asksOutside() {
    return !stunServers.isEmpty() || !httpServices.isEmpty();
  }

  /** Returns the core's configuration. */
  public AddressConfig forCore() {
    List<AddressSource> sources = new ArrayList<>();
    if (!stunServers.isEmpty()) {
      sources.add(AddressSource.STUN);
    }
    if (!httpServices.isEmpty()) {
      sources.add(AddressSource.HTTP);
    }
    if (portMapping) {
      sources.add(AddressSource.MAPPING);
    }
    AddressConfig fallback = AddressConfig.DEFAULT;
    return new AddressConfig(sources, preferIpv6, fallback.interval(), fallback.dialBackInterval());
  }
}
