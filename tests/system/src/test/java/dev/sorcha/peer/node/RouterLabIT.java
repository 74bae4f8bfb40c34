package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Command;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests each port-mapping protocol separately against a real router (miniupnpd), and STUN without
 * UDP.
 */
@Tag("system")
@Tag("lab")
final class RouterLabIT {

  private static final String TRIAL = "dev.sorcha.peer.net.address.AddressTrial";

  @BeforeEach
  void lookForTheLab() {
    NetLab.assumeAvailable();
  }

  private static String trial(NetLab lab, String... arguments) {
    String classPath =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));
    return lab.exec(
        "a1",
        Command.JAVA,
        "-XX:+UseSerialGC",
        "-Xmx64m",
        "-cp",
        classPath,
        TRIAL,
        arguments[0],
        arguments[1]);
  }

  @Test
  void routerForwardsThePortAndFreesItAfterwards() {
    NetLab.Sites sites = new NetLab.Sites(1);
    sites.add("a", "linux,upnp");
    try (NetLab lab = NetLab.up(sites)) {
      String outside = lab.exec("a1", "curl", "-s", "http://web/ip").strip();
      for (String protocol : List.of("PCP", "NAT-PMP", "UPnP")) {
        // This process ends without removing its port mapping.
        assertThat(trial(lab, protocol, "forward"))
            .as(protocol)
            .containsPattern(outside + ":5001 for (59|60)");
        assertThat(lab.forwards("a")).as(protocol).contains("5001");
        assertThat(trial(lab, protocol, "remove")).as(protocol).contains(outside + ":5001 ");
        assertThat(lab.forwards("a")).as(protocol).doesNotContain("5001");
      }
      lab.exec(
          "a1",
          "nft",
          "add table inet refusal; add chain inet refusal out { type filter hook output priority 0;"
              + " }; add rule inet refusal out udp dport 3478 drop");
      assertThat(trial(lab, "stun", "stun")).contains(outside + " by stun:3478 over TCP");
    }
  }
}
