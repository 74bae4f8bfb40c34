package dev.sorcha.peer.net.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.Hosts;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Answers of STUN servers. An accepted one belongs to one request and has usable values. */
public final class StunAnswers implements FuzzTarget {

  private static final String ID = "000102030405060708090a0b";

  @Override
  public List<byte[]> examples() {
    return Stream.of(
            // XOR-MAPPED-ADDRESS with IPv4
            "0101000c2112a442" + ID + "002000080001a147e112a643",
            // MAPPED-ADDRESS, then OTHER-ADDRESS with IPv6
            "010100242112a442"
                + ID
                + "0001000800011389c0000207"
                + "802c0014000213892001000000000000000000000000abcd",
            // Error 300 with ALTERNATE-SERVER
            "011100142112a442" + ID + "0009000400000300" + "8023000800010d96c0000208")
        .map(HexFormat.of()::parseHex)
        .toList();
  }

  @Override
  public void check(byte[] input) {
    StunMessage.read(ByteBuffer.wrap(input))
        .ifPresent(read -> {
          assertThat(input).hasSizeLessThanOrEqualTo(StunMessage.MAX_BYTES);
          assertThat(read.answers(Arrays.copyOfRange(input, 8, StunMessage.HEADER_BYTES))).isTrue();
          if (!read.isSuccess()) {
            assertThat(read.error()).isBetween(300, 699);
          }
          Stream.of(read.mapped(), read.other(), read.alternate())
              .flatMap(Optional::stream)
              .forEach(
                  at -> assertThat(Hosts.isIpLiteral(Texts.literal(at.getAddress()))).isTrue());
        });
  }
}
