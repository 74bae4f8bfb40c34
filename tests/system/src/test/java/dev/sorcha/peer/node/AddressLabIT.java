package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests how a node determines its own address behind real NATs, in an Internet of network
 * namespaces. The lab's own probe supplies the expected result.
 */
@Tag("system")
@Tag("lab")
final class AddressLabIT {

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Port of a node that all sites can reach. */
  private static final String WEB_PORT = "443";

  /** Time from the check until peers know a changed address. */
  private static final Duration TOLD_WITHIN = Duration.ofSeconds(10);

  /** Retries: on a busy machine a late answer looks like a filter. */
  private static final int CHECKS_AGAIN = 2;

  @TempDir Path root;

  @BeforeEach
  void lookForTheLab() {
    NetLab.assumeAvailable();
  }

  private Path config(String name, String... lines) throws IOException {
    return Files.writeString(root.resolve(name + ".yaml"), String.join("\n", lines) + "\n");
  }

  private Path withStun(boolean mapping) throws IOException {
    return config(
        "stun" + mapping,
        "NetworkAddress:",
        "  StunServers: ['stun:3478', 'stun:443']",
        "  HttpLookupServices: ['http://web/ip']",
        "  PortMapping: " + mapping);
  }

  private void starts(NetLab lab, String host, Path config) {
    lab.node(
        host, root.resolve(host), "--config", config.toString(), "--bootstrap", "pub1:" + WEB_PORT);
  }

  /** Starts a node on a port that even a site of the kind "web" can reach. */
  private void startsInPublic(NetLab lab, Path config) {
    lab.node("pub1", root.resolve("pub1"), "--config", config.toString(), "--port", WEB_PORT);
    lab.waitFor("pub1", WEB_PORT);
  }

  private JsonNode address(NetLab lab, String host) {
    return ask(lab, host, root.resolve(host), "GET", "address");
  }

  private static JsonNode ask(NetLab lab, String host, Path folder, String method, String path) {
    try {
      Path token = folder.resolve("api.token");
      if (!Files.exists(token)) {
        return JSON.createObjectNode().put("asking", true);
      }
      return JSON.readTree(
          lab.exec(
              host,
              "curl",
              "-sS",
              // The token file exists before the API listens.
              "--retry",
              "60",
              "--retry-delay",
              "1",
              "--retry-connrefused",
              "-X",
              method,
              "-H",
              "Content-Type: application/json",
              "-H",
              "Authorization: Bearer " + Files.readString(token).strip(),
              "http://127.0.0.1:5002/api/v1/" + path));
    } catch (IOException unreadable) {
      throw new AssertionError(unreadable);
    }
  }

