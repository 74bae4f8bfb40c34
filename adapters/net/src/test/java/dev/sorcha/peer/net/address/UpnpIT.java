package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routers that differ in their use of UPnP. */
@Tag("system")
final class UpnpIT {

  private static final InetAddress OUTSIDE = InetAddress.ofLiteral(UpnpRouter.OUTSIDE);
  private static final String HERE = "127.0.0.1";

  @AutoClose private UpnpRouter router;

  @BeforeEach
  void starts() throws Exception {
    router = new UpnpRouter();
  }

  private Upnp node() {
    return new Upnp(UdpRouter.gateway(), router.searchPort(), 5001);
  }

  @Test
  void forwardsThePortAndRemovesItAtTheEnd() throws Exception {
    Upnp node = node();
    assertThat(node.forward()).isEqualTo(new Forwarded(OUTSIDE, 5001, Duration.ofHours(1)));
    assertThat(router.table()).containsEntry(5001, new UpnpRouter.Entry(HERE, 5001, 3_600));
    // The node sends each request once.
    assertThat(router.calls()).filteredOn(it -> it.startsWith("Add")).hasSize(1);
    node.remove();
    assertThat(router.table()).isEmpty();
  }

  @Test
  void acceptsAPermanentLeaseIfTheRouterRequiresIt() throws Exception {
    for (int error : new int[] {725, 402}) {
      router.refuseLeases(error);
      Upnp node = node();
      assertThat(node.forward().isPermanent()).isTrue();
      assertThat(router.table()).containsEntry(5001, new UpnpRouter.Entry(HERE, 5001, 0));
      node.remove();
      assertThat(router.table()).isEmpty();
    }
  }

  /** The router refuses a taken port to every host, even to the node that has it. */
  @Test
  void reusesThePermanentPortAfterACrash() throws Exception {
    router.refuseLeases(725);
    router.forward(5001, "192.168.1.9", 5001);
    assertThat(node().forward().port()).isEqualTo(5002);
    Upnp afterTheCrash = node();
    assertThat(afterTheCrash.forward()).isEqualTo(new Forwarded(OUTSIDE, 5002, Duration.ZERO));
    assertThat(router.table()).containsOnlyKeys(5001, 5002);
    afterTheCrash.remove();
    assertThat(router.table()).containsOnlyKeys(5001);
  }

  @Test
  void reportsAShorterLeaseThanRequested() throws Exception {
    router.limitLeases(60);
    assertThat(node().forward().lifetime()).isEqualTo(Duration.ofSeconds(60));
  }

  @Test
  void leavesPortsOfOtherHostsAlone() throws Exception {
    for (int port = 5001; port < 5009; port++) {
      router.forward(port, "192.168.1.9", port);
    }
    Map<Integer, UpnpRouter.Entry> before = router.table();
    Upnp node = node();
    assertThatThrownBy(node::forward).hasMessage("other hosts use the 8 ports from 5001 on");
    node.remove();
    assertThat(router.table()).isEqualTo(before);
  }

  @Test
  void leavesAPortThatAnotherHostHasTakenOver() throws Exception {
    Upnp node = node();
    node.forward();
    router.forward(5001, "192.168.1.9", 5001);
    node.remove();
    assertThat(router.table()).containsKey(5001);
  }

  @Test
  void refusesADescriptionAtAnotherHost() {
    router.setLocation("http://127.0.0.2/root.xml");
    assertThatThrownBy(() -> node().forward()).hasMessage("the router's answer names another host");
    router.setLocation("file:///etc/passwd");
    assertThatThrownBy(() -> node().forward()).hasMessage("the router's answer names another host");
  }

  @Test
  void refusesADescriptionWithEntities() {
    router.setPreamble(
        "<?xml version=\"1.0\"?><!DOCTYPE r [<!ENTITY e SYSTEM \"file:///etc/hosts\">]>");
    assertThatThrownBy(() -> node().forward()).hasMessageContaining("DOCTYPE");
    assertThat(router.calls()).isEmpty();
  }
}
