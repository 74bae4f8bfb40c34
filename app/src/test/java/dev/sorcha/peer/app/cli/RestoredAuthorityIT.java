package dev.sorcha.peer.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.config.AddressSettings;
import dev.sorcha.peer.net.network.Invitation;
import dev.sorcha.peer.node.PeerNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands and the start of an authority whose folder was set back. */
@Timeout(180)
@Tag("system")
final class RestoredAuthorityIT {
  private static final String WARNING = "names given after the backup may be unknown";

  private final Path root;
  @AutoClose private final LocalNodes nodes;
  private PeerNode hub;

  RestoredAuthorityIT(@TempDir Path root) throws Exception {
    this.root = root;
    nodes = new LocalNodes(root);
    succeeds("hub", "network", "create", "acme");
    hub = start("hub");
  }

  @Test
  void restoreWithdrawsTheInvitationsAndGivesOutNoNameTwice() throws Exception {
    CommandRun shops = invite("hub", "shop", 200);
    CommandRun depot = invite("hub", "depot", 1);
    assertThat(shops.err()).doesNotContain(WARNING);
    succeeds("hub", "backup", file("first.tar"));
    assertThat(join("a", shops).out()).contains("'shop-1'");
    assertThat(join("b", depot).out()).contains("'depot'");
    hub.close();

    assertThat(succeeds("restored", "restore", file("first.tar")).err())
        .contains("for shop (200 uses left) is withdrawn", "for depot is withdrawn");
    byte[] untouched = Files.readAllBytes(root.resolve("restored/sequence.mark"));
    hub = start("restored");

    assertWithdrawn(join("c", shops));
    assertWithdrawn(join("d", depot));
    CommandRun renewed = invite("restored", "shop", 200);
    assertThat(renewed.err()).contains(WARNING);

    // A crash before the first transaction leaves the mark of the restore as it was.
    hub.close();
    Files.write(root.resolve("restored/sequence.mark"), untouched);
    hub = start("restored");
    succeeds("restored", "backup", file("second.tar"));
    assertThat(join("e", renewed).out()).contains("'shop-201'");
    hub.close();

    succeeds("again", "restore", file("second.tar"));
    hub = start("again");
    assertWithdrawn(join("f", renewed));
  }

  @Test
  void snapshotWithoutItsSequenceMarkCountsAsARestore() throws Exception {
    CommandRun shops = invite("hub", "shop", 2);
    hub.close();
    Files.delete(root.resolve("hub/sequence.mark"));

    hub = start("hub");

    assertWithdrawn(join("a", shops));
  }

  private PeerNode start(String name) throws Exception {
    return nodes.start(name, changes -> changes.address = AddressSettings.NOBODY);
  }

  private CommandRun invite(String at, String name, int uses) {
    return succeeds(
        at, "network", "invite", "--name", name, "--uses", "" + uses, "--address", address());
  }

  private String address() {
    return "127.0.0.1:" + hub.peerAddress().port();
  }

  /** Every start chooses another port, so the invitation gets the present one. */
  private CommandRun join(String guest, CommandRun invited) {
    Invitation made = Invitation.parse(invited.out().strip());
    Invitation moved =
        new Invitation(
            made.network(), made.issuer(), made.secret(), List.of(hub.peerAddress()), false);
    return nodes.run(guest, "network", "join", moved.text());
  }

  private static void assertWithdrawn(CommandRun joined) {
    assertThat(joined.exitCode()).as(joined.out()).isNotZero();
    assertThat(joined.err()).contains("withdrawn because the authority was restored");
  }

  private CommandRun succeeds(String node, String... command) {
    return nodes.run(node, command).succeeded();
  }

  private String file(String name) {
    return root.resolve(name).toString();
  }
}
