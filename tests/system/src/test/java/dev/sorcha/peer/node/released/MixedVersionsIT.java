package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.client.PeerClient;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.node.FrontServer;
import dev.sorcha.peer.node.released.Program.Node;
import dev.sorcha.peer.ports.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A private network can be upgraded node by node: the releases work with this version. */
@Tag("system")
final class MixedVersionsIT {

  private final NodeApi api = new NodeApi();
  private final Random random = new Random(38);

  @TempDir Path folder;

  @ParameterizedTest(name = "{0} is the founder: {1}")
  @CsvSource({"38fcef5, true", "38fcef5, false", "c589218, true", "c589218, false"})
  void memberJoinsExchangesTransactionsAndIsRemoved(String commit, boolean founderIsReleased)
      throws Exception {
    assertMemberWorks(commit, founderIsReleased);
  }

  @ParameterizedTest(name = "{0} is the founder: {1}")
  @CsvSource({
    "1f40920, true",
    "1f40920, false",
    "6948564, true",
    "6948564, false",
    "c70fece, true",
    "c70fece, false"
  })
  @Tag("long")
  void memberOfAReleaseBetweenTheOldestAndTheNewestWorksToo(
      String commit, boolean founderIsReleased) throws Exception {
    assertMemberWorks(commit, founderIsReleased);
  }

  private void assertMemberWorks(String commit, boolean founderIsReleased) throws Exception {
    try (Program released = Program.released(commit, folder);
        Program current = Program.cached(folder)) {
      Program founding = founderIsReleased ? released : current;
      Program joining = founderIsReleased ? current : released;
      founding.output("network create acme --data-dir founder");
      Node founder = founding.startNode("founder", "").awaitReady(1);
      // Stored before the link exists, so that only reconciliation or the outbox can bring it.
      byte[] early = bytes(300);
      api.post(founder, "/transactions", early);
      String invitation =
          founding.output(
              "network invite --data-dir founder --name lab --address " + founder.fact("peer"));
      Node member = joining.startNode("member", "--join " + invitation.strip()).awaitReady(1);

      api.awaitBytes(member, early);
      for (int size : new int[] {200, 3 << 19}) {
        assertReaches(founder, member, bytes(size));
        assertReaches(member, founder, bytes(size));
      }
      assertThat(api.get(member, "/network").path("name").asString()).isEqualTo("acme");
      assertThat(api.get(founder, "/network/members").path("members"))
          .anyMatch(row -> row.path("id").asString().equals(member.fact("id")));
      if (commit.equals("38fcef5")) {
        assertListedWithoutSummary(
            founderIsReleased ? member : founder, founderIsReleased ? founder : member);
      } else {
        awaitSummary(founder, member);
        awaitSummary(member, founder);
      }

      founding.output("network remove lab --data-dir founder");
      api.awaitRemoved(member);
    }
  }

  @ParameterizedTest(name = "the hub is released: {0}")
  @ValueSource(booleans = {true, false})
  void leafGetsOnlyItsTopicsAndBothEndsCatchUpAfterAnAbsence(boolean hubIsReleased)
      throws Exception {
    assertLeafWorks("c589218", hubIsReleased);
  }

  @ParameterizedTest(name = "the hub is released: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void leafOrHubOfTheFirstReleaseWithLeavesWorksToo(boolean hubIsReleased) throws Exception {
    assertLeafWorks("c70fece", hubIsReleased);
  }

