package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.node.enrollment.Networks;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Invites a leaf and changes its rights with commands, and tries them at the leaf's API. */
@Tag("system")
final class LeafCommandsIT {
  private final Members members = new Members(Duration.ofDays(1));
  @RegisterExtension final TestNetwork network = members.network;

  private CommandRun run(String arguments) {
    return CommandRun.of(network.node(0), ("network " + arguments).split(" "));
  }

  @Test
  void leafPublishesOnlyWithinItsPresentRights() {
    TestNode shop = members.joinLeaf("to.{name}.*", "sales.*");
    assertThat(run("rights").out()).containsPattern("member-1 +to.member-1.\\* +sales.\\*");
    assertThat(CommandRun.of(network.node(0), "members", "--certificates").out())
        .containsPattern("member-1 +leaf");

    network.awaitAt(shop.publish("sales.north", "sold"), 0);
    assertThatThrownBy(() -> shop.publish("prices", "1"))
        .hasMessageContaining("may not publish in 'prices' (allowed: sales.*)");
    assertThatThrownBy(() -> shop.publish("sales.north", "x".repeat(1 << 20)))
        .hasMessageContaining("expected at a leaf");
    assertThatThrownBy(() -> shop.submit(new byte[] {1})).hasMessageContaining("is a leaf");

    assertThat(run("rights member-* --publish stock").out())
        .containsPattern("to.member-1.\\* +stock");
    network.await(() -> Members.get(shop, "/network/members").contains("stock"));
    network.awaitAt(shop.publish("stock", "7"), 0);
    assertThatThrownBy(() -> shop.publish("sales.north", "sold"))
        .hasMessageContaining("allowed: stock");
    assertThat(network.node(0).awaitMessages("*", 2))
        .map(Message::topic)
        .containsExactly("sales.north", "stock");
    network.awaitAt(network.node(0).publish("to.member-1.news", "hello"), 1);
    assertThat(run("rights member-1 --receive=").out()).containsPattern("member-1 +- +stock");
  }

  @Test
  void newMachineContinuesALostLeaf(@TempDir Path folder) throws Exception {
    TestNode lost = members.joinLeaf("prices", "sales");
    String memberId = lost.id();
    network.awaitAt(lost.publish("sales", "old"), 0);
    lost.peer().close();
    Files.move(lost.dataFolder(), folder.resolve("lost"));

    Networks.tryToJoin(
        lost.dataFolder(), SecuritySettings.DEFAULT, run("invite --name member-1 --replace").out());
    network.restart(1);

    TestNode shop = network.node(1);
    network.awaitAt(network.node(0).publish("prices", "250"), 1);
    shop.publish("sales", "new");
    assertThat(network.node(0).awaitMessages("sales", 2))
        .allMatch(it -> it.origin().id().equals(memberId) && it.order() == Message.Order.NEXT);
    assertThatThrownBy(() -> shop.publish("prices", "1")).hasMessageContaining("allowed: sales");
  }

  @Test
  void outboxOfAReplacedLeafArrivesAsRetired() throws Exception {
    TestNode shop = members.joinLeaf("", "sales");
    network.node(0).peer().close();
    shop.publish("sales", "old");
    shop.peer().close();
    network.restart(0);
    Networks.tryToJoin(
        shop.dataFolder(), SecuritySettings.DEFAULT, run("invite --name member-1 --replace").out());
    network.restart(1);
    assertThat(network.node(0).awaitMessages("sales", 1)).hasSize(1);
    JsonNode all = JsonMapper.shared().readTree(Members.get(network.node(0), "/messages?topics=*"));
    assertThat(all.findValuesAsString("keyStatus")).containsExactly("retired");
  }

