package dev.sorcha.peer.net.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The trust manager of all dials of a node. It asks the trust of the dial to which the connection
 * belongs, and refuses a connection of no known dial.
 */
final class DialTrust extends X509ExtendedTrustManager {

  private static final String NOT_DIALLED =
      "server certificate on a connection that this node did not dial";
  private static final String NO_CLIENTS =
      "client certificate on a connection that this node dialled";

  /** Weak keys: an engine without a handshake is dropped with its connection. */
  private final Map<SSLEngine, OpenTrust> dials = Collections.synchronizedMap(new WeakHashMap<>());

  /** Assigns a connection to the dial with this trust. */
  void expect(SSLEngine engine, OpenTrust trust) {
    dials.put(engine, trust);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    OpenTrust trust = dials.remove(engine);
    if (trust == null) {
      throw new CertificateException(NOT_DIALLED);
    }
    trust.checkServerTrusted(chain, authType, engine);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    throw new CertificateException(NO_CLIENTS);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException(NO_CLIENTS);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException(NOT_DIALLED);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw new CertificateException(NO_CLIENTS);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    throw new CertificateException(NOT_DIALLED);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
