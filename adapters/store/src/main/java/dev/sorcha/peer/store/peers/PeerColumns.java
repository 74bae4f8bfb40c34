package dev.sorcha.peer.store.peers;

import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Converts the address and the two JSON columns of the original services' peer list: an array of
 * protocol names, and an object with the fields of {@code PeerCapabilities}. Other JSON throws a
 * {@link JacksonException}.
 */
final class PeerColumns {

  private static final String STREAMING = "supports_streaming";
  private static final String DISTRIBUTION = "supports_transaction_distribution";
  private static final String MAX_SIZE = "max_transaction_size";

  private PeerColumns() {}

  /** The text of an address or host column, which holds the whole URL of a WebSocket. */
  static String ofHost(PeerAddress address) {
    return address.isWebSocket() ? address.toString() : address.host();
  }

  static PeerAddress address(String host, int port) {
    return host.contains("/") ? PeerAddress.parse(host) : new PeerAddress(host, port);
  }

  static String ofTransports(List<Transport> transports) {
    ArrayNode array = JsonMapper.shared().createArrayNode();
    transports.forEach(transport -> array.add(transport.wireName()));
    return array.toString();
  }

  static String ofCapabilities(Capabilities capabilities) {
    return JsonMapper.shared()
        .createObjectNode()
        .put(STREAMING, capabilities.streaming())
        .put(DISTRIBUTION, capabilities.distribution())
        .put(MAX_SIZE, capabilities.maxTransactionBytes())
        .toString();
  }

  /** Ignores protocols of newer versions, as on the wire. */
  static List<Transport> transports(Optional<String> json) {
    List<Transport> transports = new ArrayList<>();
    for (JsonNode name : JsonMapper.shared().readTree(json.orElse("[]")).asArray()) {
      Transport.ofWireName(String.valueOf(name.stringValue())).ifPresent(transports::add);
    }
    return transports;
  }

  /** Missing fields are false or 0. Without any text the peer distributes, as on the wire. */
  static Capabilities capabilities(Optional<String> json) {
    if (json.isEmpty()) {
      return new Capabilities(false, true, 0);
    }
    JsonNode object = JsonMapper.shared().readTree(json.get()).asObject();
    return new Capabilities(
        object.has(STREAMING) && object.get(STREAMING).booleanValue(),
        object.has(DISTRIBUTION) && object.get(DISTRIBUTION).booleanValue(),
        object.has(MAX_SIZE) ? object.get(MAX_SIZE).intValue() : 0);
  }
}