  private void assertLeafWorks(String commit, boolean hubIsReleased) throws Exception {
    try (Program released = Program.released(commit, folder);
        Program current = Program.cached(folder)) {
      Program ofHub = hubIsReleased ? released : current;
      Program ofLeaf = hubIsReleased ? current : released;
      int port = Ports.unused();
      ofHub.output("network create acme --data-dir hub");
      Node hub = ofHub.startNode("hub", port, "").awaitReady(1);
      String terms =
          """
          {"name":"shop","role":"leaf","receive":["prices"],"publish":["sales"]}\
          """;
      String line = api.post(hub, "/network/invitations", terms).required("invitation").asString();
      Node leaf = ofLeaf.startNode("shop", "--join " + line).awaitReady(1);
      api.post(hub, "/topics/wages/messages", "wage 1");
      api.post(hub, "/topics/prices/messages", "price 1");
      api.post(leaf, "/topics/sales/messages", "sale 1");
      awaitMessages(leaf, "prices", "price 1");
      awaitMessages(hub, "sales", "sale 1");

      hub.stop();
      api.post(leaf, "/topics/sales/messages", "sale 2");
      leaf.stop();
      hub = ofHub.startNode("hub", port, "").awaitReady(1);
      api.post(hub, "/network/members/shop/rights", "{\"receive\":[\"prices\",\"news\"]}");
      api.post(hub, "/topics/wages/messages", "wage 2");
      api.post(hub, "/topics/prices/messages", "price 2");
      api.post(hub, "/topics/news/messages", "news 1");
      Node returned = ofLeaf.startNode("shop", "").awaitReady(1);

      awaitMessages(hub, "sales", "sale 1", "sale 2");
      awaitMessages(returned, "prices", "price 1", "price 2");
      awaitMessages(returned, "news", "news 1");
      assertThat(api.deliveries(returned)).hasSize(5).noneMatch(it -> it.contains("wages"));
      await()
          .atMost(NodeApi.TIMEOUT)
          .until(() -> api.get(returned, "/queue").required("waiting").asInt() == 0);
    }
  }

