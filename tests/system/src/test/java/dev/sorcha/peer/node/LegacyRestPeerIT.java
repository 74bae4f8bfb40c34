package dev.sorcha.peer.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.Blamed;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer with only the five original REST routes sends and receives transactions of any size. */
@Tag("system")
final class LegacyRestPeerIT {

  private static final int MAX_TRANSACTION_BYTES = 10 << 20;

  @TempDir Path root;
  private Nodes nodes;
  private PeerNode node;
  private LegacyRestPeer peer;

  @BeforeEach
  void begin() throws Exception {
    nodes = new Nodes(root);
    node = nodes.start("alder");
    peer = new LegacyRestPeer(root.resolve("rest"), node.peerAddress());
    peer.register();
    await()
        .atMost(Nodes.SOON)
        .until(() -> Nodes.status(node).peers().stream().anyMatch(it -> it.path().equals("rest")));
  }

  @AfterEach
  void end() {
    peer.close();
    nodes.close();
  }

  private void peerSends(Transaction body, Function<TxId, String> form) throws Exception {
    peer.hold(form.apply(body.id()), body.bytes());
    peer.announce(body);
    Nodes.awaitHeld(body, node);
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 400, 204, 200})
  void fetchesByAnyFormOfTheHashAndRemembersIt(int notFoundStatus) throws Exception {
    peer.notFoundStatus = notFoundStatus;
    List<Function<TxId, String>> forms =
        List.of(
            TxId::base64,
            id -> Base64.getUrlEncoder().withoutPadding().encodeToString(id.toBytes()),
            id -> id.hex().toUpperCase(Locale.ROOT),
            TxId::hex);
    int seed = 0;
    for (Function<TxId, String> form : forms) {
      peerSends(Nodes.transaction(1_000, seed++), form);
      Transaction next = Nodes.transaction(1_000, seed++);
      peerSends(next, form);
      assertThat(forms)
          .filteredOn(it -> peer.asked.contains(it.apply(next.id())))
          .containsExactly(form);
    }
  }

  @Test
  void exchangesLargeTransactionsAlthoughThePeerIgnoresRange() throws Exception {
    peer.notFoundStatus = 200;
    peerSends(Nodes.transaction(5_000_000, 1), TxId::base64);
    Transaction largest = Nodes.transaction(MAX_TRANSACTION_BYTES, 2);
    peerSends(largest, TxId::base64);
    assertThat(peer.asked).containsOnlyOnce(largest.id().base64());

    Transaction own = Nodes.transaction(5_000_000, 3);
    Nodes.submit(node, own);
    await().atMost(Nodes.SOON).until(() -> peer.notified.contains(own.id().base64()));
    assertThat(Arrays.equals(peer.fetch(own.id().base64()), own.bytes())).isTrue();
    await().atMost(Nodes.SOON).until(() -> Nodes.status(node).outbox() == 0);
  }

  @Test
  void largeBodyWithWrongBytesIsRefused() throws Exception {
    Transaction announced = Nodes.transaction(2_000_000, 1);
    peer.hold(announced.id().hex(), Nodes.transaction(2_000_000, 2).bytes());
    peer.announce(announced);

    var id = Nodes.status(node).peers().getFirst().info().id();
    await().atMost(Nodes.SOON).until(() -> Blamed.contains(id));
    assertThat(Nodes.find(node, announced.id())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"transactionData\":\"", "{\"other\":\""})
  void endlessResponseIsCutOff(String beginning) throws Exception {
    Transaction announced = Nodes.transaction(2_000_000, 1);
    AtomicLong longest = new AtomicLong();
    AtomicInteger cutOff = new AtomicInteger();
    peer.bodies.put(
        announced.id().hex(),
        call -> {
          byte[] filler = "A".repeat(64 << 10).getBytes(UTF_8);
          call.sendResponseHeaders(200, 0);
          try (OutputStream out = call.getResponseBody()) {
            out.write(beginning.getBytes(UTF_8));
            for (long sent = 0; ; sent += filler.length) {
              out.write(filler);
              longest.accumulateAndGet(sent, Math::max);
            }
          } catch (IOException closed) {
            cutOff.addAndGet(call.getRequestHeaders().containsKey("Range") ? 0 : 1);
          }
        });
    peer.announce(announced);

    await().atMost(Nodes.SOON).until(() -> cutOff.get() > 0);
    // Most of this allowance is for the buffers of the two sockets.
    assertThat(longest.get()).isLessThan(32 << 20);
    peerSends(Nodes.transaction(1_000, 2), TxId::hex);
  }

  /** It takes over a minute until the node gives up. */
  @Test
  @Tag("long")
  void transactionThatThePeerNeverServesRaisesAFinding() throws Exception {
    PeerNode birch =
        nodes.start(nodes.settings("birch").with(changes -> changes.localListeners = true));
    try (var failing = new LegacyRestPeer(root.resolve("failing"), birch.peerAddress())) {
      failing.notFoundStatus = 503;
      failing.register();
      failing.announce(Nodes.transaction(1_000, 1));

      await()
          .atMost(Nodes.SOON.multipliedBy(3))
          .until(() -> nodes.read(birch, "health").contains("delivery.uncertain"));
    }
  }
}
