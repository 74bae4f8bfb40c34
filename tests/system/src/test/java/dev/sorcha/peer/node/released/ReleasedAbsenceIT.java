package dev.sorcha.peer.node.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.embed.EmbeddedNode;
import dev.sorcha.peer.node.keys.NodeIdentity;
import dev.sorcha.peer.node.network.Founding;
import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * A branch returns to a hub of another version and gets all that it missed. Both have pruned
 * before. The origin of the transactions has stopped by then, so no outbox can bring them.
 */
@Timeout(600)
final class ReleasedAbsenceIT {

  /** More than a round decodes, in case the versions disagree on whether pruned IDs count. */
  private static final int PRUNED = 2_000;

  private static final int BATCH = 1_000;

  /** The first release never prunes what expires within 2 s, before it reaches the database. */
  private static final String SHORT_RETENTION =
      "transaction-distribution: {transaction-cache-ttl: 5s}\n";

  /**
   * The hub cannot decode its round, and the branch finds the difference too small to refuse it.
   */
  private static final Absence UNDECODED = new Absence("1f40920", Role.BRANCH, Role.HUB, 5_000);

  private static final Absence NEWEST = new Absence("c589218", Role.HUB, Role.BRANCH, 5_000);

  enum Role {
    HUB,
    BRANCH
  }

  /**
   * One case.
   *
   * @param released the node that runs the released commit
   * @param lowerId the node with the lower ID, which opens the first round
   */
  record Absence(String commit, Role released, Role lowerId, int missed) {

    /** The first release has only open networks. */
    boolean isPrivate() {
      return !commit.equals("0fdb649");
    }
  }

  /** Nodes of this version run in the test's process, which saves most of the time. */
  private record CurrentNode(EmbeddedNode node, Path dataDir) implements RunningNode {
    @Override
    public void stop() {
      node.close();
    }
  }

  /** Starts a node of one version with further sections in its configuration file. */
  private interface Starter {
    RunningNode start(String settings, String name, int port, Optional<String> invitation)
        throws Exception;
  }

  private final NodeApi api = new NodeApi();
  private final List<EmbeddedNode> embedded = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void stopNodes() {
    embedded.forEach(EmbeddedNode::close);
  }

  @Test
  @Tag("system")
  void releasedBranchCatchesUpAfterARoundThatTheHubCannotDecode() throws Exception {
    assertCatchesUp(UNDECODED);
  }

