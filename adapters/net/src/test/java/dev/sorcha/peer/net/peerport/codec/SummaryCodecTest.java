package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Inventory;
import dev.sorcha.peer.core.boundary.NodeSummary;
import dev.sorcha.peer.core.boundary.SharedSummary;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.wire.link.GetSummaries;
import dev.sorcha.peer.wire.link.LinkFrame;
import dev.sorcha.peer.wire.link.Summaries;
import dev.sorcha.peer.wire.link.Summary;
import dev.sorcha.peer.wire.link.SummaryAges;
import dev.sorcha.peer.wire.link.SummaryFinding;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SummaryCodecTest {

  private static final PeerId ID = new PeerId("f0".repeat(32));

  private static final NodeSummary FULL =
      new NodeSummary(
          "zürich-1",
          "0.5.0",
          true,
          true,
          Instant.parse("2030-01-01T00:00:00Z"),
          "unhealthy",
          List.of(new NodeSummary.Problem("disk.low", "critical", "Disk is full", "17 MB free")),
          List.of("billing"),
          new NodeSummary.Figures(
              1,
              2,
              3L << 32,
              4L << 32,
              5,
              6,
              Optional.of(new NodeSummary.Traffic(86_400, 900_000_000, 80_000_000, 185_000, 120))),
          List.of(),
          32_768,
          Optional.of(new NodeSummary.ArchiveContents(new Inventory(2_100, -7), true, 2_000)),
          new NodeSummary.Revocations(
              List.of(
                  new NodeSummary.RevocationList("Acme", Instant.parse("2029-01-01T00:00:00Z"))),
              List.of(-7)),
          new NodeSummary.Tables(
              List.of(new NodeSummary.TableVersion(-3, 1_800_000_000_000L, false)), true));

  /** One frame of each kind, with every field set. */
  static final List<Frame> FRAMES =
      List.of(
          new Frame.Summary.Ask(86_400_000, -1, false),
          new Frame.Summary.Ask(1, 2, true),
          new Frame.Summary.Ages(1, 7, List.of(), Collections.nCopies(50, 255)),
          new Frame.Summary.Ages(1, 7, List.of(1L, -1L), List.of(0, 200)),
          new Frame.Summary.Get(1, List.of(-1L)),
          new Frame.Summary.Entries(
              1,
              List.of(
                  new SharedSummary.Aged(
                      new SharedSummary(ID, 65_535, FULL, Collections.nCopies(49, -1), true),
                      Duration.ofSeconds(200),
                      Duration.ofMillis(250)))));

  private static Summary.Builder summary() {
    return Summary.newBuilder().setPeerId(ByteString.fromHex(ID.hex()));
  }

  private static LinkFrame frameOf(List<Summary> summaries) {
    return LinkFrame.newBuilder()
        .setSummaries(Summaries.newBuilder().addAllSummaries(summaries))
        .build();
  }

  @Test
  void everyFrameIsReadAsItWasWritten() throws MalformedMessageException {
    for (Frame frame : FRAMES) {
      LinkFrame.Builder written = LinkFrame.newBuilder();
      SummaryCodec.encode((Frame.Summary) frame, written);

      assertThat(SummaryCodec.decode(written.build())).isEqualTo(frame);
    }
  }

  @Test
  void hostileSummaryIsCutDownAndLosesItsEscapeCodes() throws MalformedMessageException {
    String text = "\u001b[2J\n" + Character.toString(0x202e) + "x".repeat(10_000);
    SummaryFinding finding = SummaryFinding.newBuilder().setTitle(text).setDetail(text).build();
    Summary hostile =
        summary()
            .setName(text)
            .setVersion(text)
            .setEdition(-1)
            .setAgeMillis(Long.MAX_VALUE)
            .setSilenceMillis(Long.MIN_VALUE)
            .setCertificateUntil(Long.MAX_VALUE)
            .setOutbox(-5)
            .addAllLinks(Collections.nCopies(5_000, 1))
            .addAllFindings(Collections.nCopies(50, finding))
            .addAllStuckSubscribers(Collections.nCopies(50, text))
            .build();

    SharedSummary.Aged read =
        ((Frame.Summary.Entries) SummaryCodec.decode(frameOf(List.of(hostile))))
            .entries()
            .getFirst();

    NodeSummary summary = read.shared().summary();
    assertThat(summary.name()).startsWith("?[2J??x").hasSize(64);
    assertThat(summary.toString()).doesNotContain("\u001b").hasSizeLessThan(2_000);
    assertThat(summary.figures().outbox()).isZero();
    assertThat(summary.certificateUntil()).isEqualTo("9999-12-31T23:59:59Z");
    assertThat(read.shared().links()).hasSize(SharedSummary.MAX_LINKS);
    assertThat(read.age()).isEqualTo(Duration.ofDays(365));
    assertThat(read.silence()).isZero();
  }

  @Test
  void oversizedOrInconsistentFrameIsMalformed() {
    SummaryAges.Builder tooMany =
        SummaryAges.newBuilder().setSilences(ByteString.copyFrom(new byte[2_001]));
    List<LinkFrame> frames =
        List.of(
            frameOf(Collections.nCopies(65, summary().build())),
            frameOf(List.of(Summary.getDefaultInstance())),
            LinkFrame.newBuilder().setSummaryAges(tooMany).build(),
            LinkFrame.newBuilder().setSummaryAges(SummaryAges.newBuilder().addKeys(1)).build(),
            LinkFrame.newBuilder()
                .setGetSummaries(GetSummaries.newBuilder().addAllKeys(Collections.nCopies(65, 1L)))
                .build());

    for (LinkFrame frame : frames) {
      assertThatExceptionOfType(MalformedMessageException.class)
          .isThrownBy(() -> SummaryCodec.decode(frame));
    }
  }

  @Test
  void unreportedTrafficStaysUnknownWhenPassedOn() throws Exception {
    LinkFrame earlier =
        LinkFrame.newBuilder().setSummaries(Summaries.newBuilder().addSummaries(summary())).build();
    LinkFrame.Builder passedOn = LinkFrame.newBuilder();

    SummaryCodec.encode(SummaryCodec.decode(earlier), passedOn);

    assertThat(passedOn.getSummaries().getSummaries(0).hasTraffic()).isFalse();
  }

  @Test
  void trafficOfABusyDayAddsFewBytesToASummary() {
    LinkFrame.Builder frame = LinkFrame.newBuilder();
    SummaryCodec.encode((Frame.Summary) FRAMES.getLast(), frame);
    Summary with = frame.getSummaries().getSummaries(0);

    assertThat(
            with.getSerializedSize() - with.toBuilder().clearTraffic().build().getSerializedSize())
        .isEqualTo(24);
  }
}
