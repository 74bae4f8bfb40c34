package dev.sorcha.peer.app.cli.run;

import dev.sorcha.peer.app.service.ServiceManager;
import dev.sorcha.peer.base.facts.Reloaded;
import dev.sorcha.peer.node.PeerNode;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP, which has two meanings: a service reloads its configuration, and a program ends
 * because its terminal was closed. The terminal tells them apart: the system detaches a process
 * from a closed one before it sends the signal.
 */
final class HangupHandler {

  private static final Logger LOG = LoggerFactory.getLogger(HangupHandler.class);

  /** 128 plus the number of SIGHUP, as the JVM's own handling. */
  private static final int EXIT_CODE = 129;

  private final AtomicReference<@Nullable PeerNode> running;
  private final ServiceManager service;
  private final boolean hadTerminal = hasTerminal();

  private HangupHandler(AtomicReference<@Nullable PeerNode> running, ServiceManager service) {
    this.running = running;
    this.service = service;
  }

  /**
   * Handles the signal from now on.
   *
   * @param running the node, once it has started
   */
  static void install(AtomicReference<@Nullable PeerNode> running, ServiceManager service) {
    HangupHandler hangup = new HangupHandler(running, service);
    Signals.on("HUP", hangup::received);
  }

  private synchronized void received() {
    if (hadTerminal && !hasTerminal()) {
      System.exit(EXIT_CODE);
    }
    PeerNode node = running.get();
    if (node == null) {
      LOG.warn("SIGHUP: ignored; the node is starting with the configuration that it has read");
      return;
    }
    service.reloading();
    try {
      report(node.reload());
    } finally {
      // Otherwise the manager would wait, and then end the node.
      service.ready(ServiceStatus.of(node).orElse(""));
    }
  }

  private static void report(Reloaded result) {
    result.mistakes().forEach(line -> LOG.error("configuration not reloaded: {}", line));
    for (Reloaded.Change change : result.changed()) {
      LOG.info("{}: {} instead of {}", change.key(), change.after(), change.before());
    }
    for (Reloaded.Change change : result.needRestart()) {
      LOG.warn("{}: {} needs a restart", change.key(), change.after());
    }
  }

  /** Whether this process has a controlling terminal. */
  private static boolean hasTerminal() {
    try (FileInputStream terminal = new FileInputStream("/dev/tty")) {
      return terminal.getFD().valid();
    } catch (IOException none) {
      return false;
    }
  }
}
