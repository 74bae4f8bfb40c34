package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.FoundAddress;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Routers that forward a port, forget it, or refuse it. */
@Tag("system")
final class PortMappingIT {

  private static final byte[] SECRET = "a node's own".getBytes(StandardCharsets.US_ASCII);

  private final BlockingQueue<AddressFindings> changes = new LinkedBlockingQueue<>();
  private final List<PortMapping> mappings = new ArrayList<>();

  @AfterEach
  void stops() throws InterruptedException {
    for (PortMapping mapping : mappings) {
      mapping.stop();
    }
  }

  private PortMapping node(UdpRouter router) {
    PortMapping made =
        new PortMapping(
            () -> Optional.of(UdpRouter.gateway()),
            gateway ->
                List.of(
                    new Pcp(gateway, router.port(), 5001, Pcp.nonce(SECRET)),
                    new NatPmp(gateway, router.port(), 5001)),
            changes::add);
    mappings.add(made);
    return made;
  }

  private static List<FoundAddress> port(int port, String by) {
    return List.of(new FoundAddress(AddressSource.MAPPING, UdpRouter.OUTSIDE, port, by));
  }

  @Test
  void pcpKeepsItsNonceAfterACrash() throws Exception {
    try (UdpRouter router = UdpRouter.pcp()) {
      PortMapping node = node(router);
      assertThat(node.ask().found()).isEqualTo(port(5001, "PCP"));
      assertThat(node.ask().found()).isEqualTo(port(5001, "PCP"));
      PortMapping afterTheCrash = node(router);
      assertThat(afterTheCrash.ask().found()).isEqualTo(port(5001, "PCP"));
      afterTheCrash.stop();
      assertThat(router.forwardedPorts()).isEmpty();
      assertThat(router.lifetimes()).containsExactly(3_600, 3_600, 3_600, 0);
      assertThat(router.lastSuggestion()).isEqualTo("0000" + "00000000000000000000ffff00000000");
    }
  }

  @Test
  void fallsBackToNatPmpAndReportsItsPort() throws Exception {
    try (UdpRouter router = UdpRouter.natPmp()) {
      router.occupy(5001);
      PortMapping node = node(router);
      assertThat(node.ask().found()).isEqualTo(port(6001, "NAT-PMP"));
      node.stop();
      assertThat(router.forwardedPorts()).isEmpty();
    }
  }

  @Test
  void renewsAfterHalfOfAShortLifetime() throws Exception {
    try (UdpRouter router = UdpRouter.pcp()) {
      router.setLifetime(12);
      node(router).ask();
      await().atMost(Duration.ofSeconds(20)).until(() -> router.lifetimes().size() >= 2);
      assertThat(changes).isEmpty();
    }
  }

  @Test
  void reportsAPortThatARenewalChanged() throws Exception {
    try (UdpRouter router = UdpRouter.pcp()) {
      router.setLifetime(10);
      node(router).ask();
      router.forgetPorts();
      router.occupy(5001);
      await().atMost(Duration.ofSeconds(20)).until(() -> !changes.isEmpty());
      assertThat(changes.remove().found()).isEqualTo(port(6001, "PCP"));
    }
  }

  @Test
  void renewsThePortWhenTheRouterAnnouncesARestart() throws Exception {
    try (UdpRouter router = UdpRouter.pcp();
        MulticastSocket announcing = new MulticastSocket()) {
      announcing.setNetworkInterface(
          NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress()));
      announcing.setTimeToLive(0);
      node(router).ask();
      router.forgetPorts();
      SocketAddress listening = new InetSocketAddress(InetAddress.ofLiteral("224.0.0.1"), 5350);
      await()
          .atMost(Duration.ofSeconds(20))
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> {
            announcing.send(new DatagramPacket(new byte[24], 24, listening));
            return !router.forwardedPorts().isEmpty();
          });
    }
  }

  /** The first router still answers, but forwards nothing for the new network. */
  @Test
  void searchesAnewAtAnotherRouter() throws Exception {
    try (UdpRouter first = UdpRouter.natPmp();
        UdpRouter second = UdpRouter.pcp()) {
      Gateway here = UdpRouter.gateway();
      Gateway there = new Gateway(InetAddress.ofLiteral("127.0.0.2"), here.local());
      AtomicReference<Gateway> route = new AtomicReference<>(here);
      PortMapping node =
          new PortMapping(
              () -> Optional.ofNullable(route.get()),
              gateway ->
                  gateway.equals(here)
                      ? List.of(new NatPmp(here, first.port(), 5001))
                      : List.of(new Pcp(here, second.port(), 5001, Pcp.nonce(SECRET))),
              changes::add);
      mappings.add(node);
      assertThat(node.ask().found()).isEqualTo(port(5001, "NAT-PMP"));

      route.set(there);

      assertThat(node.ask().found()).isEqualTo(port(5001, "PCP"));
    }
  }

  /** A restarting router is silent for a minute or two. */
  @Test
  @Tag("long")
  void findsALostRouterAgainWithoutALookUp() throws Exception {
    try (UdpRouter router = UdpRouter.pcp()) {
      router.setLifetime(10);
      node(router).ask();
      router.setSilent(true);
      await().atMost(Duration.ofSeconds(30)).until(() -> !changes.isEmpty());
      assertThat(changes.remove().found()).isEmpty();

      router.setSilent(false);

      await().atMost(Duration.ofSeconds(50)).until(() -> !changes.isEmpty());
      assertThat(changes.remove().found()).isEqualTo(port(5001, "PCP"));
    }
  }

  @Test
  void failureGivesTheReasonOfEachProtocol() throws Exception {
    try (UdpRouter router = UdpRouter.natPmp()) {
      router.setLifetime(0);
      assertThat(node(router).ask().failures())
          .containsExactly(
              "no router forwards a port (127.0.0.1: PCP: not supported; NAT-PMP: the router"
                  + " granted a lifetime of 0)");
      // The next look-up notices that the router has begun to grant ports.
      router.setLifetime(3_600);
      assertThat(node(router).ask().found()).isEqualTo(port(5001, "NAT-PMP"));
    }
  }

  @Test
  void stopsWithinTwoSecondsWhileTheRouterIsSilent() throws Exception {
    try (UdpRouter router = UdpRouter.pcp()) {
      PortMapping node = node(router);
      node.ask();
      router.setSilent(true);
      assertThat(stopping(node)).isLessThan(Duration.ofSeconds(2));
      // The same holds while a look-up waits.
      PortMapping asking = node(router);
      Thread question = Thread.ofVirtual().start(() -> asks(asking));
      await().until(() -> question.getState() == Thread.State.TIMED_WAITING);
      question.interrupt();
      assertThat(stopping(asking)).isLessThan(Duration.ofSeconds(2));
      question.join();
    }
  }

  private static void asks(PortMapping node) {
    try {
      node.ask();
    } catch (InterruptedException stopped) {
      return;
    }
  }

  private static Duration stopping(PortMapping node) throws InterruptedException {
    long began = System.nanoTime();
    node.stop();
    return Duration.ofNanos(System.nanoTime() - began);
  }
}
