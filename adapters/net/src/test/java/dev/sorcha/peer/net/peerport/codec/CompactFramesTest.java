package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.peerport.fragments.FragmentFrames;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Stored;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CompactFramesTest {
  private static final PeerId PEER = new PeerId("a".repeat(64));

  private final LinkCodec codec =
      new LinkCodec(
          new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH)),
          TrustRules.open(""),
          (_, _) -> {});
  private final CompactFrames leaf = new CompactFrames(codec);
  private final CompactFrames hub = new CompactFrames(codec);
  private final StringBuilder lineInHex = new StringBuilder();

  private final List<Transaction> bodies =
      IntStream.range(0, 50).mapToObj(i -> Transaction.of(new byte[] {(byte) i})).toList();
  private final List<TxId> ids = bodies.stream().map(Transaction::id).toList();
  private final Frame announcement =
      new Frame.Announce(ids.stream().map(id -> new Announcement(id, 1)).toList(), true);
  private final List<Frame> responses =
      bodies.stream().<Frame>map(it -> new Frame.Body(it.id(), it)).toList();
  private final Frame push =
      new Frame.Push(bodies.stream().map(it -> new Pushed(it.id(), it, 1, 1)).toList(), true);

  @BeforeEach
  void greet() throws Exception {
    leaf.read(FragmentFrames.offer(hello(), List.of(), false), PEER);
    hub.read(FragmentFrames.offer(hello(), List.of(), false), PEER);
  }

  private PeerMessage hello() {
    PeerInfo self = new PeerInfo(PEER, "", 0, List.of(), new Capabilities(true, true, 0));
    return codec.encode(Dialect.OURS, new Frame.Hello(self, "test")).getFirst();
  }

  private List<Frame> carry(PeerMessage message, CompactFrames to) throws Exception {
    lineInHex.append(HexFormat.of().formatHex(message.toByteArray()));
    return to.read(message, PEER).stream().map(LinkCodec.Incoming::frame).toList();
  }

  private void sendUnchanged(CompactFrames from, Frame frame, CompactFrames to) throws Exception {
    assertThat(carry(from.encode(frame).getFirst(), to)).containsExactly(frame);
  }

  private int crossings(TxId id) {
    return lineInHex.toString().split(id.hex(), -1).length - 1;
  }

  private void request(int from, int count) throws Exception {
    for (int i = from; i < from + count; i++) {
      sendUnchanged(hub, new Frame.Get(List.of(new TxId(i, 1, 2, 3))), leaf);
    }
  }

  @Test
  void hashOfARequestedBodyCrossesTheLineTwice() throws Exception {
    sendUnchanged(leaf, announcement, hub);
    sendUnchanged(hub, new Frame.Get(ids), leaf);
    assertThat(responses).allMatch(leaf::gather);
    assertThat(carry(leaf.takeGathered(), hub)).isEqualTo(responses);
    sendUnchanged(hub, new Frame.Stored(ids), leaf);

    assertThat(ids).allMatch(id -> crossings(id) == 2);
    assertThat(leaf.bytes() + hub.bytes()).isZero();
  }

  @Test
  void numberedAcknowledgementsKeepTheirTimes() throws Exception {
    sendUnchanged(leaf, announcement, hub);
    sendUnchanged(hub, new Frame.Get(ids.subList(0, 2)), leaf);
    Frame stored = new Frame.Stored(ids.subList(0, 3), List.of(10, 20, 30));

    assertThat(carry(hub.encode(stored).getFirst(), leaf))
        .containsExactly(
            new Frame.Stored(List.of(ids.get(2), ids.get(0), ids.get(1)), List.of(30, 10, 20)));
    assertThat(crossings(ids.getFirst())).isEqualTo(2);
  }

  @Test
  void hashOfAPushedBodyCrossesTheLineOnce() throws Exception {
    sendUnchanged(leaf, push, hub);
    sendUnchanged(hub, new Frame.Stored(ids), leaf);

    assertThat(ids).allMatch(id -> crossings(id) == 1);
  }

  @Test
  void peerWithoutCompactFramesGetsWholeHashesAndSingleBodies() throws Exception {
    CompactFrames plain = new CompactFrames(codec);
    plain.read(hello(), PEER);
    sendUnchanged(leaf, announcement, plain);
    // The codec keeps the last push for the next peer.
    var _ = hub.encode(push);

    assertThat(responses).noneMatch(plain::gather);
    for (Frame frame :
        List.of(push, new Frame.Get(ids), responses.getFirst(), new Frame.Stored(ids))) {
      lineInHex.setLength(0);
      sendUnchanged(plain, frame, leaf);
      assertThat(crossings(ids.getFirst())).isOne();
    }
  }

  @Test
  void lateAndRepeatedAcknowledgementsArrive() throws Exception {
    sendUnchanged(leaf, announcement, hub);
    sendUnchanged(hub, new Frame.Get(ids), leaf);
    request(0, RequestNumbers.MAX_RECEIVED);
    long full = leaf.bytes() + hub.bytes();
    request(RequestNumbers.MAX_RECEIVED, 100);
    assertThat(leaf.bytes() + hub.bytes()).isEqualTo(full);

    Frame oldAndNew = new Frame.Stored(List.of(ids.getFirst(), new TxId(1_000, 1, 2, 3)));
    sendUnchanged(hub, oldAndNew, leaf);
    sendUnchanged(hub, oldAndNew, leaf);
  }

  @Test
  void forgottenNumberAcknowledgesNothing() throws Exception {
    sendUnchanged(leaf, announcement, hub);
    sendUnchanged(hub, new Frame.Get(ids), leaf);
    PeerMessage overtaken = hub.encode(new Frame.Stored(ids)).getFirst();
    request(0, RequestNumbers.MAX_RECEIVED);

    assertThat(carry(overtaken, leaf)).containsExactly(new Frame.Stored(List.of()));
  }

  @Test
  void damagedBodyDoesNotMatchItsShortHash() throws Exception {
    byte[] frame = leaf.encode(responses.getFirst()).getFirst().getPayload().toByteArray();
    frame[frame.length - 1]++;

    var body = (Frame.Body) carry(LinkMessages.message(ByteString.copyFrom(frame)), hub).getFirst();

    assertThat(body.claimed()).isNotEqualTo(body.transaction().id());
  }

  @Test
  void refusesListsBeyondTheirLimits() {
    Collections.nCopies(CompactFrames.MAX_BODIES + 1, responses.getFirst()).forEach(leaf::gather);
    var numbers = Stored.newBuilder().addAllNumbers(Collections.nCopies(1_001, 1L));
    var stored =
        LinkMessages.message(LinkFrame.newBuilder().setStored(numbers).build().toByteString());

    assertThatThrownBy(() -> carry(leaf.takeGathered(), hub)).hasMessageContaining("bodies: 129");
    assertThatThrownBy(() -> carry(stored, hub)).hasMessageContaining("numbers: 1001");
  }
}
