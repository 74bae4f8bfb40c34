package dev.sorcha.peer.node.health;

import dev.sorcha.peer.net.keys.ServerCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state of the local listeners' certificate and token files. Health and metrics start before
 * the listeners, so it is empty at first.
 */
public final class ListenerFiles {

  private volatile Optional<ServerCertificate> certificate = Optional.empty();
  private volatile Supplier<List<String>> problems = List::of;

  /**
   * Sets the files of the open listeners.
   *
   * @param certificate empty if no listener uses TLS
   * @param problems describes the files that cannot be read
   */
  public void set(Optional<ServerCertificate> certificate, Supplier<List<String>> problems) {
    this.certificate = certificate;
    this.problems = problems;
  }

  public Optional<Instant> certificateUntil() {
    return certificate.map(ServerCertificate::until);
  }

  List<String> problems() {
    return problems.get();
  }
}
