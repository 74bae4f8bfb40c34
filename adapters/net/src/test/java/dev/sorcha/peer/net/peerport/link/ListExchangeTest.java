package dev.sorcha.peer.net.peerport.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.net.network.authority.VerifierThread;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.tls.SharedLists;
import dev.sorcha.peer.net.tls.TestLists;
import dev.sorcha.peer.wire.link.RevocationLists;
import dev.sorcha.peer.wire.link.RevocationPart;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ListExchangeTest {

  private final TestLists authority = new TestLists();
  private final End giver;
  private final End receiver;

  private static final class End {
    final SharedLists lists;
    final ListExchange exchange;
    final ArrayDeque<RevocationLists> sent = new ArrayDeque<>();

    End(SharedLists lists) {
      // Once it is closed, the caller does the work.
      VerifierThread verifier = new VerifierThread();
      verifier.close();
      this.lists = lists;
      this.exchange =
          new ListExchange(
              lists, verifier, it -> sent.add(FragmentFrames.peek(it).getRevocationLists()));
    }
  }

  ListExchangeTest(@TempDir Path folder) throws Exception {
    giver = new End(authority.trustedIn(folder.resolve("giver")));
    receiver = new End(authority.trustedIn(folder.resolve("receiver")));
    giver.lists.accept(authority.listOf(5_000));
  }

  private void greet() {
    for (End end : List.of(giver, receiver)) {
      end.exchange.onHelloSent();
      assertThat(end.sent).as("a specification-only peer sends no hello").isEmpty();
      end.exchange.onHelloReceived();
    }
  }

  private List<RevocationLists> deliver() {
    List<RevocationLists> all = new ArrayList<>();
    while (!giver.sent.isEmpty() || !receiver.sent.isEmpty()) {
      boolean isForward = !giver.sent.isEmpty();
      all.add((isForward ? giver : receiver).sent.remove());
      (isForward ? receiver : giver).exchange.onFrame(all.getLast());
    }
    return all;
  }

  @Test
  void eachEditionTravelsOnceInSmallParts() throws Exception {
    greet();
    List<RevocationLists> frames = deliver();

    assertThat(receiver.lists.editions()).hasSize(1).isEqualTo(giver.lists.editions());
    assertThat(frames).hasSizeGreaterThan(4).allMatch(it -> it.getSerializedSize() < 64 << 10);

    giver.exchange.onFrame(frames.get(1));
    receiver.exchange.offerIfChanged();
    giver.exchange.offerIfChanged();
    assertThat(deliver()).hasSize(2).allMatch(it -> it.getSerializedSize() < 100);

    giver.lists.accept(authority.listOf(5_001));
    giver.exchange.offerIfChanged();
    deliver();
    assertThat(receiver.lists.editions()).isEqualTo(giver.lists.editions());
  }

  @Test
  void unaskedAndOversizedListsAreDropped() throws Exception {
    byte[] list = authority.listOf(1);
    receiver.exchange.onFrame(whole(ByteString.copyFrom(list)));
    greet();
    RevocationLists offer = giver.sent.remove();
    receiver.exchange.onFrame(offer);
    ByteString padding = ByteString.copyFromUtf8("\n".repeat(SharedLists.MAX_TEXT_BYTES));
    receiver.exchange.onFrame(whole(ByteString.copyFrom(list).concat(padding)));
    assertThat(receiver.lists.editions()).isEmpty();

    receiver.exchange.onFrame(offer);
    receiver.exchange.onFrame(whole(ByteString.copyFrom(list)));
    assertThat(receiver.lists.editions()).as("the control").hasSize(1);
  }

  private static RevocationLists whole(ByteString text) {
    return RevocationLists.newBuilder()
        .setPart(RevocationPart.newBuilder().setText(text).setLast(true))
        .build();
  }
}
