package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.LeafQuery;
import dev.sorcha.peer.core.boundary.LeafScope;
import dev.sorcha.peer.core.boundary.LogPosition;
import dev.sorcha.peer.core.boundary.LogQuery;
import dev.sorcha.peer.core.boundary.Loss;
import dev.sorcha.peer.core.boundary.PageDetails;
import dev.sorcha.peer.core.members.Replication;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.Manifest;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.support.FuzzTarget;
import dev.sorcha.peer.wire.communication.MessageType;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.link.LinkFrame;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Messages of a link in both dialects. What was read once is written and read again unchanged. */
public final class LinkMessages implements FuzzTarget {

  /** Longest text about a malformed message, which reaches logs and the other peer. */
  public static final int MAX_DETAIL = 400;

  private static final PeerId PEER = new PeerId("a".repeat(64));

  private final LinkCodec codec =
      new LinkCodec(
          new OriginalMessages(PEER, InstantSource.fixed(Instant.EPOCH)),
          TrustRules.open(""),
          (_, _) -> {});

  @Override
  public List<byte[]> examples() {
    Transaction body = Transaction.of(new byte[] {1, 2, 3});
    TxId id = body.id();
    List<Frame> frames = new ArrayList<>(LinkCodecTest.FRAMES);
    frames.add(new Frame.AskDialBack(5001));
    frames.add(new Frame.Members.Digest(7));
    frames.add(new Frame.Members.Query(new Replication().firstCall().query()));
    frames.add(new Frame.Large.AskContents(id));
    frames.add(new Frame.Large.Contents(id, new Manifest(3, List.of(id))));
    frames.add(new Frame.Large.AskPieces(id, List.of(0, 3)));
    frames.add(new Frame.Large.Piece(id, 0, Chunk.of(body.bytes())));
    frames.add(new Frame.Large.Lacks(id));
    List<Announcement> offered = List.of(new Announcement(id, 3));
    frames.add(new Frame.History.Get(7, List.of(id)));
    frames.add(new Frame.History.Bodies(List.of(body)));
    frames.add(new Frame.History.Refused());
    Duration age = Duration.ofSeconds(5);
    PeerId source = new PeerId(id.hex());
    frames.add(
        new Frame.History.Ask(
            7,
            new LogQuery(
                1,
                2,
                3,
                true,
                true,
                Optional.of(age),
                Optional.of(age),
                true,
                age,
                Instant.ofEpochMilli(8),
                Optional.of(
                    new LeafQuery(
                        9,
                        List.of(new LeafQuery.Mark("all.*", new LogPosition(1, 2), true)),
                        Optional.of(age))))));
    PageDetails details =
        new PageDetails(
            1,
            true,
            List.of(id),
            age,
            List.of(new PageDetails.Omission(age, Optional.of(source), 5)),
            List.of(new Loss(1, source, new LogPosition(7, 2), 3, 4)),
            Optional.of(new PageDetails.FirstContact(4, 5, age)),
            Optional.of(LeafScope.changedTo(List.of("all.*")).with(new LeafScope.Doubt(1, age))),
            true,
            Optional.of(age));
    frames.add(new Frame.History.Page(7, offered, offered, 9, 20, details));
    frames.add(new Frame.History.Unavailable(List.of(id), List.of(id)));
    frames.add(new Frame.History.Ack(new LogPosition(1, 2)));
    frames.add(new Frame.History.More());
    frames.add(new Frame.History.AskHints(1, Optional.empty()));
    frames.add(new Frame.History.Hints(1, 2, List.of(new Announcement(id, 3)), List.of()));
    frames.add(
        new Frame.History.AskStrands(1, List.of(new StrandMark(source, "orders", -2, 1, 3, 4))));
    frames.add(new Frame.History.StrandsPassed(1, List.of(0L, Long.MAX_VALUE)));
    frames.add(
        new Frame.History.Cursors(
            3,
            Duration.ofDays(7),
            List.of(new Frame.History.SharedCursor(source, new LogPosition(1, 2), 1, age)),
            List.of(new Frame.History.SharedCursor(source, new LogPosition(1, 3), 1, age))));
    frames.addAll(SummaryCodecTest.FRAMES);
    List<byte[]> examples = new ArrayList<>();
    for (Frame frame : frames) {
      for (Dialect dialect : Dialect.values()) {
        codec.encode(dialect, frame).forEach(message -> examples.add(message.toByteArray()));
      }
    }
    LinkFrame.Builder compact = LinkFrame.newBuilder();
    compact.getBodiesBuilder().addBodies(BodyCodec.encode(new Frame.Body(id, body), true));
    examples.add(message(compact.build().toByteString()).toByteArray());
    compact.getStoredBuilder().addNumbers(7);
    examples.add(message(compact.build().toByteString()).toByteArray());
    return examples;
  }

  @Override
  public void check(byte[] input) throws Exception {
    PeerMessage message;
    try {
      message = MessageMarshaller.STREAM.parseRequest(new ByteArrayInputStream(input));
    } catch (StatusRuntimeException malformed) {
      return;
    }
    List<LinkCodec.Incoming> read;
    try {
      read = new CompactFrames(codec).read(message, PEER);
    } catch (MalformedMessageException refused) {
      assertThat(refused.detail()).hasSizeLessThan(MAX_DETAIL);
      return;
    }
    for (LinkCodec.Incoming incoming : read) {
      staysTheSame(incoming.ours() ? Dialect.OURS : Dialect.LEGACY, incoming.frame());
    }
  }

  /** The first writing drops what this node does not understand, the second one nothing. */
  private void staysTheSame(Dialect dialect, Frame frame) throws MalformedMessageException {
    List<PeerMessage> written = codec.encode(dialect, frame);
    assertThat(written).hasSize(1);
    Frame again = new CompactFrames(codec).read(written.getFirst(), PEER).getFirst().frame();
    assertThat(codec.encode(dialect, again)).isEqualTo(written);
    if (!(frame instanceof Frame.Trace)) {
      assertThat(again).isEqualTo(frame);
    }
  }

  /** Wraps a frame that the codec has no way to write. */
  static PeerMessage message(ByteString payload) {
    return PeerMessage.newBuilder()
        .setMessageType(MessageType.LINK_FRAME)
        .setPayload(payload)
        .build();
  }
}
