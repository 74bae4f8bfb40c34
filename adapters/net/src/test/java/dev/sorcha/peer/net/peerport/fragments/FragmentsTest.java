package dev.sorcha.peer.net.peerport.fragments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.wire.link.Fragment;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fragments on a line with an unlimited buffer, in virtual time. */
final class FragmentsTest {

  private static final double NANOS = 1e9;
  private static final ByteString FRAME = randomBytes(1_000_000);

  private final List<ByteString> arrived = new ArrayList<>();
  private Reassembly receiver = new Reassembly();
  private long sentBytes;

  /** The longest time that another frame would have waited, once the line was measured. */
  private double longestQueueSeconds;

  private record Travelling(Fragment fragment, double confirmedAt) {}

  private static ByteString randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static PeerId peer(int number) {
    return new PeerId("%064x".formatted(number));
  }

  /** Sends until so many frames have arrived or the link drops. Returns the seconds it took. */
  private double send(int frames, int bytesPerSecond, double roundTrip, double dropsAt)
      throws ProtocolException {
    Fragmenter sender = new Fragmenter(receiver.interrupted());
    ArrayDeque<Travelling> line = new ArrayDeque<>();
    double now = 0;
    double freeAt = 0;
    int left = frames;
    while (arrived.size() < frames && now < dropsAt) {
      while (left > 0 && sender.hasRoom(Lane.BULK, 0)) {
        Fragment next = sender.next(Lane.BULK, FRAME, (long) (now * NANOS));
        left -= Fragmenter.isLast(next) ? 1 : 0;
        sentBytes += next.getData().size();
        freeAt = Math.max(freeAt, now) + (double) next.getData().size() / bytesPerSecond;
        line.add(new Travelling(next, freeAt + roundTrip));
      }
      longestQueueSeconds = Math.max(longestQueueSeconds, now > 15 ? freeAt - now : 0);
      Travelling first = line.remove();
      now = first.confirmedAt();
      receiver.add(first.fragment()).ifPresent(arrived::add);
      sender.onReceipts(1, 0, (long) (now * NANOS));
    }
    return now;
  }

  @ParameterizedTest
  @CsvSource({"4000, 2, 1", "8000, 0.6, 1", "8000, 0.02, 1", "1250000, 0.6, 40", "1250000, 2, 200"})
  @Tag("system")
  void fillsTheLineButKeepsItsQueueShort(int bytesPerSecond, double roundTrip, int frames)
      throws Exception {
    double seconds = send(frames, bytesPerSecond, roundTrip, Double.MAX_VALUE);

    assertThat(arrived).hasSize(frames).containsOnly(FRAME);
    assertThat((double) sentBytes / bytesPerSecond / seconds).isGreaterThan(0.8);
    assertThat(longestQueueSeconds).isLessThan(3.5);
  }

  @Test
  void fastLineSoonTakesWholeFrames() {
    Fragmenter sender = new Fragmenter(List.of());
    int roundTrips = 0;
    Fragment last = sender.next(Lane.BULK, FRAME, 0);
    while (last.getData().size() < FRAME.size() && roundTrips < 100) {
      sender.onReceipts(sender.hasRoom(Lane.BULK, 0) ? 0 : Integer.MAX_VALUE, 0, 0);
      roundTrips++;
      last = sender.next(Lane.BULK, FRAME, 0);
    }
    assertThat(roundTrips).isLessThan(40);
  }

  @ParameterizedTest
  @CsvSource({"0, 4", "4096, 4", "1024, 16", "1, 1024"})
  void firstWindowCountsFragmentsAfterCompression(int wireBytes, int fragments) {
    Fragmenter sender = new Fragmenter(List.of());
    int sent = 0;
    for (; sender.hasRoom(Lane.BULK, 0); sent++) {
      sender.next(Lane.BULK, FRAME, 0);
      sender.onWritten(wireBytes, 0);
    }
    assertThat(sent).isEqualTo(fragments);
  }

