package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.base.config.JoinSettings;
import dev.sorcha.peer.base.config.NodeSettings;
import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.base.lifecycle.StageException;
import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.StartException;
import dev.sorcha.peer.node.enrollment.JoinAtStart;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The node "lab" joins the private network of the node "first", and joins it again. */
@Tag("system")
final class JoinIT {

  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path root;
  private LocalNodes nodes;
  private PeerNode first;
  private final List<PeerNode> started = new ArrayList<>();

  /** The verdict and detail of the stage "join" at the last start of "lab". */
  private String joinLine = "";

  private String bootstrapLine = "";

  @BeforeEach
  void createNetwork() throws Exception {
    nodes = new LocalNodes(root);
    done("first", "network", "create", "acme");
    first = nodes.start("first", _ -> {});
  }

  @AfterEach
  void stop() {
    started.forEach(PeerNode::close);
    nodes.close();
  }

  @Test
  void commandTakesTheInvitationFromAnArgumentAFileOrStandardInput() throws Exception {
    assertThat(done("lab", "network", "join", invite("lab"))).contains("joined as 'lab'");
    Path file = Files.writeString(root.resolve("invitation"), invite("filed") + "\r\n");
    assertThat(done("filed", "network", "join", "--file", file.toString()))
        .contains("joined as 'filed'");
    CommandRun piped =
        CommandRun.withInput(
            invite("piped"), "network", "--data-dir", root.resolve("piped").toString(), "join");
    assertThat(piped.out()).as(piped.err()).contains("joined as 'piped'");

    awaitLink(start(JoinSettings.NONE));
    assertThat(bootstrapLine).startsWith("ok the network's authority");
  }

  @Test
  void membersOffersEveryFormOfTheCertificateList() {
    done("lab", "network", "join", invite("lab"));
    done("first", "network", "remove", "lab", "--reason", "stolen");

    assertThat(done("first", "members", "--certificates"))
        .containsPattern("lab .* removed: stolen");
    assertThat(done("first", "members", "--certificates", "--wide"))
        .contains("INVITED BY", first.id().hex());
    assertThat(done("first", "members", "--certificates", "-o", "json")).contains("\"members/v1\"");
    assertThat(done("first", "members", "--certificates", "-o", "csv"))
        .startsWith("name,role,id,")
        .contains("stolen");
  }

  @Test
  void createAndJoinNameTheNextStepsOnlyOnATerminal() {
    String hub = root.resolve("hub").toString();
    String lab = root.resolve("lab").toString();

    assertThat(CommandRun.onTerminal("network", "create", "other", "--data-dir", hub).err())
        .contains("'sorcha-peer network invite --name NAME --data-dir " + hub + "'");
    assertThat(CommandRun.onTerminal("network", "join", invite("lab"), "--data-dir", lab).err())
        .contains("'sorcha-peer publish greetings hello --data-dir " + lab + "'");
    assertThat(nodes.run("scripted", "network", "join", invite("scripted")).err()).isEmpty();
  }

  @Test
  void commandUsesTheDataFolderOfTheConfigurationFile() throws Exception {
    Path config = Files.writeString(root.resolve("peer.yaml"), "data-dir: " + root.resolve("lab"));

    CommandRun run = CommandRun.of("network", "join", invite("lab"), "--config", config.toString());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(PrivateNetwork.of(root.resolve("lab"))).isPresent();
  }

