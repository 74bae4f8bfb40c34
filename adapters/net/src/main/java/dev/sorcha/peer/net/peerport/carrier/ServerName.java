package dev.sorcha.peer.net.peerport.carrier;

import dev.sorcha.peer.core.model.Hosts;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Sends the dialled name in the TLS handshake (SNI), so that a load balancer can route by it. */
public final class ServerName {

  private ServerName() {}

  /** Returns a context that sends the host, unless RFC 6066 does not allow it as a name. */
  public static SslContext sending(String host, SslContext context) {
    if (Hosts.isIpLiteral(host)) {
      return context;
    }
    SNIHostName name;
    try {
      name = new SNIHostName(host.endsWith(".") ? host.substring(0, host.length() - 1) : host);
    } catch (IllegalArgumentException notAHostName) {
      return context;
    }
    return new DelegatingSslContext(context) {
      @Override
      protected void initEngine(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(name));
        engine.setSSLParameters(parameters);
      }
    };
  }
}
