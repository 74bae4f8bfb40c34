package dev.sorcha.peer.net.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.net.keys.KeyFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** An authority whose revocation lists tests of other packages can pass on. */
public final class TestLists {

  private final TestCertificate root = TestCertificate.authority("CN=Root").selfSigned();

  public TestLists() throws Exception {}

  /** Opens the lists of a node that trusts this authority. */
  public SharedLists trustedIn(Path folder) throws IOException {
    return new SharedLists(folder, List.of(root.certificate()), () -> TestCertificate.NOW);
  }

  /** Returns a list as a peer sends it. One with more entries is newer. */
  public byte[] listOf(int entries) throws Exception {
    TestCertificate revoked = TestCertificate.node("CN=node").signedBy(root);
    var list = root.revoke(Collections.nCopies(entries, revoked).toArray(TestCertificate[]::new));
    return (KeyFiles.pem(list) + KeyFiles.pem(root.certificate())).getBytes(US_ASCII);
  }
}
