package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.FuzzTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/**
 * Packets of a router that answers NAT-PMP (first byte even) or PCP (odd). Each packet follows a
 * byte with its length. The router forwards a port that peers can use, or the node gives a reason.
 */
public final class RouterPackets implements FuzzTarget {

  private static final int PORT = 5001;
  private static final byte[] NONCE = new byte[Pcp.NONCE_BYTES];

  @Override
  public List<byte[]> examples() {
    String address = "0c" + "00800000" + "00000007" + "2c070707";
    String map = "10" + "00820000" + "00000007" + "13891389" + "00000e10";
    String pcp =
        "3c"
            + "02810000"
            + "00000e10"
            + "00000007"
            + "00".repeat(12 + 12)
            + "06000000"
            + "13891389"
            + "00000000000000000000ffff2c070707";
    return List.of(
        HexFormat.of().parseHex("00" + address + map),
        HexFormat.of().parseHex("00" + "08" + "0080000300000007"),
        HexFormat.of().parseHex("01" + pcp),
        HexFormat.of().parseHex("01" + "08" + "0080000100000000"));
  }

  @Override
  public void check(byte[] input) throws Exception {
    ByteBuffer packets = ByteBuffer.wrap(input);
    if (!packets.hasRemaining()) {
      return;
    }
    PortProtocol protocol =
        (packets.get() & 1) == 0
            ? new NatPmp((request, isAnswer) -> next(packets, isAnswer), PORT)
            : new Pcp(
                InetAddress.getLoopbackAddress(),
                (request, isAnswer) -> next(packets, isAnswer),
                PORT,
                NONCE);
    try {
      Forwarded made = protocol.forward();
      isUsable(made);
      protocol.remove();
    } catch (IOException refused) {
      assertThat(refused).hasMessageMatching("[\\x20-\\x7e]{1,100}");
    }
  }

  static void isUsable(Forwarded made) {
    assertThat(made.port()).isBetween(1, 65_535);
    assertThat(made.lifetime().isPositive()).isTrue();
    assertThat(made.outside().isAnyLocalAddress()).isFalse();
  }

  /** Skips other packets, as a socket does. */
  private static ByteBuffer next(ByteBuffer packets, Predicate<ByteBuffer> isAnswer)
      throws IOException {
    while (packets.hasRemaining()) {
      int length = Math.min(packets.get() & 0xff, packets.remaining());
      byte[] packet = new byte[length];
      packets.get(packet);
      ByteBuffer answer = ByteBuffer.wrap(Arrays.copyOf(packet, length));
      if (isAnswer.test(answer)) {
        return answer;
      }
    }
    throw new IOException("no answer");
  }
}
