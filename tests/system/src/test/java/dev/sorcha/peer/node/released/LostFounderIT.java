package dev.sorcha.peer.node.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.node.released.Program.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A private network of real processes outlives its founder, with only the copy of its key. */
@Tag("system")
final class LostFounderIT {

  private final NodeApi api = new NodeApi();

  @TempDir Path folder;

  @Test
  void memberTakesOverAndInvitesRenewsAndRemovesWithoutALinkDropping() throws Exception {
    try (Program program = Program.cached(folder)) {
      // Renewal is due after 40 s. So the members are cut off unless it works within a minute.
      program.output("network create acme --lifetime 60s --data-dir founder");
      Files.copy(folder.resolve("founder/network/ca.key"), folder.resolve("offline.key"));
      Node founder = program.startNode("founder", "").awaitReady(1);
      String sites = program.output("network invite --name site --uses 5 --data-dir founder");
      Node heir = join(program, "heir", sites);
      Node other = join(program, "other", sites);
      List<Node> survivors = List.of(heir.awaitReady(1), other.awaitReady(1));
      api.awaitMesh(List.of(founder, heir, other));
      api.awaitMembers(List.of(founder, heir, other), "first", "site-1", "site-2");
      assertThat(program.output("network invitations --data-dir other")).contains("2 of 5");
      List<Long> dropsBefore =
          List.of(drops(heir, other.fact("id")), drops(other, heir.fact("id")));
      String founderId = founder.fact("id");

      founder.destroy();
      program.output("network take-over --key offline.key --data-dir heir");

      List<Long> expiries = List.of(expiry(heir), expiry(other));
      Node late =
          join(program, "late", program.output("network invite --name late --data-dir heir"));
      api.awaitMesh(List.of(heir, other, late.awaitReady(1)));
      assertThat(api.get(heir, "/network/invitations").required("invitations"))
          .map(invitation -> invitation.required("state").asString())
          .containsExactly("withdrawn", "used");
      api.post(heir, "/network/members/first/remove", "");
      program.output("network remove late --data-dir heir");
      api.awaitRemoved(late);
      api.awaitMembers(survivors, "site-1", "site-2");
      await().atMost(NodeApi.TIMEOUT).until(() -> !api.linked(other).contains(late.fact("id")));
      await()
          .atMost(NodeApi.TIMEOUT)
          .until(() -> expiry(heir) > expiries.getFirst() && expiry(other) > expiries.getLast());

      assertThat(program.output("members --certificates --data-dir other"))
          .containsPattern("site-1 .* authority, online");
      assertThat(drops(other, founderId)).as("the lost link to the founder").isPositive();
      assertThat(List.of(drops(heir, other.fact("id")), drops(other, heir.fact("id"))))
          .isEqualTo(dropsBefore);
      for (Node node : survivors) {
        assertThat(api.get(node, "/health").required("findings"))
            .as("the findings of %s", node.dataDir().getFileName())
            .allMatch(finding -> finding.required("severity").asString().equals("info"));
      }
    }
  }

  @Test
  void expiredMemberThatKnowsOnlyTheLostFounderReturnsWithABootstrapAddress() throws Exception {
    try (Program program = Program.cached(folder)) {
      program.output("network create acme --lifetime 30s --data-dir founder");
      Files.copy(folder.resolve("founder/network/ca.key"), folder.resolve("offline.key"));
      Node founder = program.startNode("founder", "").awaitReady(1);
      String sites = program.output("network invite --name site --uses 2 --data-dir founder");
      program.output("network join %s --data-dir away".formatted(sites.strip()));
      Node heir = join(program, "heir", sites).awaitReady(1);
      api.awaitMembers(List.of(heir), "first", "site-1", "site-2");
      founder.destroy();
      program.output("network take-over --key offline.key --data-dir heir");
      Node stranded = program.startNode("away", "--bootstrap 127.0.0.1:1").awaitReady(1);
      await().atMost(NodeApi.TIMEOUT).until(() -> expiry(stranded) < System.currentTimeMillis());
      assertThat(api.linked(stranded)).isEmpty();
      await()
          .atMost(NodeApi.TIMEOUT)
          .untilAsserted(() ->
              assertThat(api.get(stranded, "/health").toString())
                  .contains("--bootstrap", "bootstrap node 127.0.0.1:1 cannot help"));
      stranded.run().process().destroyForcibly().onExit().join();

      Node back = program.startNode("away", "--bootstrap " + heir.fact("peer")).awaitReady(1);

      api.awaitMesh(List.of(heir, back));
    }
  }

  private static Node join(Program program, String dataDir, String invitation) throws Exception {
    program.output("network join %s --data-dir %s".formatted(invitation.strip(), dataDir));
    return program.startNode(dataDir, "");
  }

  private long expiry(Node node) throws Exception {
    return api.get(node, "/network").requiredAt("/self/until").asLong();
  }

  /** Counts how often the node has lost its link to a peer. */
  private long drops(Node node, String peer) throws Exception {
    JsonNode events = api.get(node, "/events?code=peer-down").required("events");
    return events.valueStream().filter(event -> event.toString().contains(peer)).count();
  }
}
