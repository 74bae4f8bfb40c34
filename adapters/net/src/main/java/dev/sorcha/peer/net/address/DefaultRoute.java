package dev.sorcha.peer.net.address;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the router of this machine's default route. Linux lists routes in a file, macOS prints them
 * by a program.
 */
final class DefaultRoute {

  private static final Path LINUX = Path.of("/proc/net/route");
  private static final Path MAC = Path.of("/sbin/route");

  /** Most lines to read; the default route is among the first. A guess. */
  private static final int MAX_LINES = 10_000;

  private static final int MAX_BYTES = 4_096;

  /** RTF_UP and RTF_GATEWAY of the kernel. */
  private static final int UP_THROUGH_A_ROUTER = 3;

  private DefaultRoute() {}

  /**
   * Reads the current routes.
   *
   * @param listening the address to which the peer port is bound; the unspecified address stands
   *     for all
   * @return empty if there is no default route through a router, or if the routes cannot be read
   */
  static Optional<Gateway> gateway(InetAddress listening) {
    try {
      Optional<InetAddress> router = router();
      if (router.isEmpty()) {
        return Optional.empty();
      }
      InetAddress local =
          listening.isAnyLocalAddress()
              ? StunClient.sourceFor(new InetSocketAddress(router.get(), UdpQuestion.PORT))
              : listening;
      return Optional.of(new Gateway(router.get(), local));
    } catch (IOException unreadable) {
      return Optional.empty();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Optional<InetAddress> router() throws IOException, InterruptedException {
    if (Files.isReadable(LINUX)) {
      try (Stream<String> lines = Files.lines(LINUX, StandardCharsets.US_ASCII)) {
        return ofLinux(lines.limit(MAX_LINES).toList());
      }
    }
    return Files.isExecutable(MAC) ? ofMac(macRoute()) : Optional.empty();
  }

  /** An IPv4 route of the Linux kernel. */
  private record Route(int network, int mask, InetAddress router, int metric) {}

  /**
   * The router of the default route, or of the two half-size routes with which a VPN overrides it.
   *
   * @param lines of {@code /proc/net/route}: addresses in hexadecimal, in the machine's byte order
   */
  static Optional<InetAddress> ofLinux(List<String> lines) {
    return lines.stream()
        .skip(1)
        .flatMap(line -> route(line.strip().split("\\s+", -1)).stream())
        .filter(it -> it.network() == 0 && (it.mask() == 0 || it.mask() == 0x80000000))
        .min(Comparator.comparingInt(Route::mask).thenComparingInt(Route::metric))
        .map(Route::router);
  }

  private static Optional<Route> route(String[] fields) {
    try {
      if (fields.length < 8
          || (Integer.parseInt(fields[3], 16) & UP_THROUGH_A_ROUTER) != UP_THROUGH_A_ROUTER) {
        return Optional.empty();
      }
      byte[] router = ByteBuffer.allocate(4).putInt(address(fields[2])).array();
      return Optional.of(
          new Route(
              address(fields[1]),
              address(fields[7]),
              InetAddress.getByAddress(router),
              Integer.parseInt(fields[6])));
    } catch (IllegalArgumentException | UnknownHostException noRoute) {
      return Optional.empty();
    }
  }

  private static int address(String hex) {
    int read = ByteBuffer.wrap(HexFormat.of().parseHex(hex)).getInt();
    return ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? Integer.reverseBytes(read) : read;
  }

  /**
   * Rationale: macOS has no such file, and its system call needs structures that differ by version.
   */
  private static String macRoute() throws IOException, InterruptedException {
    Process route =
        new ProcessBuilder(MAC.toString(), "-n", "get", "default")
            .redirectErrorStream(true)
            .start();
    try (InputStream out = route.getInputStream()) {
      if (!route.waitFor(2, TimeUnit.SECONDS)) {
        return "";
      }
      return new String(out.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII);
    } finally {
      route.destroyForcibly();
    }
  }

  /**
   * Reads the router from the output of {@code route -n get default}.
   *
   * @param printed has a line {@code gateway: 192.168.1.1}; for a VPN the line names an interface
   */
  static Optional<InetAddress> ofMac(String printed) {
    return printed
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("gateway:"))
        .findFirst()
        .flatMap(line -> {
          try {
            return Optional.of(InetAddress.ofLiteral(line.substring("gateway:".length()).strip()));
          } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
          }
        });
  }
}
