package dev.sorcha.peer.support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs openssl, an independent check of keys and IDs. */
public final class OpenSsl {

  private OpenSsl() {}

  /** A key, its certificate and the derived ID, all made by openssl. */
  public record Identity(File key, File certificate, String id) {}

  public static boolean isThere() {
    return Command.isInstalled("openssl");
  }

  public static Identity identity(Path folder) throws IOException {
    Files.createDirectories(folder);
    Path key = folder.resolve("seed.key");
    Path certificate = folder.resolve("seed.crt");
    run(
        "req",
        "-x509",
        "-newkey",
        "ec",
        "-pkeyopt",
        "ec_paramgen_curve:prime256v1",
        "-nodes",
        "-keyout",
        key.toString(),
        "-out",
        certificate.toString(),
        "-days",
        "30",
        "-subj",
        "/CN=seed");
    Path publicKey = folder.resolve("seed.pub");
    Path der = folder.resolve("seed.der");
    run("x509", "-in", certificate.toString(), "-pubkey", "-noout", "-out", publicKey.toString());
    run("pkey", "-pubin", "-in", publicKey.toString(), "-outform", "DER", "-out", der.toString());
    String digest = run("dgst", "-sha256", "-r", der.toString());
    return new Identity(key.toFile(), certificate.toFile(), digest.substring(0, 64));
  }

  /** Runs a command and returns its output. */
  public static String run(String... arguments) throws IOException {
    Command.Ended ended = Command.of("openssl", List.of(arguments)).run();
    if (ended.exitCode() != 0) {
      throw new IOException("openssl " + List.of(arguments) + ": " + ended.output());
    }
    return ended.output();
  }
}
