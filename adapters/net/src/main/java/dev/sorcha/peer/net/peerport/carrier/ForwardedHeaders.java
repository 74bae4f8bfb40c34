package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.Hosts;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the hops of a request from {@code X-Forwarded-For} or {@code Forwarded} (RFC 7239). Each
 * hop is an IP address, or an empty string if it is unknown or malformed.
 */
final class ForwardedHeaders {

  private static final Pattern FOR =
      Pattern.compile("(?:^|;)\\s*+for=\"?([^\";]*)", Pattern.CASE_INSENSITIVE);
  private static final Pattern WITH_PORT = Pattern.compile("(\\[[^]]+]|[0-9.]+):[\\w.-]+");

  /** An escaped quote neither opens nor closes a string. */
  private static final Pattern QUOTED_PAIR = Pattern.compile("\\\\.");

  private ForwardedHeaders() {}

  static List<String> xForwardedFor(HttpHeaders headers) {
    return elements(headers, "x-forwarded-for").map(ForwardedHeaders::address).toList();
  }

  static List<String> forwarded(HttpHeaders headers) {
    return elements(headers, "forwarded").map(ForwardedHeaders::forParameter).toList();
  }

  /** A second parameter of this name may come from the client, inside a quoted host. */
  private static String forParameter(String element) {
    List<String> values = FOR.matcher(element).results().map(pair -> pair.group(1)).toList();
    boolean isWhole =
        QUOTED_PAIR.matcher(element).replaceAll("").chars().filter(c -> c == '"').count() % 2 == 0;
    return isWhole && values.size() == 1 ? address(values.getFirst()) : "";
  }

  /** Ignores quoting, so that a client's open quote cannot swallow what a front end appends. */
  private static Stream<String> elements(HttpHeaders headers, String name) {
    return headers.getAll(name).stream().flatMap(line -> Stream.of(line.split(",", -1)));
  }

  /** Returns the canonical IP address of a hop, without its port. It never resolves a name. */
  static String address(String hop) {
    Matcher withPort = WITH_PORT.matcher(hop.strip());
    byte[] bytes =
        NetUtil.createByteArrayFromIpAddressString(
            withPort.matches() ? withPort.group(1) : hop.strip());
    // The JDK turns an IPv4-mapped address into its IPv4 form.
    return bytes == null
        ? ""
        : Hosts.canonical(InetAddress.ofLiteral(NetUtil.bytesToIpAddress(bytes)).getHostAddress());
  }
}