  @Test
  void frameThatAFastLineHasNotHashedBeginsAgainOnTheNextLink() throws Exception {
    Fragmenter sender = new Fragmenter(List.of());
    for (int round = 0; round < 2; round++) {
      Fragment last;
      do {
        last = sender.next(Lane.BULK, FRAME.substring(0, 80_000), 0);
      } while (!Fragmenter.isLast(last));
      sender.onReceipts(Integer.MAX_VALUE, 0, 0);
    }
    assertThat(sender.isLineFast()).isTrue();
    assertThat(receiver.add(sender.next(Lane.BULK, FRAME, 0))).isEmpty();

    send(1, 8_000, 0.6, Double.MAX_VALUE);

    assertThat(arrived).containsExactly(FRAME);
    assertThat(sentBytes).isEqualTo(FRAME.size());
  }

  @Test
  void frameContinuesAfterEveryDrop() throws Exception {
    InterruptedFrames interrupted = new InterruptedFrames();
    for (int link = 0; link < 3; link++) {
      send(1, 8_000, 0.6, 50);
      interrupted.keep(peer(1), receiver);
      receiver = new Reassembly();
      interrupted.restore(peer(1), receiver);
    }

    assertThat(arrived).containsExactly(FRAME);
    assertThat(sentBytes).isLessThan(FRAME.size() * 105L / 100);
    assertThat(receiver.bytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 4096", "2, 0"})
  void interruptedFrameBeginsAgainOnlyIfOtherLanesHaveDisplacedIt(int others, int offset)
      throws Exception {
    receiver.add(new Fragmenter(List.of()).next(Lane.BULK, FRAME, 0));
    for (int i = 0; i < others; i++) {
      receiver.add(fragment(100 + i, 9_000, 0, 2_000));
    }
    Fragmenter sender = new Fragmenter(receiver.interrupted());
    receiver.add(sender.next(Lane.PRIORITY, FRAME, 0));
    receiver.add(sender.next(Lane.ORDINARY, FRAME, 0));

    Fragment next = sender.next(Lane.BULK, FRAME, 0);

    assertThat(receiver.add(next)).isEmpty();
    assertThat(next.getOffset()).isEqualTo(offset);
  }

  @Test
  void interruptedFramesOfManyPeersAreBounded() throws Exception {
    InterruptedFrames interrupted = new InterruptedFrames();
    receiver.add(fragment(1, 1_000_000, 0, 900_000));
    for (int number = 0; number < 10; number++) {
      interrupted.keep(peer(number), receiver);
    }

    List<Integer> kept = new ArrayList<>();
    for (int number = 0; number < 10; number++) {
      Reassembly link = new Reassembly();
      interrupted.restore(peer(number), link);
      kept.addAll(link.bytes() > 0 ? List.of(number) : List.of());
    }
    assertThat(kept).containsExactly(6, 7, 8, 9);
  }

  @Test
  void peerThatCompletesNoFrameHoldsOnlyFour() throws Exception {
    for (int key = 0; key < 100; key++) {
      receiver.add(fragment(key, 1_000_000, 0, 2_000));
    }
    assertThat(receiver.bytes()).isEqualTo(4 * 2_000);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, size",
    "2000000, 0, 2000, size",
    "9000, 2001, 2000, offset",
    "9000, -1, 2000, offset",
    "9000, 2000, 1, data",
    "3000, 2000, 2000, data",
    "1000, 2000, 0, data"
  })
  void refusesAFragmentThatDoesNotFit(int size, int offset, int length, String field)
      throws Exception {
    receiver.add(fragment(1, 9_000, 0, 2_000));

    assertThatThrownBy(() -> receiver.add(fragment(1, size, offset, length)))
        .isInstanceOf(ProtocolException.class)
        .hasMessageStartingWith("fragment " + field);
  }

  private static Fragment fragment(long key, int size, int offset, int length) {
    return Fragment.newBuilder()
        .setKey(key)
        .setSize(size)
        .setOffset(offset)
        .setData(FRAME.substring(0, length))
        .build();
  }
}
