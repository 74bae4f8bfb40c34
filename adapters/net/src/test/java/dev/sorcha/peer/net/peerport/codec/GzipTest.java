package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GzipTest {

  @Test
  void decodesItsOwnOutput() throws Exception {
    byte[] text = "sorcha ".repeat(500).getBytes(StandardCharsets.UTF_8);
    byte[] small = Gzip.compressed(text);
    assertThat(Gzip.saves(text.length, small.length)).isTrue();
    assertThat(Gzip.decoded(small, "gzip", text.length)).isEqualTo(text);
    assertThat(Gzip.decoded(text, "", 1)).isEqualTo(text);
  }

  @Test
  void stopsInflatingAtTheLimit() {
    byte[] bomb = Gzip.compressed(new byte[64 << 20]);
    assertThat(bomb.length).isLessThan(100_000);
    assertThatThrownBy(() -> Gzip.decoded(bomb, "gzip", 1 << 20))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessage("content: inflates to more than 1048576 bytes");
  }

  /** The JDK's class alone exhausts the stack. */
  @Test
  void refusesManyEmptyMembers() throws Exception {
    byte[] empty = Gzip.compressed(new byte[0]);
    ByteArrayOutputStream members = new ByteArrayOutputStream();
    while (members.size() < 1 << 20) {
      members.writeBytes(empty);
    }
    assertThatThrownBy(() -> Gzip.decoded(members.toByteArray(), "gzip", 100))
        .isInstanceOf(MalformedMessageException.class)
        .hasMessageContaining("more than 16 empty members");
    assertThatThrownBy(() ->
            GzipStream.FOR_MESSAGES
                .lookupDecompressor("gzip")
                .decompress(new ByteArrayInputStream(members.toByteArray()))
                .readAllBytes())
        .isInstanceOf(ZipException.class);
    assertThatThrownBy(() ->
            new GZIPInputStream(new ByteArrayInputStream(members.toByteArray())).readAllBytes())
        .as("control")
        .isInstanceOf(StackOverflowError.class);
  }

  @Test
  void refusesOtherEncodingsAndInvalidGzip() {
    assertThatThrownBy(() -> Gzip.decoded(new byte[10], "br", 100))
        .isInstanceOf(MalformedMessageException.class);
    assertThatThrownBy(() -> Gzip.decoded(new byte[10], "gzip", 100))
        .isInstanceOf(MalformedMessageException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "gzip, true",
    "'deflate, GZIP;q=0.5', true",
    "*, true",
    "x-gzip, true",
    "'', false",
    "identity, false",
    "gzip;q=0, false",
    "gzip; q=0.000, false",
    "'gzip;q=0, *', false",
    "*;q=0, false"
  })
  void acceptedEncodingsFollowTheirWeights(String header, boolean accepted) {
    assertThat(Gzip.isAccepted(header)).isEqualTo(accepted);
  }

  @Test
  void doesNotCompressRandomOrShortContent() {
    byte[] noise = new byte[8_000];
    new Random(1).nextBytes(noise);
    assertThat(Gzip.isWorthIt(ByteString.copyFrom(noise))).isFalse();
    assertThat(Gzip.isWorthIt(ByteString.copyFromUtf8("sorcha ".repeat(500)))).isTrue();
    assertThat(Gzip.isWorthIt(ByteString.copyFromUtf8("sorcha"))).isFalse();
  }

  @Test
  void triesLessOftenWhileBodiesDoNotShrink() {
    byte[] noise = new byte[4_096];
    new Random(7).nextBytes(noise);
    GzipTrial trial = new GzipTrial();
    assertThat(isWorthIt(trial, dull())).isTrue();
    assertThat(isWorthIt(trial, dull())).isTrue();
    for (int i = 0; i < 1_000; i++) {
      assertThat(isWorthIt(trial, ByteString.copyFrom(noise))).isFalse();
    }

    int passed = 0;
    while (passed < 100 && !isWorthIt(trial, dull())) {
      passed++;
    }

    assertThat(passed).isBetween(1, 64);
    assertThat(isWorthIt(trial, dull())).isTrue();
  }

  @Test
  void testsAMessageToManyPeersOnce() {
    byte[] noise = new byte[4_096];
    new Random(7).nextBytes(noise);
    GzipTrial trial = new GzipTrial();
    ByteString toMany = ByteString.copyFrom(noise);
    for (int peer = 0; peer < 50; peer++) {
      assertThat(isWorthIt(trial, toMany)).isFalse();
    }
    assertThat(isWorthIt(trial, dull())).isFalse();
    assertThat(isWorthIt(trial, dull())).isTrue();
  }

  /** Returns a new string each time, because the trial remembers the last one. */
  private static ByteString dull() {
    return ByteString.copyFromUtf8("sorcha ".repeat(500));
  }

  @Test
  void compressesOnlyIfItSavesATenth() {
    assertThat(Gzip.saves(1_000, 900)).isTrue();
    assertThat(Gzip.saves(1_000, 901)).isFalse();
    assertThat(Gzip.saves(9, 9)).isFalse();
    assertThat(Gzip.isWorthTrying(1_023)).isFalse();
    assertThat(Gzip.isWorthTrying(1_024)).isTrue();
  }

  private static boolean isWorthIt(GzipTrial trial, ByteString message) {
    return trial.decide(message, () -> GzipSections.ONE).isPresent();
  }

  @Test
  void repeatsAcrossSectionsDoNotMakeAMessageWorthCompressing() {
    byte[] secret = new byte[1_000];
    new Random(1).nextBytes(secret);
    ByteString twice = ByteString.copyFrom(secret).concat(ByteString.copyFrom(secret));

    assertThat(Gzip.isWorthIt(twice, GzipSections.ONE)).isTrue();
    assertThat(Gzip.isWorthIt(twice, new GzipSections(List.of(secret.length)))).isFalse();
  }

  @Test
  void sectionsAreOrdinaryGzipWhateverTheSizeOfTheWrites() throws Exception {
    byte[] text = "sorcha ".repeat(1_000).getBytes(StandardCharsets.US_ASCII);
    var sections = new GzipSections(List.of(1, 64, 128, 129, 6_999));
    var whole = new ByteArrayOutputStream();
    var inParts = new ByteArrayOutputStream();
    try (var first = new SectionedGzip(whole, sections);
        var second = new SectionedGzip(inParts, sections)) {
      first.write(text);
      for (int from = 0; from < text.length; from += 64) {
        second.write(text, from, Math.min(64, text.length - from));
      }
    }

    assertThat(inParts.toByteArray()).isEqualTo(whole.toByteArray());
    assertThat(Gzip.decoded(whole.toByteArray(), "gzip", text.length)).isEqualTo(text);
  }

  @Test
  void fragmentKeepsTheSectionsThatBeginWithinIt() {
    var sections = new GzipSections(List.of(100, 1_000, 1_500, 2_000));

    assertThat(sections.movedTo(1_020, 1_000, 2_000).starts()).containsExactly(520);
  }
}
