package dev.sorcha.peer.net.network.authority;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the certificates that peers show, whether or not they are valid. Peers can connect
 * before the node has finished starting, so the first ones wait for the subscriber.
 */
public final class ShownCertificates {

  /** More than the peers that connect during a start. */
  private static final int MAX_WAITING = 256;

  /** Guarded by this. */
  private final List<X509Certificate> waiting = new ArrayList<>();

  /** Guarded by this. */
  private @Nullable Consumer<X509Certificate> subscriber;

  void add(X509Certificate certificate) {
    Consumer<X509Certificate> present;
    synchronized (this) {
      present = subscriber;
      if (present == null && waiting.size() < MAX_WAITING) {
        waiting.add(certificate);
      }
    }
    if (present != null) {
      present.accept(certificate);
    }
  }

  /** Sets the only subscriber. It runs on the threads of the sockets, and must not block. */
  public void subscribe(Consumer<X509Certificate> next) {
    List<X509Certificate> earlier;
    synchronized (this) {
      subscriber = next;
      earlier = List.copyOf(waiting);
      waiting.clear();
    }
    earlier.forEach(next);
  }
}
