package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * Invitations, as they were pasted, and with the right checksum. An accepted one is written and
 * read again unchanged.
 */
public final class Invitations implements FuzzTarget {

  private static final Invitation VALID =
      new Invitation(
          "acme",
          new PeerId("a".repeat(64)),
          "0b".repeat(16),
          List.of(PeerAddress.parse("192.0.2.7:5001"), PeerAddress.parse("[2001:db8::7]:5001")),
          false);

  @Override
  public List<byte[]> examples() {
    String text = VALID.text();
    byte[] content = Base64.getUrlDecoder().decode(text.substring(text.indexOf(':') + 1));
    return List.of(
        text.getBytes(StandardCharsets.UTF_8),
        ("\u201c" + text.substring(0, 40) + "\n" + text.substring(40) + "\u201d")
            .getBytes(StandardCharsets.UTF_8),
        Arrays.copyOf(content, content.length - 4));
  }

  @Override
  public void check(byte[] input) throws Exception {
    read(new String(input, StandardCharsets.UTF_8));
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    digest.update("acme".getBytes(StandardCharsets.UTF_8));
    digest.update(input);
    byte[] complete = Arrays.copyOf(input, input.length + 4);
    System.arraycopy(digest.digest(), 0, complete, input.length, 4);
    read("acme:" + Base64.getUrlEncoder().withoutPadding().encodeToString(complete));
  }

  private static void read(String line) {
    Invitation read;
    try {
      read = Invitation.parse(line);
    } catch (IllegalArgumentException refused) {
      assertThat(refused).hasMessageMatching("[\\x20-\\x7e]{1,200}");
      return;
    }
    assertThat(read.addresses()).hasSizeBetween(1, Invitation.MAX_ADDRESSES);
    assertThat(Invitation.parse(read.text())).isEqualTo(read);
  }
}
