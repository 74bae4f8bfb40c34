package dev.sorcha.peer.node.lifetime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Silences the errors that faults make the nodes log, unless {@code -Dlog} names a level. */
final class QuietNodes implements BeforeEachCallback, AfterEachCallback {

  private static final Logger NODE_LOG = (Logger) LoggerFactory.getLogger("dev.sorcha.peer");
  private static final Logger EVENT_LOG =
      (Logger) LoggerFactory.getLogger("dev.sorcha.peer.node.metrics.EventLog");

  private @Nullable Level nodeLevel;
  private @Nullable Level eventLevel;

  @Override
  public void beforeEach(ExtensionContext context) {
    nodeLevel = NODE_LOG.getLevel();
    eventLevel = EVENT_LOG.getLevel();
    silence();
  }

  static void silence() {
    NODE_LOG.setLevel(Level.toLevel(System.getProperty("log"), Level.OFF));
    EVENT_LOG.setLevel(NODE_LOG.getLevel());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    NODE_LOG.setLevel(nodeLevel);
    EVENT_LOG.setLevel(eventLevel);
  }
}
