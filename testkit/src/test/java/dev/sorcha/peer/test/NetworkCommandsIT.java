package dev.sorcha.peer.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.base.config.SecuritySettings;
import dev.sorcha.peer.node.enrollment.Networks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that administer a private network, with its founder and one member. */
@Tag("system")
final class NetworkCommandsIT {

  private static final int USAGE = 2;
  private static final int REFUSED = 6;

  private final Members members = new Members(Duration.ofDays(1));

  @RegisterExtension final TestNetwork network = members.network;

  @TempDir Path folder;

  @BeforeEach
  void addAMember() throws Exception {
    network.join();
    network.awaitLinked();
  }

  private CommandRun run(int node, String arguments) {
    return CommandRun.of(network.node(node), ("network " + arguments).strip().split(" "));
  }

  private String output(int node, String arguments) {
    CommandRun run = run(node, arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private void assertFails(int node, String arguments, int exitCode, String message) {
    CommandRun run = run(node, arguments);
    assertThat(run.err()).contains(message);
    assertThat(run.exitCode()).isEqualTo(exitCode);
  }

  @Test
  void invitationIsListedOnEveryMemberUntilItIsWithdrawn() throws Exception {
    assertFails(0, "invite --name site --uses 0", REFUSED, "uses: 0 (expected: 1..");
    String line = output(0, "invite --name site --uses 3").strip();
    Networks.tryToJoin(folder.resolve("early"), SecuritySettings.DEFAULT, line);
    network.await(() -> output(1, "invitations").contains("1 of 3"));
    assertFails(1, "withdraw site", REFUSED, "take-over");

    assertThat(output(0, "withdraw site")).startsWith("withdrawn  site");

    assertThatThrownBy(
            () -> Networks.tryToJoin(folder.resolve("late"), SecuritySettings.DEFAULT, line))
        .hasMessageContaining("withdrawn");
    network.await(() -> output(1, "invitations").isEmpty());
    assertThat(output(1, "invitations --all")).containsPattern("site .* withdrawn");
    assertThat(CommandRun.of(network.node(1), "members", "--certificates").out())
        .contains("site-1");
  }

  @Test
  void takeOverNeedsTheKeyOfThisNetwork() throws Exception {
    Networks.create(folder, "acme", "first", List.of(), false, "", Duration.ofDays(1));
    Path keys = network.node(0).dataFolder().resolve("network");

    assertFails(1, "take-over --key " + folder.resolve("missing"), USAGE, "no such file");
    assertFails(1, "take-over --key " + keys.resolve("ca.crt"), USAGE, "not a private key");
    assertFails(1, "take-over --key " + folder.resolve("network/ca.key"), REFUSED, "key");
    Path copy = network.node(1).dataFolder().resolve("network/ca.key");
    assertThat(copy).doesNotExist();

    assertThat(output(1, "take-over --key " + keys.resolve("ca.key")))
        .contains("member-1 is the authority");
    assertThat(copy).hasContent(Files.readString(keys.resolve("ca.key")));
    network.await(() -> output(0, "").matches("(?s).*authority +member-1 .*"));
    assertFails(0, "invite --name lab", REFUSED, "member-1");
    assertThat(CommandRun.of(network.node(1), "events").out()).doesNotContain("PRIVATE KEY");
  }

  @Test
  void renewedRootReachesTheMembers() throws Exception {
    Path root = network.node(1).dataFolder().resolve("network/ca.crt");
    String before = Files.readString(root);
    assertFails(1, "renew-root", REFUSED, "take-over");
    // Certificates count in seconds, so a renewal in the second of the creation extends nothing.
    long second = Instant.now().getEpochSecond();
    await().until(() -> Instant.now().getEpochSecond() > second);

    assertThat(output(0, "renew-root")).startsWith("renewed");

    await().atMost(Duration.ofMinutes(1)).until(() -> !Files.readString(root).equals(before));
    assertThat(root)
        .hasSameTextualContentAs(network.node(0).dataFolder().resolve("network/ca.crt"));
  }

  @Test
  void memberCanBeRemovedByTheIdThatTheTableShows() {
    String shown = network.node(1).id().substring(0, 10);
    assertThat(CommandRun.of(network.node(0), "members", "--certificates").out())
        .contains(" " + shown + " ");

    assertThat(output(0, "remove " + shown)).startsWith("removed  member-1");
  }

  @Test
  void takeOverNamesTheInvitationsThatItWithdraws() {
    String takeOver = "take-over --key " + network.node(0).dataFolder().resolve("network/ca.key");
    output(0, "invite --name spare");
    network.await(() -> output(1, "invitations").contains("spare"));

    assertThat(run(1, takeOver).err())
        .contains("the invitation for spare is withdrawn", "network remove NAME --data-dir");

    output(1, "invite --name spare");
    assertThat(run(1, takeOver).err()).doesNotContain("withdrawn");
  }

  @Test
  void authorityWithoutItsKeyIsToldHowToInstallACopy() throws Exception {
    Path copy =
        Files.move(network.node(0).dataFolder().resolve("network/ca.key"), folder.resolve("copy"));
    assertFails(0, "invite --name lab", REFUSED, "network take-over --key FILE");

    output(0, "take-over --key " + copy);

    assertThat(output(0, "invite --name lab")).startsWith("acme:");
  }
}