  /** Waits for the answers of all sources and of a dial-back. */
  private JsonNode settled(NetLab lab, String host) {
    try {
      return await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> address(lab, host), it -> !it.path("asking").asBoolean(true) && hasTried(it));
    } catch (ConditionTimeoutException late) {
      JsonNode peers = ask(lab, host, root.resolve(host), "GET", "peers");
      throw new AssertionError(host + " has " + peers + " and printed " + lab.log(host), late);
    }
  }

  private static boolean hasTried(JsonNode address) {
    for (JsonNode peer : address.path("dialBacks")) {
      if (List.of("reached", "unreachable").contains(peer.path("outcome").asString(""))) {
        return true;
      }
    }
    return false;
  }

  private static JsonNode nat(JsonNode address) {
    for (JsonNode source : address.path("sources")) {
      if (source.path("nat").isObject()) {
        return source.path("nat");
      }
    }
    return JSON.createObjectNode();
  }

  private static JsonNode probed(NetLab lab, String host) {
    return JSON.readTree(
        lab.exec(host, "python3", NetLab.folder() + "/natprobe.py", "stun", "--json"));
  }

  @Test
  void findsAddressAndNatTypeBehindTranslation() throws Exception {
    lookedUpAndProbed(List.of("full", "linux", "sym"), false);
  }

  @Test
  @Tag("long")
  void findsAddressAndNatTypeOfRarerSites() throws Exception {
    lookedUpAndProbed(List.of("addr", "port", "noudp", "web", "fw", "linux,cgnat"), true);
  }

  /** Tests a site of each kind and, on request, one with only IPv6. */
  private void lookedUpAndProbed(List<String> kinds, boolean ipv6Alone) throws Exception {
    NetLab.Sites sites = new NetLab.Sites(1);
    for (int i = 0; i < kinds.size(); i++) {
      sites.add(site(i), kinds.get(i));
    }
    if (ipv6Alone) {
      sites.add("v", "linux,v6");
    }
    try (NetLab lab = NetLab.up(sites)) {
      startsInPublic(lab, withStun(false));
      for (int i = 0; i < kinds.size(); i++) {
        starts(lab, site(i) + "1", withStun(false));
      }
      if (ipv6Alone) {
        startsOnIpv6Alone(lab, "v1");
      }
      for (int i = 0; i < kinds.size(); i++) {
        assertAsProbed(lab, site(i) + "1", kinds.get(i));
      }
      if (ipv6Alone) {
        assertOnIpv6Alone(lab, "v1");
      }
    }
  }

  private void assertOnIpv6Alone(NetLab lab, String host) {
    JsonNode found = settled(lab, host);
    String own = lab.exec(host, "hostname", "-I").strip();
    assertThat(own).as("the address of a host without IPv4").contains(":").doesNotContain(" ");
    assertThat(found.path("advertised").asString("")).isEqualTo("[" + own + "]:5001");
    assertOutboundOnly(found, "IPv6 alone");
  }

  /** Returns a name for a site; the lab accepts only letters and reserves some words. */
  private static String site(int index) {
    return "s" + (char) ('a' + index);
  }

  private void startsOnIpv6Alone(NetLab lab, String host) throws IOException {
    lab.exec(host, "ip", "-4", "address", "flush", "dev", "eth0");
    Path config =
        config(
            "v6",
            "NetworkAddress:",
            "  StunServers: ['stun-v6:3478', 'stun-v6:443']",
            "  HttpLookupServices: ['http://web-v6/ip']",
            "  PortMapping: false");
    lab.node(
        host,
        root.resolve(host),
        "--config",
        config.toString(),
        "--bootstrap",
        "pub1-v6:" + WEB_PORT);
  }

  private void assertAsProbed(NetLab lab, String host, String kind) {
    JsonNode probe = probed(lab, host);
    JsonNode found = settled(lab, host);
    for (int again = 0; again < CHECKS_AGAIN && !agrees(found, probe); again++) {
      ask(lab, host, root.resolve(host), "POST", "address/check");
      found = settled(lab, host);
    }
    String outside = lab.exec(host, "curl", "-s", "http://web/ip").strip();
    assertThat(found.path("advertised").asString("")).as(kind).isEqualTo(outside + ":5001");
    String mapping = probe.path("mapping").asString("");
    if (mapping.equals("none")) {
      // An interface has the public address, so the node asks no outside server.
      assertThat(nat(found).isEmpty()).as(kind).isTrue();
      assertThat(found.path("fix").asString("")).as(kind).contains("firewall");
    } else if (!mapping.isEmpty()) {
      JsonNode nat = nat(found);
      for (String fact : List.of("mapping", "filtering")) {
        assertThat(nat.path(fact).asString(""))
            .as("%s of %s", fact, kind)
            .isEqualTo(probe.path(fact).asString(""));
      }
      assertThat(nat.path("classic").asString(""))
          .as(kind)
          .isEqualTo(probe.path("rfc3489").asString(""));
    }
    assertOutboundOnly(found, kind);
  }

  private static boolean agrees(JsonNode found, JsonNode probe) {
    return probe.path("mapping").asString("").equals("none")
        || nat(found).path("filtering").asString("").equals(probe.path("filtering").asString(""));
  }

  private static void assertOutboundOnly(JsonNode found, String kind) {
    assertThat(found.path("good").asBoolean(true)).as("%s: %s", kind, found).isFalse();
    assertThat(found.path("advice").asString("")).as(kind).contains("utbound only");
  }

  @Test
  void forwardedPortAdmitsPeersAndFollowsAddressChanges() throws Exception {
    NetLab.Sites sites = new NetLab.Sites(1);
    sites.add("a", "linux,upnp");
    sites.add("b", "linux,cgnat,upnp");
    try (NetLab lab = NetLab.up(sites)) {
      startsInPublic(lab, withStun(true));
      starts(lab, "a1", withStun(true));
      starts(lab, "b1", withStun(true));
      JsonNode found = settled(lab, "a1");
      assertThat(found.path("good").asBoolean(false)).as(found.toString()).isTrue();
      assertThat(found.path("source").asString("")).contains("forwarded");
      Command.Ended reachable = lab.command("a1", "netcheck", root.resolve("a1"));
      assertThat(reachable.exitCode()).as(reachable.toString()).isZero();
      assertThat(reachable.output()).containsPattern("VERDICT +Probably reachable at ");
      JsonNode carrier = settled(lab, "b1");
      assertThat(carrier.path("good").asBoolean(true)).as(carrier.toString()).isFalse();
      Command.Ended branch = lab.command("b1", "netcheck", root.resolve("b1"));
      assertThat(branch.exitCode()).as(branch.toString()).isZero();
      assertThat(branch.output()).contains("all that a branch needs").doesNotContain("FIX");
      Command.Ended closed = lab.command("b1", "netcheck", root.resolve("b1"), "--inbound");
      assertThat(closed.exitCode()).as(closed.toString()).isEqualTo(1);
      assertThat(closed.output())
          .containsPattern("VERDICT +Probably outbound only")
          .containsPattern("FIX +forward TCP 5001 on the router");

      lab.newIp("a");
      String outside =
          await()
              .atMost(Duration.ofSeconds(30))
              .until(
                  () -> lab.exec("a1", "curl", "-s", "-m", "3", "http://web/ip").strip(),
                  ip -> !ip.isEmpty() && !found.path("advertised").asString("").contains(ip));
      ask(lab, "a1", root.resolve("a1"), "POST", "address/check");
      await()
          .atMost(TOLD_WITHIN)
          .until(
              () -> ask(lab, "pub1", root.resolve("pub1"), "GET", "peers").toString(),
              peers -> peers.contains("\"" + outside + ":5001\""));
      assertThat(address(lab, "a1").path("advertised").asString("")).isEqualTo(outside + ":5001");

      // The router restarted and lost its port mappings.
      await("the port is forwarded again")
          .atMost(Duration.ofMinutes(1))
          .until(() -> lab.forwards("a").contains("5001"));
      lab.stop("a1");
      assertThat(lab.forwards("a")).doesNotContain("5001");
      assertThat(lab.log("a1")).doesNotContain("Exception");
    }
  }

  @Test
  void fallsBackFromStunToHttpToPrivate() throws Exception {
    NetLab.Sites sites = new NetLab.Sites(1);
    sites.add("a", "linux");
    try (NetLab lab = NetLab.up(sites)) {
      startsInPublic(lab, withStun(false));
      Path dead =
          config(
              "dead",
              "NetworkAddress:",
              "  StunServers: ['pub1:3478']",
              "  HttpLookupServices: ['http://web/garbage', 'http://web/ip']",
              "  PortMapping: false");
      starts(lab, "a1", dead);
      JsonNode found = settled(lab, "a1");
      assertThat(found.path("source").asString("")).contains("HTTP service");
      lab.kill("a1");
      Path nobody =
          config(
              "nobody",
              "NetworkAddress:",
              "  StunServers: ['pub1:3478']",
              "  HttpLookupServices: ['http://web/error']",
              "  PortMapping: false");
      lab.node("a1", root.resolve("alone"), "--config", nobody.toString());
      JsonNode alone =
          await()
              .atMost(Duration.ofSeconds(40))
              .until(
                  () -> ask(lab, "a1", root.resolve("alone"), "GET", "address"),
                  it -> !it.path("asking").asBoolean(true));
      assertThat(alone.path("advertised").asString("?")).isEmpty();
      assertThat(alone.path("advice").asString("")).contains("counts as private");
    }
  }
}
