package dev.sorcha.peer.net.peerport.codec;

import static dev.sorcha.peer.net.peerport.codec.LinkMessages.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.CloseReason;
import dev.sorcha.peer.core.boundary.Comparison;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Dialect;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HopState;
import dev.sorcha.peer.core.boundary.NodeCondition;
import dev.sorcha.peer.core.boundary.Offence;
import dev.sorcha.peer.core.boundary.Pushed;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.boundary.Witness;
import dev.sorcha.peer.core.model.Capabilities;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerInfo;
import dev.sorcha.peer.core.model.StrandMark;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.Transport;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.net.tls.TrustRules;
import dev.sorcha.peer.wire.communication.PeerMessage;
import dev.sorcha.peer.wire.discovery.PeerCapabilities;
import dev.sorcha.peer.wire.link.AskReach;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Reach;
import dev.sorcha.peer.wire.link.ToldTrace;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkCodecTest {

  private static final PeerId SELF = new PeerId("a".repeat(64));
  private static final PeerId TARGET = new PeerId("0123456789abcdef".repeat(4));
  private static final Transaction BODY = Transaction.of(new byte[] {1, 2, 3});
  private static final TxId ID = BODY.id();
  private static final PeerInfo INFO =
      new PeerInfo(
          SELF,
          "192.0.2.7",
          5001,
          List.of(Transport.GRPC_STREAM, Transport.GRPC),
          new Capabilities(true, false, 1 << 20));

  private static final Symbol SYMBOL = new Symbol(Long.MIN_VALUE, -1);

  private static final Instant AT = Instant.ofEpochSecond(1_774_000_000L, 123_456_000);

  /** One frame of each kind, with extreme values. */
  static final List<Frame> FRAMES =
      List.of(
          new Frame.Hello(INFO, "test/1"),
          new Frame.Hello(INFO, "test/1", 1, true, false),
          new Frame.Hello(INFO, "test/1", Integer.MAX_VALUE, false, true),
          new Frame.History.AskStrands(
              1, List.of(new StrandMark(INFO.id(), "orders", -2, 1, 3, 4))),
          new Frame.History.StrandsPassed(1, List.of(0L, Long.MAX_VALUE)),
          new Frame.History.Compare(1, new Comparison.AskEnds(Optional.empty(), "sales", -1)),
          new Frame.History.Compare(
              2,
              new Comparison.AskOffer(
                  Optional.empty(),
                  new Comparison.Lack(
                      new Comparison.End("sales", -2, 9, 1, 4),
                      List.of(new Comparison.Range(-2, 1, 3)),
                      true,
                      5),
                  6,
                  Optional.of(
                      new Comparison.AgeLimit(Duration.ofMillis(7), Instant.ofEpochMilli(8))))),
          new Frame.History.Compared(
              1, new Comparison.Ends(List.of(new Comparison.End("sales", -2, 9, 1, 4)), "sales")),
          new Frame.History.Compare(1, new Comparison.AskEnds(Optional.of(INFO.id()), "", -1)),
          new Frame.History.Compared(
              1, new Comparison.Ends(List.of(), "", Optional.of(List.of(INFO.id())))),
          new Frame.History.Compared(0, new Comparison.OtherHubGone()),
          new Frame.History.AskWitnesses(4, "prices", List.of(INFO.id()), true, Optional.empty()),
          new Frame.History.AskWitnesses(5, "prices", List.of(), false, Optional.of(INFO.id())),
          new Frame.History.Witnesses(
              4,
              List.of(new Comparison.End("prices", -2, 9, 1, 4)),
              List.of(
                  new Witness(INFO.id(), List.of()),
                  new Witness(INFO.id(), List.of(new Comparison.End("prices", 3, 1, 0, 5))))),
          new Frame.History.SlowLeaf(INFO.id(), Long.MAX_VALUE),
          new Frame.History.AskHints(3, Optional.empty()),
          new Frame.History.Hints(
              3, 9, List.of(new Announcement(ID, 3)), List.of(new Announcement(ID, 4))),
          new Frame.History.Compared(2, new Comparison.Offer(List.of(new Announcement(ID, 3)), 7)),
          new Frame.Announce(List.of(new Announcement(ID, 3)), true),
          new Frame.Get(List.of(ID)),
          new Frame.Body(ID, BODY),
          new Frame.Credit(true, 0),
          new Frame.Credit(false, Frame.MAX_CREDIT),
          new Frame.Push(
              List.of(new Pushed(ID, BODY, 1, 0), new Pushed(ID, BODY, Pushed.OLD, 0)), true),
          new Frame.NotFound(List.of(ID)),
          new Frame.Stored(List.of(ID)),
          new Frame.Declined(List.of(ID), DeclineReason.TOO_LARGE),
          new Frame.Declined(List.of(ID), DeclineReason.OTHER),
          new Frame.Declined(List.of(ID), DeclineReason.INVALID, "bad signature"),
          new Frame.AskPeers(7),
          new Frame.Peers(List.of(INFO), 12),
          new Frame.Ping(0),
          new Frame.Ping(Long.MAX_VALUE),
          new Frame.Pong(Long.MIN_VALUE),
          new Frame.Condition(NodeCondition.CURRENT),
          new Frame.Condition(new NodeCondition(true, true, false, false)),
          new Frame.Condition(new NodeCondition(true, false, true, false)),
          new Frame.Condition(new NodeCondition(false, false, false, true)),
          new Frame.AskReach(TARGET),
          new Frame.Reach(TARGET, true),
          new Frame.Reach(TARGET, false),
          new Frame.Goodbye(CloseReason.REMOVED),
          new Frame.Trace.Ask(ID),
          new Frame.Trace.Told(ID, HopState.INVALID, Instant.EPOCH, AT, Optional.empty(), "forged"),
          new Frame.Trace.Told(ID, HopState.HELD, AT, AT.plusNanos(7_000), Optional.of(TARGET)),
          new Frame.Trace.Told(ID, HopState.HELD, Instant.EPOCH, AT, Optional.empty()),
          new Frame.Trace.Told(ID, HopState.LACKS, Instant.EPOCH, AT, Optional.empty()),
          new Frame.Recon.Open(-1, 0, Long.MIN_VALUE, 7, 12, SYMBOL),
          new Frame.Recon.Symbols(1, 0, List.of()),
          new Frame.Recon.Symbols(1, 32, List.of(new Symbol(0, 0), SYMBOL)),
          new Frame.Recon.More(1, 64, Frame.Recon.MAX_SYMBOLS),
          new Frame.Recon.Found(1, List.of(new Announcement(ID, 3)), List.of(-1L, 5L), true, false),
          new Frame.Recon.Found(1, List.of(), List.of(), false, true),
          new Frame.Recon.Settled(1),
          new Frame.Recon.Agree(-5),
          new Frame.Recon.Refused(1, Frame.Recon.Refusal.BUSY),
          new Frame.Recon.Refused(1, Frame.Recon.Refusal.BASE),
          new Frame.Recon.Refused(1, Frame.Recon.Refusal.FAR),
          new Frame.Recon.Memory(Instant.EPOCH, Instant.ofEpochMilli(Long.MAX_VALUE), List.of()),
          new Frame.Recon.Memory(Instant.EPOCH, Instant.EPOCH, List.of(TxId.hash(new byte[1]))));

  /** Frames that only nodes of this program understand. */
  static final List<Frame> OURS_ALONE =
      FRAMES.stream().filter(frame -> !isOriginal(frame)).toList();

  private final LinkCodec codec =
      new LinkCodec(
          new OriginalMessages(SELF, InstantSource.fixed(Instant.EPOCH)),
          TrustRules.open(""),
          (_, _) -> {});

  private static boolean isOriginal(Frame frame) {
    return frame instanceof Frame.Announce
        || frame instanceof Frame.Get
        || frame instanceof Frame.Body
        || frame instanceof Frame.NotFound;
  }

  @ParameterizedTest
  @FieldSource("FRAMES")
  void decodesEveryEncodedFrame(Frame frame) throws Exception {
    List<PeerMessage> messages = codec.encode(Dialect.OURS, frame);

    assertThat(messages).hasSize(1);
    PeerMessage read = PeerMessage.parseFrom(messages.getFirst().toByteArray());
    assertThat(LinkCodec.decode(read, SELF)).contains(new LinkCodec.Incoming(frame, true));
  }

  @ParameterizedTest
  @FieldSource("OURS_ALONE")
  void sendsLegacyPeersOnlyOriginalMessages(Frame frame) {
    assertThat(codec.encode(Dialect.LEGACY, frame)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(CloseReason.class)
  void decodesEveryCloseReason(CloseReason reason) throws Exception {
    PeerMessage message = codec.encode(Dialect.OURS, new Frame.Goodbye(reason)).getFirst();

    assertThat(LinkCodec.decode(message, SELF))
        .contains(new LinkCodec.Incoming(new Frame.Goodbye(reason), true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        "0123456789ABCDEF0123456789ABCDEF0123456789ABCDEF0123456789ABCDEF",
        "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdeg",
        "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef0"
      })
  void refusesAnInvalidTargetId(String target) {
    refuses(LinkFrame.newBuilder().setAskReach(AskReach.newBuilder().setPeerId(target)).build());
    refuses(LinkFrame.newBuilder().setReach(Reach.newBuilder().setPeerId(target)).build());
  }

  @Test
  void refusesALeafsAnswerWithAnInvalidTopicOrTooManyEntries() {
    var end = new Comparison.End("sales", 1, 1, 0, 0);
    for (Comparison.Answer answer :
        List.of(
            new Comparison.Ends(List.of(new Comparison.End("s".repeat(129), 1, 1, 0, 0)), ""),
            new Comparison.Ends(Collections.nCopies(Comparison.MAX_ENDS + 1, end), ""),
            new Comparison.Ends(
                IntStream.rangeClosed(0, Comparison.MAX_STREAMS)
                    .mapToObj(i -> new Comparison.End("sales" + i, 1, 1, 0, 0))
                    .toList(),
                ""),
            new Comparison.Ends(
                List.of(), "", Optional.of(Collections.nCopies(Comparison.MAX_ORIGINS + 1, SELF))),
            new Comparison.Offer(
                Collections.nCopies(Comparison.MAX_OFFERED + 1, new Announcement(ID, 3)), 0))) {
      var message = ComparisonCodec.encode(new Frame.History.Compared(1, answer));
      assertThatThrownBy(() -> ComparisonCodec.decode(message))
          .isInstanceOf(MalformedMessageException.class);
    }
  }

  private static void refuses(LinkFrame frame) {
    assertThatThrownBy(() -> LinkCodec.decode(message(frame.toByteString()), SELF))
        .isInstanceOfSatisfying(
            MalformedMessageException.class,
            bad -> {
              assertThat(bad.offence()).isEmpty();
              assertThat(bad.detail())
                  .startsWith("peer id: '")
                  .endsWith("(expected: 64 lower-case hex digits)");
            });
  }

  @Test
  void errorDoesNotRepeatALongTargetId() {
    LinkFrame frame =
        LinkFrame.newBuilder()
            .setAskReach(AskReach.newBuilder().setPeerId("f".repeat(1 << 20)))
            .build();

    assertThatThrownBy(() -> LinkCodec.decode(message(frame.toByteString()), SELF))
        .isInstanceOfSatisfying(
            MalformedMessageException.class, bad -> assertThat(bad.detail()).hasSizeLessThan(200));
  }

  /** Field 10 holds a message; this one announces 5 bytes and has 1. */
  @Test
  void refusesATruncatedPing() {
    assertThatThrownBy(() -> LinkCodec.decode(message(ByteString.fromHex("520508")), SELF))
        .isInstanceOfSatisfying(
            MalformedMessageException.class,
            bad -> assertThat(bad.offence()).contains(Offence.MALFORMED));
  }

  /** The numbers are the contract with other versions. */
  @Test
  void pingAndReachFramesKeepTheirFieldNumbers() throws Exception {
    assertThat(payload(new Frame.Ping(5))).isEqualTo(ByteString.fromHex("52020805"));
    assertThat(payload(new Frame.Pong(5))).isEqualTo(ByteString.fromHex("5a020805"));
    ByteString target = ByteString.copyFromUtf8(TARGET.hex());
    assertThat(payload(new Frame.AskReach(TARGET)))
        .isEqualTo(ByteString.fromHex("62420a40").concat(target));
    assertThat(payload(new Frame.Reach(TARGET, true)))
        .isEqualTo(
            ByteString.fromHex("6a440a40").concat(target).concat(ByteString.fromHex("1001")));
  }

  private ByteString payload(Frame frame) {
    return codec.encode(Dialect.OURS, frame).getFirst().getPayload();
  }

  @Test
  void refusesATraceWithAnInvalidPeerId() {
    LinkFrame frame =
        LinkFrame.newBuilder()
            .setToldTrace(
                ToldTrace.newBuilder()
                    .setHash(ByteString.copyFrom(ID.toBytes()))
                    .setFrom(ByteString.copyFromUtf8("short")))
            .build();

    assertThatThrownBy(() -> LinkCodec.decode(message(frame.toByteString()), SELF))
        .isInstanceOfSatisfying(
            MalformedMessageException.class,
            bad -> assertThat(bad.detail()).isEqualTo("from: 5 bytes (expected: 32)"));
  }

  /** Any number is a valid time, and an unknown state is read as UNSHARED. */
  @Test
  void decodesATraceWithExtremeNumbers() throws Exception {
    LinkFrame frame =
        LinkFrame.newBuilder()
            .setToldTrace(
                ToldTrace.newBuilder()
                    .setHash(ByteString.copyFrom(ID.toBytes()))
                    .setState(99)
                    .setAtMicros(Long.MAX_VALUE)
                    .setNowMicros(Long.MIN_VALUE))
            .build();

    assertThat(LinkCodec.decode(message(frame.toByteString()), SELF).orElseThrow().frame())
        .isInstanceOfSatisfying(
            Frame.Trace.Told.class, told -> assertThat(told.state()).isEqualTo(HopState.UNSHARED));
  }

  @Test
  void peerWithoutCapabilitiesDistributesTransactions() throws Exception {
    var silent = dev.sorcha.peer.wire.discovery.PeerInfo.newBuilder().setPort(5001);
    var readOnly = silent.clone().setCapabilities(PeerCapabilities.getDefaultInstance());

    assertThat(OriginalMessages.claim(silent.build(), SELF).capabilities())
        .isEqualTo(new Capabilities(false, true, 0));
    assertThat(OriginalMessages.claim(readOnly.build(), SELF).capabilities())
        .isEqualTo(new Capabilities(false, false, 0));
  }

  /** Field 99, which no version defines: a newer node may send it. */
  @Test
  void ignoresAFrameOfANewerVersion() throws Exception {
    assertThat(LinkCodec.decode(message(ByteString.fromHex("9a0600")), SELF))
        .isEqualTo(Optional.empty());
  }

  /** One frame of each kind with a list, and one entry more than its limit. */
  static final List<Frame> TOO_LONG =
      List.of(
          new Frame.Announce(Collections.nCopies(1_001, new Announcement(ID, 3)), true),
          new Frame.Get(Collections.nCopies(257, ID)),
          new Frame.NotFound(Collections.nCopies(1_001, ID)),
          new Frame.Stored(Collections.nCopies(1_001, ID)),
          new Frame.Declined(Collections.nCopies(1_001, ID), DeclineReason.OTHER),
          new Frame.Push(Collections.nCopies(257, new Pushed(ID, BODY, 1, 0)), true),
          new Frame.Peers(Collections.nCopies(101, INFO), 101),
          new Frame.Large.AskPieces(ID, Collections.nCopies(65, 0)),
          new Frame.Large.Piece(ID, 0, Chunk.of(new byte[Chunk.SIZE + 1])),
          new Frame.Recon.Symbols(1, 0, Collections.nCopies(1_025, SYMBOL)),
          new Frame.Recon.More(1, 0, 1_025),
          new Frame.Recon.Found(1, List.of(), Collections.nCopies(2_049, 1L), true, true));

  /** A newer version may permit more. */
  @ParameterizedTest
  @FieldSource("TOO_LONG")
  void listAboveItsLimitIsRefusedWithoutAViolation(Frame frame) {
    PeerMessage message = codec.encode(Dialect.OURS, frame).getFirst();

    assertThatThrownBy(() -> LinkCodec.decode(message, SELF))
        .isInstanceOfSatisfying(
            MalformedMessageException.class, bad -> assertThat(bad.offence()).isEmpty());
  }
}