  @ParameterizedTest(name = "the hub is released: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void releasedPeerGetsAPriorityTopicInTheOrderOfPublication(boolean hubIsReleased)
      throws Exception {
    try (Program released = Program.released("c70fece", folder);
        Program current = Program.cached(folder)) {
      Program ofHub = hubIsReleased ? released : current;
      Program ofLeaf = hubIsReleased ? current : released;
      String priority = "topics: {priority: [alarms]}\n";
      int port = Ports.unused();
      ofHub.output("network create acme --data-dir hub");
      Node hub = ofHub.startNodeWith(hubIsReleased ? "" : priority, "hub", port, "").awaitReady(1);
      String terms =
          """
          {"name":"ship","role":"leaf","receive":["*"],"publish":["*"]}\
          """;
      String line = api.post(hub, "/network/invitations", terms).required("invitation").asString();
      Node leaf =
          ofLeaf
              .startNodeWith(hubIsReleased ? priority : "", "ship", 0, "--join " + line)
              .awaitReady(1);
      Node sender = hubIsReleased ? leaf : hub;
      (hubIsReleased ? hub : leaf).stop();
      // This is more than a leaf announces at once, and more than a page for it lists.
      List<String> texts = new ArrayList<>();
      for (int i = 0; i < 150; i++) {
        texts.add("message " + i);
        api.post(
            sender,
            i % 50 == 49 ? "/topics/alarms/messages" : "/topics/data/messages",
            texts.getLast());
      }

      Node receiver =
          hubIsReleased ? released.startNode("hub", port, "") : released.startNode("ship", "");

      awaitMessages(receiver.awaitReady(1), "*&limit=200", texts.toArray(String[]::new));
    }
  }

  /** Waits for exactly these messages of a topic, in order and without a gap. */
  private void awaitMessages(Node reader, String topic, String... texts) {
    await()
        .atMost(NodeApi.TIMEOUT)
        .untilAsserted(() ->
            assertThat(api.get(reader, "/messages?after=0&topics=" + topic).required("messages"))
                .allMatch(it -> it.path("order").asString().equals("next") && !it.hasNonNull("gap"))
                .map(it -> it.path("text").asString())
                .containsExactly(texts));
  }

  @Test
  void releasedMemberWorksBesideAHubWithAWebSocketAddress() throws Exception {
    int front = Ports.unused();
    String url = "wss://localhost:" + front + "/peer";
    try (Program released = Program.released("1f40920", folder);
        Program current = Program.cached(folder)) {
      current.output("network create acme --name hub --data-dir hub");
      Node hub = current.startNodeAdvertising("hub", url).awaitReady(1);
      int port = PeerAddress.parse(hub.fact("peer")).port();
      try (FrontServer _ = FrontServer.nginx(folder, front, port)) {
        Node old = released.startNode("old", joining(hub, "old", "127.0.0.1:" + port));
        Node branch = current.startNode("branch", joining(hub, "branch", url));
        List<Node> all = List.of(hub, old.awaitReady(1), branch.awaitReady(1));
        api.awaitMembers(all, "hub", "old", "branch");
        api.awaitMesh(List.of(hub, branch));
        assertThat(api.get(branch, "/peers").findValuesAsString("address")).contains(url);

        // What it has learned and stored about the hub must not keep it from dialling again.
        old.run().process().destroy();
        assertThat(old.run().exitCode()).isZero();
        old = released.startNode("old", "").awaitReady(1);
        api.awaitMesh(List.of(hub, old));

        for (Node sender : List.of(old, branch)) {
          byte[] body = bytes(200_000);
          api.post(sender, "/transactions", body);
          for (Node receiver : List.of(hub, old, branch)) {
            api.awaitBytes(receiver, body);
          }
        }
      }
    }
  }

  @Test
  void releasedNodeRefusesAFilterThatItWouldIgnoreAsAParameter() throws Exception {
    try (Program released = Program.released("6948564", folder)) {
      Node old = released.startNode("old", "").awaitReady(1);
      api.post(old, "/topics/prices/messages", "foreign");
      await()
          .atMost(NodeApi.TIMEOUT)
          .until(() -> api.get(old, "/messages?origin=hub").path("messages").size() == 1);

      try (PeerClient peer = PeerClient.builder().dataFolder(folder.resolve("old")).build()) {
        for (var topic :
            List.of(peer.topic("*").fromOrigins("hub"), peer.topic("*").validKeysOnly())) {
          var till =
              topic
                  .subscriber("till")
                  .startAfter(0)
                  .onFatalError(_ -> {})
                  .consume(_ -> {
                    throw new AssertionError("a foreign message was delivered");
                  });
          assertThatThrownBy(till::await).hasMessageContaining("upgrade it to 0.3.0");
        }
      }
    }
  }

  /** Returns the option that joins with an invitation for this address. */
  private String joining(Node founder, String name, String address) throws Exception {
    String terms = "{\"name\":\"%s\",\"addresses\":[\"%s\"]}".formatted(name, address);
    return "--join "
        + api.post(founder, "/network/invitations", terms).path("invitation").asString();
  }

  private void assertListedWithoutSummary(Node current, Node released) throws Exception {
    String id = released.fact("id");
    assertThat(api.get(current, "/network/status").path("members"))
        .filteredOn(row -> row.path("id").asString().equals(id))
        .map(row -> row.path("state").asString() + " " + row.at("/problems/0/code").asString())
        .containsExactly("online member.no-summary");
  }

  /** A node knows the version of another only from its summary. */
  private void awaitSummary(Node reader, Node other) {
    String id = other.fact("id");
    await()
        .atMost(NodeApi.TIMEOUT)
        .untilAsserted(() ->
            assertThat(api.get(reader, "/network/status").path("members"))
                .filteredOn(row -> row.path("id").asString().equals(id))
                .flatMap(row -> row.findValuesAsString("version"))
                .containsExactly(api.get(other, "/status").required("version").asString()));
  }

  private byte[] bytes(int size) {
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    return bytes;
  }

  /** The receiver stores the bytes and acknowledges its copy, and the sender accepts that. */
  private void assertReaches(Node sender, Node receiver, byte[] body) throws Exception {
    String hash = api.post(sender, "/transactions", body).required("hash").asString();

    await()
        .atMost(NodeApi.TIMEOUT)
        .untilAsserted(() ->
            assertThat(api.get(sender, "/transactions/" + hash + "/status").path("peers"))
                .filteredOn(peer -> peer.path("custody").asLong(0) > 0)
                .map(peer -> peer.path("id").asString())
                .containsExactly(receiver.fact("id")));
    api.awaitBytes(receiver, body);
  }
}