  @Test
  @Tag("system")
  void branchCatchesUpAtAHubOfTheNewestRelease() throws Exception {
    assertCatchesUp(NEWEST);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("otherAbsences")
  @Tag("long")
  void branchCatchesUp(Absence absence) throws Exception {
    assertCatchesUp(absence);
  }

  static List<Absence> otherAbsences() {
    List<Absence> absences = new ArrayList<>();
    for (String commit :
        List.of("0fdb649", "38fcef5", "1f40920", "6948564", "c70fece", "c589218")) {
      for (Role released : Role.values()) {
        for (Role lowerId : Role.values()) {
          absences.add(new Absence(commit, released, lowerId, 5_000));
        }
      }
      absences.add(new Absence(commit, Role.BRANCH, Role.HUB, 100));
      absences.add(new Absence(commit, Role.BRANCH, Role.HUB, 50_000));
    }
    absences.removeAll(List.of(UNDECODED, NEWEST));
    return absences;
  }

  private void assertCatchesUp(Absence absence) throws Exception {
    try (Program program = Program.released(absence.commit(), folder)) {
      Starter released =
          (settings, name, port, invitation) ->
              program
                  .startNodeWith(settings, name, port, invitation.map("--join "::concat).orElse(""))
                  .awaitReady(1);
      Starter ofHub = absence.released() == Role.HUB ? released : this::startCurrent;
      Starter ofBranch = absence.released() == Role.BRANCH ? released : this::startCurrent;
      int hubPort = Ports.unused();
      int branchPort = Ports.unused();
      createKeys(absence.lowerId());
      RunningNode origin = startOrigin(absence);
      String pruning = SHORT_RETENTION + bootstrap(origin);
      RunningNode hub = ofHub.start(pruning, "hub", hubPort, invite(origin, "hub", absence));
      RunningNode branch =
          ofBranch.start(pruning, "branch", branchPort, invite(origin, "branch", absence));
      assertThat(id(hub).compareTo(id(branch)) < 0 ? Role.HUB : Role.BRANCH)
          .isEqualTo(absence.lowerId());
      fillAndPrune(origin, List.of(hub, branch));
      branch.stop();
      hub.stop();

      hub = ofHub.start(bootstrap(origin), "hub", hubPort, Optional.empty());
      Set<TxId> missed = submit(origin, "missed", absence.missed());
      api.awaitDeliveries(hub, PRUNED, missed);
      origin.stop();
      branch = ofBranch.start(bootstrap(hub), "branch", branchPort, Optional.empty());

      api.awaitDeliveries(branch, PRUNED, missed);
    }
  }

  private void createKeys(Role lowerId) throws IOException {
    Path one = Files.createTempDirectory(folder, "keys");
    Path other = Files.createTempDirectory(folder, "keys");
    boolean isLower =
        NodeIdentity.loadOrCreate(one).id().compareTo(NodeIdentity.loadOrCreate(other).id()) < 0;
    boolean isHub = isLower == (lowerId == Role.HUB);
    Files.move(isHub ? one : other, folder.resolve("hub"));
    Files.move(isHub ? other : one, folder.resolve("branch"));
  }

  private RunningNode startOrigin(Absence absence) throws Exception {
    if (absence.isPrivate()) {
      Path dataDir = Files.createDirectory(folder.resolve("origin"));
      var _ =
          Founding.create(
              dataDir,
              "acme",
              NodeIdentity.loadOrCreate(dataDir).certificate().getPublicKey(),
              "origin",
              List.of(),
              /* open= */ false,
              new char[0],
              Founding.LIFETIME,
              InstantSource.system());
    }
    return startCurrent("offline-mode: {max-queue-size: 100000}\n", "origin", 0, Optional.empty());
  }

  private RunningNode startCurrent(
      String settings, String name, int port, Optional<String> invitation) throws Exception {
    String config =
        Program.CONFIG + settings + "api-port: 0\napi-grpc-port: 0\ntelemetry-port: 0\n";
    EmbeddedNode.Builder builder =
        EmbeddedNode.builder(folder.resolve(name))
            .configuration(Files.writeString(folder.resolve(name + ".yaml"), config))
            .listen("127.0.0.1", port)
            .localApi();
    invitation.ifPresent(text -> builder.set("Security.Invitation", text));
    embedded.add(builder.start());
    return new CurrentNode(embedded.getLast(), folder.resolve(name));
  }

  private Optional<String> invite(RunningNode origin, String name, Absence absence)
      throws Exception {
    if (!absence.isPrivate()) {
      return Optional.empty();
    }
    JsonNode response = api.post(origin, "/network/invitations", "{\"name\":\"" + name + "\"}");
    return Optional.of(response.required("invitation").asString());
  }

  private static String bootstrap(RunningNode node) {
    return "peer-discovery: {bootstrap-nodes: ['" + node.fact("peer") + "']}\n";
  }

  private static PeerId id(RunningNode node) {
    return new PeerId(node.fact("id"));
  }

  private void fillAndPrune(RunningNode origin, List<RunningNode> nodes) throws Exception {
    api.awaitMesh(nodes);
    submit(origin, "pruned", PRUNED);
    for (RunningNode node : nodes) {
      await().atMost(Program.TIMEOUT).until(() -> api.lastSequence(node) == PRUNED);
      await("pruning on " + node.dataDir().getFileName())
          .atMost(Program.TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> api.status(node, "/transactions/stream?after=" + (PRUNED - 2)) == 410);
    }
  }

  private Set<TxId> submit(RunningNode origin, String prefix, int count) throws Exception {
    Set<TxId> ids = new HashSet<>();
    for (int from = 0; from < count; from += BATCH) {
      IntStream numbers = IntStream.range(from, Math.min(count, from + BATCH));
      ids.addAll(api.submit(origin, numbers.mapToObj(i -> (prefix + i).getBytes(UTF_8)).toList()));
    }
    return ids;
  }
}
