package dev.sorcha.peer.net.keys;

import dev.sorcha.peer.net.keys.ServerCertificate.Held;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Offers a server's certificate, which can be replaced between two handshakes. A handshake that has
 * begun keeps the one that it chose, by its alias.
 */
final class ServerKey extends X509ExtendedKeyManager {

  private record Version(String alias, Held held) {}

  private volatile Version current;
  private volatile Version previous;

  ServerKey(Held held) {
    this.current = new Version("0", held);
    this.previous = current;
  }

  Held current() {
    return current.held();
  }

  synchronized void replace(Held held) {
    previous = current;
    current = new Version(Integer.toString(Integer.parseInt(previous.alias()) + 1), held);
  }

  private @Nullable Held of(String alias) {
    Version now = current;
    if (alias.equals(now.alias())) {
      return now.held();
    }
    Version before = previous;
    return alias.equals(before.alias()) ? before.held() : null;
  }

  private @Nullable String aliasFor(String keyType) {
    Version now = current;
    return keyType.equals(now.held().key().getAlgorithm()) ? now.alias() : null;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return aliasFor(keyType);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return aliasFor(keyType);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    String alias = aliasFor(keyType);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return null;
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return null;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    Held held = of(alias);
    return held == null ? null : held.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    Held held = of(alias);
    return held == null ? null : held.key();
  }
}
