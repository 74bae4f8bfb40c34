package dev.sorcha.peer.net.network;

import static dev.sorcha.peer.net.network.VirtualNetwork.HOUR;
import static dev.sorcha.peer.net.network.VirtualNetwork.NO_PASSPHRASE;
import static dev.sorcha.peer.net.network.VirtualNetwork.exchange;
import static dev.sorcha.peer.net.network.authority.MembershipStatements.duplicateNames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.net.network.VirtualNetwork.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose configuration gives them the network's key, as in a cluster. */
final class SelfAdmissionTest {

  @TempDir Path folder;
  private VirtualNetwork network;
  private Node first;

  @BeforeEach
  void createNetwork() throws Exception {
    network = new VirtualNetwork(folder);
    first = network.founder("");
  }

  private Node pod(String name) throws IOException {
    network.pass(Duration.ofSeconds(1));
    Node pod = network.node();
    admit(pod, name, first, first);
    pod.configuredKey = Optional.of(first.file("ca.key"));
    return pod.start();
  }

  private void admit(Node node, String name, Node key, Node root) throws IOException {
    Founding.admitSelf(
        node.dataDir,
        node.key(),
        name,
        key.file("ca.key"),
        root.file("ca.crt"),
        NO_PASSPHRASE,
        network.clock);
  }

  @Test
  void podsThatStartAtOnceAgreeOnOneAuthorityAndAllIssue() throws Exception {
    List<Node> pods = List.of(pod("pod-0"), pod("pod-1"), pod("pod-2"));

    exchange(pods.toArray(Node[]::new));

    assertThat(pods.stream().map(one -> one.member.status().authority()).distinct()).hasSize(1);
    for (Node pod : pods) {
      assertThat(pod.presentNames()).containsExactly("pod-0", "pod-1", "pod-2");
      assertThat(pod.accepts(pod.admit("guest").certificate())).isTrue();
      assertThat(pod.file("ca.key")).doesNotExist();
    }
  }

  @Test
  void podDoesNotDisplaceAFounder() throws Exception {
    Node pod = pod("pod-0");

    exchange(first, pod);

    assertThat(pod.member.status().authority()).isEqualTo(first.id());
  }

  @Test
  void podThatLostItsVolumeContinuesTheMemberAndTheAuthority() throws Exception {
    Node old = pod("pod-0");
    Node other = pod("pod-1");
    old.takeOver(new byte[0]);
    exchange(old, other);

    for (int loss = 0; loss < 2; loss++) {
      Node next = pod("pod-0");
      exchange(next, other);

      assertThat(other.presentNames()).containsExactly("pod-0", "pod-1");
      assertThat(other.member.status().authority()).isEqualTo(next.id());
      assertThat(other.accepts(next.certificate())).isTrue();
      assertThat(other.accepts(old.certificate())).isFalse();
      old = next;
    }
  }

  @Test
  void podNeverReplacesAnInvitedMemberOfItsName() throws Exception {
    first.admit("pod-0");
    Node pod = pod("pod-0");

    exchange(first, pod);

    assertThat(duplicateNames(pod.roster())).containsExactly("pod-0");
  }

  @Test
  void podTakesOverFromARemovedAuthority() throws Exception {
    Node pod = pod("pod-0");
    exchange(first, pod);

    pod.issuer().remove("first", "retired");

    assertThat(pod.member.status().authority()).isEqualTo(pod.id());
  }

  @Test
  void outsideMemberRenewsAtThePodThatInvitedIt() throws Exception {
    Node exposed = pod("pod-0");
    exchange(first, exposed);
    first.up = false;
    Node outside = exposed.admit("outside");
    network.pass(Duration.ofDays(100));

    exposed.tick();
    outside.tick();
    network.pass(HOUR);
    outside.tick();

    assertThat(exposed.accepts(outside.certificate())).isTrue();
    assertThat(outside.member.status().authorityUnreachableSince()).isEmpty();
  }

  @Test
  void keyMustFitTheCertificateAndTheDataFolder() throws Exception {
    Node other = network.founder("");
    Node pod = pod("pod-0");
    X509Certificate before = pod.certificate();

    assertThatThrownBy(() -> admit(network.node(), "pod-1", other, first))
        .hasMessageContaining("not the key of network 'acme'");
    assertThatThrownBy(() -> admit(pod, "pod-0", other, other))
        .hasMessageContaining("with another authority");
    admit(pod, "pod-0", first, first);
    assertThat(pod.certificate()).isEqualTo(before);
  }
}
