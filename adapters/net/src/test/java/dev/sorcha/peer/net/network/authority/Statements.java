package dev.sorcha.peer.net.network.authority;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.boundary.Removal;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.OwnCertificate;
import dev.sorcha.peer.support.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * Removals of members. As it stands, no input is accepted: only the authority can sign. The same
 * bytes with its signature are accepted only as a whole statement.
 */
public final class Statements implements FuzzTarget {

  private static final PeerId MEMBER = new PeerId("b".repeat(64));
  private static final Base64.Encoder TO_TEXT = Base64.getUrlEncoder().withoutPadding();

  private final KeyPair key;
  private final StatementStore store;

  public Statements() throws Exception {
    key = KeyFiles.newKey();
    store =
        StatementStore.open("acme", OwnCertificate.issue(key.getPrivate()), Path.of("no-folder"));
  }

  @Override
  public List<byte[]> examples() throws Exception {
    return List.of(
        textOf("laptop stolen"),
        textOf(Removal.replacedBy(MEMBER)),
        textOf(""),
        Removals.sign(key.getPrivate(), "other", MEMBER, "lab", "", Instant.EPOCH)
            .signed()
            .getBytes(StandardCharsets.UTF_8));
  }

  private byte[] textOf(String reason) throws Exception {
    String signed =
        Removals.sign(key.getPrivate(), "acme", MEMBER, "lab-2", reason, Instant.EPOCH).signed();
    return Base64.getUrlDecoder().decode(signed.substring(0, signed.indexOf('.')));
  }

  @Override
  public void check(byte[] input) throws Exception {
    assertThat(store.verified(new String(input, StandardCharsets.UTF_8))).isEmpty();
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key.getPrivate());
    signature.update(input);
    String signed = TO_TEXT.encodeToString(input) + "." + TO_TEXT.encodeToString(signature.sign());
    Statement.removalsIn(store.verified(signed).stream().toList())
        .forEach(removal -> {
          assertThat(removal.signed()).isEqualTo(signed).hasSizeLessThanOrEqualTo(2_000);
          removal
              .successor()
              .ifPresent(next -> assertThat(removal.reason()).containsIgnoringCase(next.hex()));
        });
  }
}