  @Test
  void commandHasAnExitCodeForEachFailure() throws Exception {
    String used = invite("other");
    done("other", "network", "join", used);
    String open = invite("lab");

    assertThat(nodes.run("lab", "network", "join", "acme:cut-off").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(nodes.run("lab", "network", "join", used).exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(nodes.run("first", "network", "join", open).exitCode())
        .isEqualTo(ExitCode.TRY_LATER);
    first.close();
    CommandRun alone = nodes.run("lab", "network", "join", open, "--wait", "1s");

    assertThat(alone.exitCode()).isEqualTo(ExitCode.TRY_LATER);
    assertThat(alone.err()).contains("is not available", "a new invitation").doesNotContain(open);
    assertThat(root.resolve("lab")).isDirectoryNotContaining("glob:**/network*");
  }

  @Test
  void nodeThatCannotJoinDoesNotStartAsAnOpenNode() throws Exception {
    String invitation = invite("lab");
    first.close();

    assertThatThrownBy(() -> start(invitation))
        .isInstanceOfSatisfying(
            StartException.class, failed -> assertThat(failed.exitCode()).isEqualTo(75));
    assertThatThrownBy(() -> start(fromFile(root.resolve("missing"))))
        .isInstanceOfSatisfying(
            StartException.class, failed -> assertThat(failed.exitCode()).isEqualTo(78))
        .hasMessageContaining("Security.InvitationFile");
    assertThatThrownBy(() -> start(fromFile(Path.of(invitation))))
        .hasMessageNotContaining(invitation);
  }

  @Test
  void memberStartsWithItsOldInvitationWhileTheAuthorityIsDown() throws Exception {
    String invitation = invite("lab");
    Path file = Files.writeString(root.resolve("invitation"), invitation);
    start(fromFile(file)).close();
    first.close();

    start(invitation).close();
    assertThat(joinLine).isEqualTo("ok member of network acme");

    Files.delete(file);
    start(fromFile(file)).close();

    // A member may have no record of its invitation.
    Files.delete(root.resolve("lab/network/seen-invitations"));
    start(invitation);
    assertThat(joinLine).startsWith("none the node keeps its membership");
  }

  @Test
  void expiredMemberWithoutARecordOfItsInvitationStartsWhileTheAuthorityIsDown() throws Exception {
    String old = invite("lab");
    String unused = invite("spare");
    done("lab", "network", "join", old);
    first.close();
    assertThatThrownBy(() -> joinAfterExpiry(unused))
        .as("a member that knows the invitation to be new waits for the authority")
        .hasMessageContaining("is not available");

    Files.delete(root.resolve("lab/network/seen-invitations"));
    joinAfterExpiry(old);

    assertThat(joinLine).startsWith("none the node's certificate has expired");
  }

  private void joinAfterExpiry(String invitation) throws StageException {
    SecuritySettings security =
        SecuritySettings.DEFAULT.withJoin(JoinSettings.NONE.withInvitation(invitation));
    JoinAtStart.run(
        root.resolve("lab"),
        NodeSettings.defaults("lab", root.resolve("lab"))
            .with(changes -> changes.security = security),
        InstantSource.offset(InstantSource.system(), Duration.ofDays(91)),
        (_, verdict, detail) -> joinLine = verdict + " " + detail);
  }

  @Test
  void validMemberLeavesANewInvitationToOthers() throws Exception {
    done("lab", "network", "join", invite("lab"));
    String spare = invite("spare");

    assertThat(done("lab", "network", "join", spare)).contains("already a member");

    assertThat(done("spare", "network", "join", spare)).contains("joined as 'spare'");
  }

  @Test
  void removedMemberComesBackOnlyWithANewInvitation() throws Exception {
    String old = invite("lab");
    PeerNode removed = start(old);
    awaitLink(removed);
    done("first", "network", "remove", "lab");
    await()
        .atMost(SOON)
        .until(() -> PrivateNetwork.of(root.resolve("lab")).orElseThrow().refuses(removed.id()));
    removed.close();

    start(old).close();
    assertThat(joinLine).startsWith("none this node was removed").contains("new one");

    // A member may have no record of its invitation.
    Files.delete(root.resolve("lab/network/seen-invitations"));
    start(old).close();
    assertThat(joinLine).startsWith("none this node was removed");

    PeerNode back = start(invite("lab"));
    assertThat(back.id()).isNotEqualTo(removed.id());
    assertThat(joinLine).startsWith("ok").contains("new key " + back.id(), "network.old-1");
    assertThat(root.resolve("lab/network.old-1/node.key")).exists();
    awaitLink(back);
  }

  @Test
  void memberThatWasRemovedWhileItWasOffUsesANewInvitation() throws Exception {
    done("lab", "network", "join", invite("lab"));
    done("first", "network", "remove", "lab");

    awaitLink(start(invite("lab")));

    assertThat(joinLine).contains("joined as 'lab' with the new key");
  }

  @ParameterizedTest
  @EnumSource
  void memberThatWasRemovedWhileItWasOffRefusesSubmissionsAndIsNotReady(Transport transport)
      throws Exception {
    done("lab", "network", "join", invite("lab"));
    done("first", "network", "remove", "lab");

    PeerNode lab =
        nodes.start(
            "lab",
            changes ->
                changes.link =
                    changes.link.withLadder(changes.link.ladder().withPreferred(transport)));

    URI ready = lab.telemetry().orElseThrow().resolve("/readyz");
    await()
        .atMost(SOON)
        .until(() -> LocalNodes.get(ready).contains("\"code\":\"network.removed\""));
    assertThat(LocalNodes.get(ready)).doesNotContain("\"status\":\"ready\"");
    CommandRun refused =
        nodes.run("lab", "submit", Files.writeString(root.resolve("order"), "order").toString());
    assertThat(refused.exitCode()).isEqualTo(ExitCode.REFUSED);
    assertThat(refused.err()).contains("removed from its network");
    assertThat(nodes.run("lab", "members").out())
        .contains("This node was removed from the network")
        .doesNotContain("first");
  }

  @Test
  void memberFollowsANetworkThatWasCreatedAnewUnderItsName() throws Exception {
    PeerNode before = start(invite("lab"));
    awaitLink(before);
    before.close();
    int port = first.peerAddress().port();
    first.close();
    Files.move(root.resolve("first"), root.resolve("lost"));
    done("first", "network", "create", "acme");
    first = nodes.start("first", changes -> changes.port = port);

    PeerNode after = start(invite("lab"));

    assertThat(after.id()).isEqualTo(before.id());
    awaitLink(after);
  }

  @Test
  void memberWhoseKeyWasDeletedIsToldWhatToDoAndCanJoinAgain() throws Exception {
    done("lab", "network", "join", invite("lab"));
    Files.delete(root.resolve("lab/node.key"));
    Files.delete(root.resolve("lab/node.crt"));

    assertThatThrownBy(() -> start(JoinSettings.NONE))
        .hasMessageContainingAll("network change-key", "new invitation");

    awaitLink(start(invite("lab-new")));
  }

  @Test
  void anyMemberMayAnswerAtABootstrapAddressUnlessItNamesAnId() throws Exception {
    for (String name : List.of("old", "replacement", "lab", "strict")) {
      done(name, "network", "join", invite(name));
    }
    first.close();
    PeerNode old = nodes.start("old", _ -> {});
    int port = old.peerAddress().port();
    PeerNode lab = nodes.start("lab", changes -> changes.bootstrap = LocalNodes.at(port));
    awaitLink(lab);
    old.close();

    PeerNode replacement = nodes.start("replacement", changes -> changes.port = port);
    PeerNode strict =
        nodes.start(
            "strict",
            changes ->
                changes.bootstrap =
                    List.of(new BootstrapNode(old.peerAddress(), Optional.of(old.id()))));

    await()
        .atMost(SOON)
        .until(
            () -> replacement.status().get().reachable() > 0 && lab.status().get().reachable() > 0);
    assertThat(nodes.run("lab", "health", "--output", "json").out())
        .contains("findings")
        .doesNotContain("bootstrap.other-key", "cert.untrusted");
    await()
        .atMost(SOON)
        .until(() ->
            nodes
                .run("strict", "health", "--output", "json")
                .out()
                .contains("bootstrap.other-key"));
    assertThat(strict.status().get().reachable()).isZero();
  }

  @Test
  void nodeAdmitsItselfOnlyWithTheKeyOfItsNetwork() throws Exception {
    done("other", "network", "create", "acme");
    assertThatThrownBy(() -> start(withKey("other", "first"))).hasMessageContaining("ca.key");
    assertThat(PrivateNetwork.of(root.resolve("lab"))).isEmpty();

    PeerNode lab = start(withKey("first", "first"));
    assertThat(joinLine).contains("joined as 'lab' with the authority's key");
    assertThat(root.resolve("lab/network/ca.key")).doesNotExist();
    first.close();
    first =
        nodes.start(
            "first", changes -> changes.bootstrap = LocalNodes.at(lab.peerAddress().port()));
    awaitLink(lab);
    lab.close();

    assertThatThrownBy(() -> start(withKey("other", "other")))
        .hasMessageContaining("another authority");
    assertThat(start(withKey("first", "first")).id()).isEqualTo(lab.id());
  }

  @Test
  void memberLearnsTheAuthoritysNewAddressFromAnInvitation() throws Exception {
    done("lab", "network", "join", invite("lab"));
    first.close();
    first = nodes.start("first", _ -> {});

    awaitLink(start(invite("spare")));

    assertThat(joinLine).contains("already a member");
  }

  /** Settings with the authority's key from one data folder and its certificate from another. */
  private JoinSettings withKey(String key, String certificate) {
    return new JoinSettings(
        Optional.empty(),
        Optional.empty(),
        Optional.of(root.resolve(key + "/network/ca.key")),
        Optional.of(root.resolve(certificate + "/network/ca.crt")));
  }

  private static JoinSettings fromFile(Path file) {
    return new JoinSettings(
        Optional.empty(), Optional.of(file), Optional.empty(), Optional.empty());
  }

  private PeerNode start(String invitation) throws StartException {
    return start(JoinSettings.NONE.withInvitation(invitation));
  }

  private PeerNode start(JoinSettings join) throws StartException {
    PeerNode node =
        PeerNode.start(
            NodeSettings.defaults("lab", root.resolve("lab"))
                .with(changes -> {
                  changes.listenHost = "127.0.0.1";
                  changes.anyPorts();
                  changes.localListeners = false;
                  changes.security = SecuritySettings.DEFAULT.withJoin(join);
                }),
            (stage, verdict, detail) -> {
              if (stage.equals("join")) {
                joinLine = verdict + " " + detail;
              } else if (stage.equals("bootstrap")) {
                bootstrapLine = verdict + " " + detail;
              }
            });
    started.add(node);
    return node;
  }

  private static void awaitLink(PeerNode node) {
    await().atMost(SOON).until(() -> node.status().get().reachable() > 0);
  }

  private String invite(String name) {
    return done("first", "network", "invite", "--name", name).strip();
  }

  private String done(String node, String... arguments) {
    return nodes.run(node, arguments).succeeded().out();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void machinesFromOneImageBecomeTwoMembers(boolean sharedInvitation) throws Exception {
    PeerNode image = nodes.start("image", _ -> {});
    image.close();
    String shared = done("first", "network", "invite", "--name", "site", "--uses", "5").strip();
    List<String> names = sharedInvitation ? List.of("site-1", "site-2") : List.of("north", "south");
    List<String> printed = new ArrayList<>();

    for (String name : names) {
      copyKey("image", name);
      printed.add(done(name, "network", "join", sharedInvitation ? shared : invite(name)));
    }

    assertThat(printed.getFirst()).contains(names.getFirst()).doesNotContain("new key");
    assertThat(printed.getLast()).contains("joined as '" + names.getLast() + "' with the new key");
    assertThat(done("first", "members", "--certificates")).contains(names);
    assertThat(nodes.start(names.getFirst(), _ -> {}).id()).isEqualTo(image.id());
    PeerNode second = nodes.start(names.getLast(), _ -> {});
    assertThat(second.id()).isNotEqualTo(image.id());
    awaitLink(second);
  }

  @Test
  void machineFromTheFoundersImageGetsItsOwnKey() throws Exception {
    copyKey("first", "lab");

    PeerNode lab = start(invite("lab"));

    assertThat(lab.id()).isNotEqualTo(first.id());
    awaitLink(lab);
  }

  @Test
  void copyOfAMemberThatAdmitsItselfNeedsOnlyANewKey() throws Exception {
    PeerNode before = start(withKey("first", "first"));
    before.close();
    Files.delete(root.resolve("lab/node.key"));
    Files.delete(root.resolve("lab/node.crt"));

    assertThat(start(withKey("first", "first")).id()).isNotEqualTo(before.id());
    assertThat(joinLine).contains("joined as 'lab' with the authority's key");
  }

  private void copyKey(String from, String to) throws IOException {
    Files.createDirectories(root.resolve(to));
    for (String file : List.of("/node.key", "/node.crt")) {
      Files.copy(
          root.resolve(from + file), root.resolve(to + file), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }
}
