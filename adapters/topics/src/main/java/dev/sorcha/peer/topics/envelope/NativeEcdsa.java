package dev.sorcha.peer.topics.envelope;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import dev.sorcha.peer.core.model.TxId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;

/** Makes and checks signatures with AWS-LC. The provider is not installed in the JVM. */
record NativeEcdsa(Provider provider, PublicKey key) {
  private static final String PROPERTY_PREFIX = "com.amazon.corretto.crypto.provider.";
  private static final Optional<Provider> PROVIDER = load();

  /** Only this class names the library, so that its absence is an error that can be caught. */
  private static final class Library {
    static Optional<Provider> provider() {
      var provider = AmazonCorrettoCryptoProvider.INSTANCE;
      return provider.getLoadingError() == null ? Optional.of(provider) : Optional.empty();
    }
  }

  private static Optional<Provider> load() {
    try {
      boolean isSupported =
          "Linux".equals(System.getProperty("os.name"))
              && "amd64".equals(System.getProperty("os.arch"));
      return isSupported && (Boolean.getBoolean(PROPERTY_PREFIX + "useExternalLib") || canUnpack())
          ? Library.provider()
          : Optional.empty();
    } catch (IOException | LinkageError | RuntimeException unavailable) {
      return Optional.empty();
    }
  }

  /** The provider would leave its library behind in a folder that is mounted noexec. */
  private static boolean canUnpack() throws IOException {
    String folder =
        System.getProperty(
            PROPERTY_PREFIX + "tmpdir", System.getProperty("java.io.tmpdir", "/tmp"));
    Path probe = Files.createTempFile(Path.of(folder), "sorcha-peer-", ".probe");
    try {
      return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
    } finally {
      Files.delete(probe);
    }
  }

  /** Returns empty if the library does not load on this platform, or does not take the key. */
  static Optional<NativeEcdsa> of(byte[] encodedKey) {
    if (PROVIDER.isEmpty()) {
      return Optional.empty();
    }
    Provider provider = PROVIDER.get();
    try {
      return Optional.of(
          new NativeEcdsa(
              provider,
              KeyFactory.getInstance("EC", provider)
                  .generatePublic(new X509EncodedKeySpec(encodedKey))));
    } catch (GeneralSecurityException | RuntimeException unsupported) {
      return Optional.empty();
    }
  }

  /** Returns a signer of hashes, which is empty in the same cases as the result of {@link #of}. */
  static Optional<Signature> signerOf(PrivateKey key) {
    if (PROVIDER.isEmpty()) {
      return Optional.empty();
    }
    try {
      Signature signer = Signature.getInstance("NONEwithECDSA", PROVIDER.get());
      signer.initSign(key);
      return Optional.of(signer);
    } catch (GeneralSecurityException | RuntimeException unsupported) {
      return Optional.empty();
    }
  }

  boolean accepts(TxId hash, byte[] signature) {
    try {
      Signature verifier = Signature.getInstance("NONEwithECDSA", provider);
      verifier.initVerify(key);
      verifier.update(hash.toBytes());
      return verifier.verify(signature);
    } catch (GeneralSecurityException | RuntimeException malformed) {
      return false;
    }
  }
}
