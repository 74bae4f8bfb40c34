package dev.sorcha.peer.client.internal;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Decides which certificates of a node's API are accepted. */
public final class Trust {

  private Trust() {}

  /**
   * Accepts certificates for the name in the address that are in the file or signed by one there.
   */
  public static SSLContext authorities(Path file) throws IOException {
    return context(managers(file).getTrustManagers());
  }

  /** Returns the same decision for a library that creates its own context. */
  public static TrustManagerFactory managers(Path file) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      int number = 0;
      for (Certificate certificate : read(file)) {
        store.setCertificateEntry(Integer.toString(number++), certificate);
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(store);
      return managers;
    } catch (GeneralSecurityException unusable) {
      throw new IOException(file + " cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  /**
   * Accepts only the first certificate in this file, whatever its names: the node itself has put
   * the file there.
   */
  public static SSLContext only(Path file) throws IOException {
    return context(new OneCertificate(read(file).iterator().next(), file));
  }

  /** The server has shown another certificate than the one that was expected. */
  public static final class OtherCertificate extends CertificateException {
    private static final long serialVersionUID = 1L;

    OtherCertificate(Path expected) {
      super("the node's certificate is not the one in " + expected);
    }
  }

  private static Collection<? extends Certificate> read(Path file) throws IOException {
    try {
      return CertificateFile.read(file);
    } catch (CertificateException unreadable) {
      throw new IOException(file + ": " + unreadable.getMessage(), unreadable);
    }
  }

  private static SSLContext context(TrustManager... managers) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers, null);
      return context;
    } catch (GeneralSecurityException defect) {
      throw new IllegalStateException(defect);
    }
  }

  /** Compares certificates byte by byte. The JDK adds no check of names to this kind of class. */
  private static final class OneCertificate extends X509ExtendedTrustManager {

    private final Certificate expected;
    private final Path file;

    OneCertificate(Certificate expected, Path file) {
      this.expected = expected;
      this.file = file;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      if (!chain[0].equals(expected)) {
        throw new OtherCertificate(file);
      }
    }

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String authType, @Nullable Socket socket)
        throws CertificateException {
      checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
        throws CertificateException {
      checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String authType, @Nullable Socket socket)
        throws CertificateException {
      checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
        throws CertificateException {
      checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
