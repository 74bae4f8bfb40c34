package dev.sorcha.peer.net.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The data that a line delivers, and the times. */
final class DelayLineTest {

  private final ManualTimer timer = new ManualTimer();
  private final AtomicBoolean open = new AtomicBoolean(true);
  private final Received received = new Received();

  private static final class Received implements DelayLine.Exit {
    private final StringBuilder text = new StringBuilder();
    private boolean ended;

    @Override
    public void bytes(ByteBuf bytes) {
      text.append(bytes.toString(StandardCharsets.US_ASCII));
      bytes.release();
    }

    @Override
    public void flush() {}

    @Override
    public void end() {
      ended = true;
    }
  }

  private DelayLine line(TcpModel tcp) {
    DelayLine line = new DelayLine(tcp, new SplittableRandom(7), timer, open::get, received);
    line.ready();
    return line;
  }

  private static ByteBuf bytes(String text) {
    return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
  }

  @Test
  void aPerfectLineDeliversAtOnce() {
    DelayLine line = line(TcpModel.PERFECT);

    line.send(bytes("one"), 0);
    line.end();

    assertThat(received.text.toString()).isEqualTo("one");
    assertThat(received.ended).isTrue();
  }

  @Test
  void delaysDataByTheLatencyBeforeTheEnd() {
    DelayLine line = line(new TcpModel(40, 0, 0));
    line.send(bytes("one"), 0);
    timer.advanceMillis(20);
    line.send(bytes("two"), 0);
    line.end();

    timer.advanceMillis(19.9);
    assertThat(received.text.toString()).isEmpty();
    timer.advanceMillis(0.2);
    assertThat(received.text.toString()).isEqualTo("one");
    timer.advanceMillis(20);
    assertThat(received.text.toString()).isEqualTo("onetwo");
    assertThat(received.ended).isTrue();
  }

  @Test
  void jitterKeepsTheOrder() {
    DelayLine line = line(new TcpModel(40, 40, 0));
    StringBuilder sent = new StringBuilder();
    for (int i = 0; i < 200; i++) {
      line.send(bytes(i + " "), 0);
      sent.append(i).append(' ');
      timer.advanceMillis(1);
    }

    timer.advanceMillis(80);

    assertThat(received.text.toString()).isEqualTo(sent.toString());
  }

  @Test
  void lostSegmentDelaysLaterOnes() {
    // Half of the segments are lost. The chance that none of 20 is lost is one in a million.
    DelayLine line = line(new TcpModel(10, 0, 0.5));
    String sent = "x".repeat(20 * TcpModel.SEGMENT_BYTES);
    line.send(bytes(sent), 0);

    timer.advanceMillis(10);
    int atOnce = received.text.length();
    assertThat(atOnce).isLessThan(sent.length());
    // The first time-out is 200 ms and the round trip.
    timer.advanceMillis(219);
    assertThat(received.text).hasSize(atOnce);
    timer.advanceMillis(3_600_000);
    assertThat(received.text.toString()).isEqualTo(sent);
  }

  @Test
  void deliversHeldDataAfterAnOutage() {
    DelayLine line = line(TcpModel.PERFECT);
    open.set(false);
    line.send(bytes("one"), 0);
    line.end();
    timer.advanceMillis(10_000);
    assertThat(received.text.toString()).isEmpty();

    open.set(true);
    // Retransmissions follow 0.2, 0.6, 1.4, 3, 6.2 and 12.6 s after the first transmission.
    timer.advanceMillis(2_599);
    assertThat(received.text.toString()).isEmpty();
    timer.advanceMillis(2);
    assertThat(received.text.toString()).isEqualTo("one");
    assertThat(received.ended).isTrue();
  }

  @Test
  void anExtraDelayAddsToTheLatency() {
    line(new TcpModel(40, 0, 0)).send(bytes("one"), 10_000_000);

    timer.advanceMillis(49.9);
    assertThat(received.text.toString()).isEmpty();
    timer.advanceMillis(0.2);
    assertThat(received.text.toString()).isEqualTo("one");
  }

  @Test
  void holdsDataUntilTheReceiverConnects() {
    DelayLine line =
        new DelayLine(TcpModel.PERFECT, new SplittableRandom(7), timer, open::get, received);
    line.send(bytes("one"), 0);
    assertThat(received.text.toString()).isEmpty();

    line.ready();

    assertThat(received.text.toString()).isEqualTo("one");
  }

  @Test
  void isFullAtAMebibyteAndEmptyAfterDiscard() {
    DelayLine line = line(new TcpModel(40, 0, 0));
    line.send(bytes("x".repeat(DelayLine.FULL_BYTES - 1)), 0);
    assertThat(line.isFull()).isFalse();
    line.send(bytes("x"), 0);
    assertThat(line.isFull()).isTrue();

    ByteBuf late = bytes("late");
    line.discard();
    line.send(late, 0);

    assertThat(line.isFull()).isFalse();
    assertThat(late.refCnt()).isZero();
    timer.advanceMillis(100);
    assertThat(received.text.toString()).isEmpty();
  }
}
