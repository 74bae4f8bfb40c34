package durable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The one key that the servers of a trial present to each other, and trust. */
final class SelfSignedKey {

  static final String PASSWORD = "benchmark";

  private SelfSignedKey() {}

  /** Writes a PKCS #12 file with a key and a certificate for 127.0.0.1, and returns its path. */
  static Path create(Path dir) throws IOException, InterruptedException {
    Path file = dir.resolve("keys.p12");
    Server.run(
        dir,
        List.of(
            System.getProperty("java.home") + "/bin/keytool",
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=benchmark",
            "-ext",
            "san=ip:127.0.0.1",
            "-storepass",
            PASSWORD,
            "-keystore",
            file.toString()));
    return file;
  }
}
