package dev.sorcha.peer.node.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.BootstrapNode;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.net.peerport.Wire;
import dev.sorcha.peer.node.released.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Two launched hubs. Origins reach only the first one and readers only the second, so each message
 * crosses both. Their space is small enough for a test to end their retention.
 */
final class LaunchedHubs implements AutoCloseable {
  private static final int SPACE_MIB = 16;
  private static final String SETTINGS = "retention: {size: " + SPACE_MIB + "MiB}\n";

  /** The authority. */
  final Site ofOrigins;

  final Site ofReaders;
  private final Program program;
  private final byte[] filler = new byte[1_000_000];

  LaunchedHubs(Path folder) throws Exception {
    program = Program.cached(folder);
    ofOrigins = new Site(folder, "hub-1", Wire.PLAIN);
    ofReaders = new Site(folder, "hub-2", Wire.PLAIN);
    new Random(0).nextBytes(filler);
  }

  void start() throws Exception {
    program.output("network create " + Site.NETWORK + " --name hub-1 --data-dir hub-1");
    launch(ofOrigins, "");
    launch(ofReaders, "--join " + invite(ofReaders, ""));
    ofReaders.waitUntil("has a link", () -> ofReaders.status("peersReachable") == 1);
  }

  private void launch(Site hub, String options) throws Exception {
    program.startNodeWith(SETTINGS, hub.name, hub.address.port(), options).awaitReady(1);
  }

  /**
   * Makes a site a member that dials one hub.
   *
   * @param terms further members of the invitation, each after a comma
   */
  void admit(Site site, PeerAddress hub, String terms) throws Exception {
    site.redeem(invite(site, terms));
    site.configure(it -> {
      it.bootstrap = List.of(new BootstrapNode(hub, Optional.empty()));
      it.membership = it.membership.withMetered(true);
      it.outbox = it.outbox.withCustodyPeers(1);
    });
    String list = ofOrigins.get("/network/members").findValuesAsString("id").toString();
    ofReaders.waitUntil(
        "knows " + site.name,
        () -> ofReaders.get("/network/members").findValuesAsString("id").toString().equals(list));
  }

  private String invite(Site site, String terms) throws Exception {
    byte[] request = "{\"name\":\"%s\"%s}".formatted(site.name, terms).getBytes(UTF_8);
    return ofOrigins.post("/network/invitations", request).required("invitation").asString();
  }

  /** Replaces the topics that a leaf receives, and waits until its hub applies that. */
  void letReceive(Site leaf, String topic) throws Exception {
    byte[] rights = "{\"receive\":[\"%s\"]}".formatted(topic).getBytes(UTF_8);
    ofOrigins.post("/network/members/" + leaf.name + "/rights", rights);
    ofReaders.waitUntil(
        "knows the rights of " + leaf.name,
        () ->
            ofReaders
                .get("/network/members")
                .required("members")
                .valueStream()
                .filter(member -> member.required("name").asString().equals(leaf.name))
                .anyMatch(member -> member.findValues("receive").toString().contains(topic)));
  }

  void remove(Site site) throws Exception {
    ofOrigins.post("/network/members/" + site.name + "/remove", "{}".getBytes(UTF_8));
  }

  /** Fills both hubs with another topic until they have pruned all messages of this one. */
  void endRetentionOf(String topic) throws Exception {
    List<String> envelopes =
        ofOrigins.storedMessages(topic).stream()
            .map(it -> it.required("envelope").asString())
            .toList();
    assertThat(envelopes).as("the envelopes of " + topic).isNotEmpty();
    ofReaders.waitUntil("has the last one", () -> ofReaders.has(envelopes.getLast()));
    for (int sent = 0; hasAny(ofOrigins, envelopes) || hasAny(ofReaders, envelopes); sent++) {
      assertThat(sent).as("megabytes after which the hubs prune").isLessThan(10 * SPACE_MIB);
      String hash =
          ofOrigins.post("/topics/filler/messages", filler).required("envelope").asString();
      ofReaders.waitUntil("has the filler", () -> ofReaders.has(hash));
    }
  }

  private static boolean hasAny(Site hub, List<String> envelopes) throws Exception {
    for (String envelope : envelopes) {
      if (hub.has(envelope)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    program.close();
  }
}