  @Test
  void envelopeOutsideTheRightsIsAStrangersEvenIfAFullMemberBringsItIn() throws Exception {
    TestNode hub = network.node(0);
    TestNode shop = members.joinLeaf("", "sales");
    var signer =
        new EnvelopeSigner(
            KeyFiles.readKeyPair(shop.dataFolder().resolve("node.key")), new KnownSignatures());
    var batch =
        new MessageBatch(
            "till", "", List.of(new MessageContent(ByteString.copyFromUtf8("1"), Map.of())));
    List<byte[]> envelopes = new ArrayList<>();
    for (String topic : List.of("prices", "sales")) {
      byte[] envelope =
          Envelope.seal(
                  "acme",
                  new EnvelopeHeader(topic, 1, 1, 0, 0, System.currentTimeMillis(), 0),
                  List.of(batch),
                  signer)
              .bytes();
      envelopes.add(envelope);
      hub.submit(envelope);
    }

    assertThat(hub.awaitMessages("*", 1)).map(Message::topic).containsExactly("sales");
    JsonNode all =
        JsonMapper.shared().readTree(Members.get(hub, "/messages?topics=*&strangers=true"));
    assertThat(all.findValuesAsString("standing")).containsExactly("read-only", "member");
    assertThat(all.findValuesAsString("keyStatus")).containsExactly("unknown", "valid");
    String root = "--root=" + hub.dataFolder().resolve("network/ca.crt");
    assertThat(ReplacedMemberIT.verify(envelopes.getLast(), root)).startsWith("0 ");
    assertThat(ReplacedMemberIT.verify(envelopes.getFirst(), root))
        .startsWith("1 ")
        .contains("never allowed");
  }

  @Test
  void leafReceivesOnlyItsTopicsInAnySize() {
    TestNode hub = network.node(0);
    hub.publish("prices", "before it joined");
    TestNode shop = members.joinLeaf("prices", "");

    hub.publish("sales.south", "sold");
    hub.publish("prices", "x".repeat(100_000));
    hub.publish("prices", "x".repeat(1_100_000));
    hub.publish("prices", "last");

    assertThat(shop.awaitMessages("*", 4)).map(Message::topic).containsOnly("prices");
  }

  @Test
  void commandsShowTheDifferenceAndWhatBecomesOfInvitations(@TempDir Path folder) throws Exception {
    String invite = "invite --name shop --uses 200 --role leaf --receive costs,to.{name}";
    Networks.tryToJoin(folder.resolve("1"), SecuritySettings.DEFAULT, run(invite).out());
    run("invite --name partner --role leaf --receive wages");

    assertThat(run("rights shop-* --add-publish sales.{name}").err())
        .isEqualToIgnoringNewLines("sorcha-peer: shop-1: publish +sales.shop-1");
    CommandRun narrowed = run("rights shop-1 --remove-receive costs --add-receive news");
    assertThat(narrowed.out())
        .matches("NAME +RECEIVE +PUBLISH\\s+shop-1 +news,to.shop-1 +sales.shop-1\\s*");
    assertThat(narrowed.err())
        .contains("shop-1: receive +news -costs", "invitation for shop still grants more")
        .doesNotContain("partner");

    assertThat(run("invite --name shop-1 --replace").err())
        .contains("the invitation for shop (199 uses left) is withdrawn");
    assertThat(run("rights shop-* --remove-receive news").err()).doesNotContain("invitation");
    assertThat(run("remove shop-1").err()).contains("the invitation for shop-1 is withdrawn");
    assertThat(run("invite --name partner").err()).contains("the new one replaces it");
  }

  @Test
  void mistakesInRightsAreNamed() {
    assertThat(run("invite --name a --receive prices").err()).contains("the role leaf");
    assertThat(run("invite --name a --role leaf").err()).contains("a leaf needs topics");
    assertThat(run("invite --name a --role leaf --publish a*").err())
        .contains("'*' must stand alone");
    assertThat(run("rights --publish a").err()).contains("needs LEAF");
    assertThat(run("rights member-0 --publish a").err()).contains("no leaf is called");
    assertThat(run("invitations").out()).isEmpty();
  }

  @Test
  void openNetworkInvitesNoLeaves() {
    try (TestNetwork open =
        TestNetwork.of(1)
            .withApi()
            .with((_, changes) ->
                CommandRun.of(changes.dataDir, "network", "create", "acme", "--open"))
            .start()) {
      assertThat(
              CommandRun.of(
                      open.node(0), "network invite --name a --role leaf --publish a".split(" "))
                  .err())
          .contains("still open");
    }
  }
}
