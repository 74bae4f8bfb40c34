package dev.sorcha.peer.net.peerport.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.memory.ByteBudget;
import dev.sorcha.peer.wire.sockets.TightFrames;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import org.junit.jupiter.api.Test;

final class RequestBytesTest {

  private ByteBudget budget = new ByteBudget(10_000);
  private long nanos;
  private final PeerMemory memory = new PeerMemory(100_000, () -> 0, () -> nanos);

  private EmbeddedChannel sends(int bytes) {
    EmbeddedChannel connection = new EmbeddedChannel(new RequestBytes(budget, memory));
    connection.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytes])));
    return connection;
  }

  @Test
  void stalledRequestGivesWayToOtherPeers() {
    budget = new ByteBudget(100_000);
    EmbeddedChannel stalled = sends(60_000);
    assertThat(memory.held()).isEqualTo(budget.held());
    nanos += 1_000;

    memory.holder(() -> 50_000, () -> {}).update();

    assertThat(stalled.isOpen()).isFalse();
    assertThat(budget.held()).isZero();
    assertThat(memory.held()).isEqualTo(50_000);
    stalled.finishAndReleaseAll();
  }

  @Test
  void requestAboveTheSharedBudgetGets503() {
    EmbeddedChannel first = sends(8_000);
    assertThat(first.isOpen()).isTrue();

    EmbeddedChannel second = sends(3_000);

    FullHttpResponse answer = second.readOutbound();
    assertThat(answer.status().code()).isEqualTo(503);
    assertThat(second.isOpen()).isFalse();
    assertThat(budget.held()).isEqualTo(8_000 + TightFrames.PART_BYTES);
    first.finishAndReleaseAll();
    assertThat(sends(9_000).isOpen()).isTrue();
  }
}
