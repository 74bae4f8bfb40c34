package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Routes in the formats of Linux and macOS. */
final class DefaultRouteTest {

  private static final String HEAD =
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT";

  /** In little-endian order, like all supported machines. */
  @Test
  void findsRouterOfTheCheapestDefaultRoute() {
    List<String> lines =
        List.of(
            HEAD,
            "wlan0\t00000000\t01B2A8C0\t0003\t0\t0\t600\t00000000\t0\t0\t0",
            "eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0",
            "eth0\t0001A8C0\t00000000\t0001\t0\t0\t100\t00FFFFFF\t0\t0\t0");
    assertThat(DefaultRoute.ofLinux(lines)).contains(InetAddress.ofLiteral("192.168.1.1"));
  }

  @Test
  void vpnRoutesOverrideTheDefaultRoute() {
    List<String> lines =
        List.of(
            HEAD,
            "eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0",
            "tun0\t00000000\t0100080A\t0003\t0\t0\t50\t00000080\t0\t0\t0");
    assertThat(DefaultRoute.ofLinux(lines)).contains(InetAddress.ofLiteral("10.8.0.1"));
  }

  @Test
  void ignoresBrokenLinesAndRoutesWithoutARouter() {
    List<String> lines =
        List.of(
            HEAD,
            "",
            "ppp0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0",
            "eth0\t00000000\tzz\t0003\t0\t0\t0\t00000000\t0\t0\t0",
            "eth0\t00000000\t0101A8C0\t0003");
    assertThat(DefaultRoute.ofLinux(lines)).isEmpty();
    assertThat(DefaultRoute.ofLinux(List.of())).isEmpty();
  }

  @Test
  void findsRouterOnMacOsUnlessItIsAVpn() {
    String printed =
        """
           route to: default
        destination: default
            gateway: 192.168.178.1
          interface: en0
        """;
    assertThat(DefaultRoute.ofMac(printed)).contains(InetAddress.ofLiteral("192.168.178.1"));
    assertThat(DefaultRoute.ofMac(printed.replace("192.168.178.1", "utun4"))).isEmpty();
    assertThat(DefaultRoute.ofMac("route: writing to routing socket: not in table")).isEmpty();
  }
}
