package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.core.link.LadderConfig;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.node.enrollment.Networks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the API for members and invitations with two real nodes of a private network. */
@Tag("system")
final class NetworkApiIT {

  private String invitation = "";

  @RegisterExtension
  final TestNetwork network = TestNetwork.of(1).withApi().with(this::prepareFolder);

  private void prepareFolder(int number, NodeSettings.Changes changes) {
    if (Files.exists(changes.dataDir.resolve("network"))) {
      return;
    }
    try {
      if (number == 0) {
        Networks.create(changes.dataDir, "acme", "first", List.of(), false, "", Duration.ofDays(1));
      } else {
        Networks.tryToJoin(changes.dataDir, SecuritySettings.DEFAULT, invitation);
      }
    } catch (IOException refused) {
      throw new UncheckedIOException(refused);
    }
  }

  private TestNode first() {
    return network.node(0);
  }

  private TestNode guest() {
    return network.node(1);
  }

  @BeforeEach
  void invite() throws Exception {
    join("lab-2");
  }

  private TestNode join(String name) throws Exception {
    String named = "{\"name\":\"%s\",\"by\":\"ada\"}".formatted(name);
    invitation = call(first(), "POST", "/network/invitations", named).get("invitation").asString();
    TestNode node = network.join();
    network.awaitLinked();
    return node;
  }

  private static JsonNode call(TestNode node, String method, String path, String body)
      throws Exception {
    String answer = LocalApi.call(node, method, path, body);
    return JsonMapper.shared().readTree(answer.substring(answer.indexOf(' ')));
  }

  private JsonNode members() throws Exception {
    return call(first(), "GET", "/network/members", "");
  }

  @Test
  void memberNamesTheNodeWithTheAuthoritysKey() throws Exception {
    JsonNode seen = call(guest(), "GET", "/network", "");

    assertThat(seen.at("/authority/id").asString()).isEqualTo(first().id());
    assertThat(seen.at("/authority/addresses/0").asString()).isEqualTo(first().address());
    assertThat(seen.get("issues").asBoolean()).isFalse();
    assertThat(call(first(), "GET", "/network", "").at("/authority/id").asString())
        .isEqualTo(first().id());
  }

  @Test
  void nodeWithTheAuthoritysKeyCannotBeRemoved() throws Exception {
    JsonNode refused = call(first(), "POST", "/network/members/first/remove", "");

    assertThat(refused.get("code").asString()).isEqualTo("NETWORK_REFUSED");
    assertThat(refused.get("detail").asString()).contains("'first' has the authority's key");
    assertThat(members().at("/members/0/removed").isNull()).isTrue();
  }

  @Test
  void eventLogNamesThePersonWhoRemovedAMember() throws Exception {
    String why = "{\"reason\":\"stolen\",\"by\":\"ada\"}";
    JsonNode removed = call(first(), "POST", "/network/members/lab-2/remove", why);

    assertThat(removed.at("/member/reason").asString()).isEqualTo("stolen");
    network.await(() -> actions().contains("lab-2 " + guest().id() + ", by ada"));
    assertThat(actions()).contains("lab-2, by ada");
  }

  private String actions() {
    return CommandRun.of(first(), "events", "--kind", "action", "--output", "json").out();
  }

  @Test
  void departedMemberKeepsItsLastSignOfLife() throws Exception {
    network.kill(1);
    network.await(() -> first().status().reachable() == 0);

    JsonNode member = members().at("/members/1");
    assertThat(member.get("connected").asBoolean()).isFalse();
    assertThat(member.get("lastSeen").asLong()).isPositive();
  }

  /** It asks for statements. */
  @ParameterizedTest
  @EnumSource(
      value = Transport.class,
      names = {"GRPC", "REST"})
  void memberWithoutStreamsLearnsOfARemoval(Transport transport) throws Exception {
    network.kill(1);
    network.with((_, changes) -> {
      changes.link = changes.link.withLadder(LadderConfig.DEFAULT.withPreferred(transport));
      changes.served = Set.of(Transport.GRPC, Transport.REST);
    });
    network.restart(0);
    TestNode caller = join("caller");

    call(first(), "POST", "/network/members/lab-2/remove", "");

    PrivateNetwork files = PrivateNetwork.of(caller.dataFolder()).orElseThrow();
    Awaitility.await()
        .untilAsserted(() -> assertThat(files.statements().roster().removals()).hasSize(1));
  }
}
