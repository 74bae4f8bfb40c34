package dev.sorcha.peer.net.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InvitationTest {

  private static final Invitation INVITATION =
      new Invitation(
          "acme",
          new PeerId("a".repeat(64)),
          "0b".repeat(16),
          List.of(PeerAddress.parse("192.0.2.7:5001")),
          false);

  @Test
  void lostCharacterIsNeverTakenForANewerVersion() {
    String line = INVITATION.text();
    for (int i = 0; i < line.length(); i++) {
      String damaged = line.substring(0, i) + line.substring(i + 1);

      assertThatThrownBy(() -> Invitation.parse(damaged)).hasMessageContaining("the whole line");
    }
  }

  @Test
  void fileMayHaveAByteOrderMark() throws IOException {
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      byte[] file = ("\uFEFF" + INVITATION.text() + "\r\n").getBytes(charset);

      assertThat(Invitation.parse(Invitation.read(new ByteArrayInputStream(file), "file")))
          .isEqualTo(INVITATION);
    }
  }

  @Test
  void oversizedInputIsRefusedBeforeItsEnd() {
    ByteArrayInputStream large = new ByteArrayInputStream(new byte[1 << 20]);

    assertThatThrownBy(() -> Invitation.read(large, "standard input"))
        .hasMessageStartingWith("standard input is too large");
    assertThat(large.available()).isPositive();
  }
}
