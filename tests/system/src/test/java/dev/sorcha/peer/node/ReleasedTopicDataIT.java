package dev.sorcha.peer.node;

import static dev.sorcha.peer.node.ReportedState.columns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.support.ApiClient;
import dev.sorcha.peer.support.ReleasedData;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The data that commit 6948564 wrote, with messages, rejections and a backlog in the outbox. */
@Tag("system")
final class ReleasedTopicDataIT extends ReleasedPrivateData {

  private static final String COMMIT = "6948564";

  ReleasedTopicDataIT() {
    super(COMMIT, "c3920bef3842e40960b287d701c98b20d9eafb8a7f979f55fcd40d4b5055fde2");
  }

  @Override
  Path backup() {
    return data.resolve("backup.tar.gz");
  }

  @Override
  IntStream waiting() {
    return IntStream.rangeClosed(29, 673);
  }

  @Override
  int deadLetter() {
    return 20;
  }

  @Test
  void recordsThatWereFetchedFromAnArchiveOpen() throws Exception {
    ReleasedData.forgetPeers(ReleasedData.unpack(COMMIT, "late", root));

    assertDeliveries(start("late"), "late.txt");
  }

  @Test
  void killedNetworkResumesAndEmptiesTheOutbox() throws Exception {
    ReleasedData.unpack(COMMIT, "killed", root);
    ReleasedData.unpack(COMMIT, "others", root);
    List<PeerNode> members = new ArrayList<>();
    for (String name : List.of("first", "killed", "site-1")) {
      ReleasedData.forgetPeers(root.resolve(name));
      members.add(start(name, members.toArray(PeerNode[]::new)));
    }

    await()
        .atMost(Nodes.SOON)
        .until(() -> text(read(members.get(1), "queue"), "waiting").equals("0"));
    List<String> expected =
        IntStream.rangeClosed(1, 673).filter(i -> i != deadLetter()).mapToObj(this::hash).toList();
    for (PeerNode member : members) {
      await()
          .atMost(Nodes.SOON)
          .untilAsserted(() ->
              assertThat(verifiedDeliveries(member))
                  .map(it -> it.id().hex())
                  .containsAll(expected)
                  .doesNotHaveDuplicates());
      awaitMessageIds(member);
    }
  }

  @Override
  void assertImported(PeerNode node) {
    awaitMessageIds(node);
  }

  @Override
  void assertOwnState(PeerNode node) throws Exception {
    assertThat(reported(node).messages())
        .map(ReportedState::describe)
        .isEqualTo(lines("messages.txt"));
    assertThat(reported(node).subscribers())
        .containsExactlyInAnyOrderElementsOf(state("subscriber|rejection"));
    assertMembers(node);
    assertTopicRights(node);
    assertKeysAreKnown(node);
    assertThat(read(node, "transactions/" + hash(2) + "/status").path("verdicts"))
        .map(row -> columns(row, "subscriber", "accepted"))
        .containsExactly("billing true");
    assertThat(read(node, "bans").path("bans"))
        .extracting(row -> text(row, "reason"), row -> row.path("until").isNull())
        .containsExactly(tuple("floods", true));
  }

  private void awaitMessageIds(PeerNode node) {
    List<String> ids = lines("messages.txt").stream().map(line -> line.split(" ", 4)[2]).toList();
    await()
        .atMost(Nodes.SOON)
        .untilAsserted(() ->
            assertThat(reported(node).messages())
                .map(it -> text(it, "id"))
                .containsExactlyInAnyOrderElementsOf(ids));
  }

  private void assertMembers(PeerNode node) throws Exception {
    assertThat(reported(node).members()).containsExactlyInAnyOrderElementsOf(state("member"));
    var network = PrivateNetwork.of(root.resolve(node.name())).orElseThrow();
    assertThat(network.statements().roster().invitations())
        .extracting(
            one -> one.terms().name(), one -> one.terms().uses(), one -> one.usedBy().size())
        .contains(tuple("site", 3, 1));
    assertThat(Invitation.parse(Invitation.read(data.resolve("invitation.txt"))).addresses())
        .map(Object::toString)
        .containsExactly("127.0.0.1:7001", "wss://127.0.0.1:7443/peer");
  }

  private void assertTopicRights(PeerNode node) throws Exception {
    List<String> tokens = Files.readAllLines(root.resolve(node.name(), "api.tokens"));
    String till = tokens.get(0).split(" ", 3)[2];
    String shop = tokens.get(1).split(" ", 3)[2];
    assertThat(statusWith(till, node, "GET", "messages?topics=stock.eu")).isEqualTo(403);
    assertThat(statusWith(shop, node, "GET", "messages?topics=stock.eu")).isEqualTo(200);
    assertThat(statusWith(shop, node, "GET", "messages?topics=orders")).isEqualTo(403);
  }

  private void assertKeysAreKnown(PeerNode node) throws Exception {
    String till =
        Files.readAllLines(root.resolve(node.name(), "api.tokens")).getFirst().split(" ", 3)[2];
    List<JsonNode> messages = reported(node).messages();
    ApiClient client = ApiClient.at(node.api().orElseThrow()).withToken(till);
    for (var used :
        Map.of("sale-1041", messages.getFirst(), "sale-1042", messages.getLast()).entrySet()) {
      JsonNode message = used.getValue();
      HttpRequest.Builder retry =
          client
              .request("/api/v1/topics/stock.eu/messages")
              .header("Idempotency-Key", used.getKey())
              .POST(HttpRequest.BodyPublishers.ofString(text(message, "text")));
      message
          .required("headers")
          .forEachEntry((name, value) -> retry.header("Sorcha-Header-" + name, value.asString()));
      assertThat(client.send(retry).body()).contains(text(message, "envelope"), "\"already\":true");
    }
  }

  private List<String> state(String kinds) {
    return lines("state.txt").stream().filter(line -> line.matches("(" + kinds + ") .*")).toList();
  }

  private ReportedState reported(PeerNode node) {
    return new ReportedState(node, root.resolve(node.name()));
  }
}
