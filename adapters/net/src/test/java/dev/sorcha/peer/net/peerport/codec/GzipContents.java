package dev.sorcha.peer.net.peerport.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Compressed content. It never inflates beyond the limit, and what was compressed returns. */
public final class GzipContents implements FuzzTarget {

  private static final int MAX_BYTES = 10_000;

  @Override
  public List<byte[]> examples() {
    byte[] text = "sorcha ".repeat(300).getBytes(StandardCharsets.UTF_8);
    byte[] one = Gzip.compressed(text);
    byte[] two = new byte[2 * one.length];
    System.arraycopy(one, 0, two, 0, one.length);
    System.arraycopy(one, 0, two, one.length, one.length);
    return List.of(one, two, Gzip.compressed(new byte[0]), Gzip.compressed(new byte[100_000]));
  }

  @Override
  public void check(byte[] input) throws Exception {
    try {
      byte[] inflated = Gzip.decoded(input, "gzip", MAX_BYTES);
      assertThat(inflated).hasSizeLessThanOrEqualTo(MAX_BYTES);
    } catch (MalformedMessageException refused) {
      assertThat(refused.detail()).hasSizeLessThan(LinkMessages.MAX_DETAIL);
    }
    assertThat(Gzip.decoded(Gzip.compressed(input), "gzip", input.length)).isEqualTo(input);
  }
}
