package dev.sorcha.peer.support;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Sets up the JDK's own TLS, for tests that play the other end of a connection. */
public final class TestTls {

  private TestTls() {}

  /** Returns a context that presents a certificate. Without managers, it has the JDK's trust. */
  public static SSLContext presenting(
      PrivateKey key, Certificate certificate, TrustManager... trust)
      throws IOException, GeneralSecurityException {
    // PKCS #12 would hash the password 20,000 times for each connection.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", key, new char[0], new Certificate[] {certificate});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), trust.length == 0 ? null : trust, null);
    return context;
  }
}
