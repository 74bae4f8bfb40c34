package dev.sorcha.peer.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.joran.spi.JoranException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class LogSetupTest {

  @ParameterizedTest
  @CsvSource({
    "'', info",
    "' ', info",
    "INFO, info",
    "warning, warn",
    "Warn, warn",
    "Information, info",
    "off, off",
    "none, off",
    "trace, trace"
  })
  void acceptsLevelNamesOfOtherLoggers(String text, String level) {
    assertThat(LogSetup.level(text)).contains(level);
  }

  @ParameterizedTest
  @CsvSource({"quiet", "3", "warn;"})
  void unknownLevelIsRefused(String text) {
    assertThat(LogSetup.level(text)).isEmpty();
  }

  /** Logback would use such a file to configure an application that embeds a node. */
  @Test
  void resourcesHaveNoConfigurationThatLogbackFindsByItself() {
    assertThat(Path.of("src", "main", "resources", "logback.xml")).doesNotExist();
  }

  /** gRPC reports each stream of a dead link with a stack trace; the node reports the peer. */
  @Test
  void streamsOfDeadLinksAreNotLogged() throws JoranException {
    LoggerContext program = new LoggerContext();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(program);
    configurator.doConfigure(LogSetup.class.getResource("logback.xml"));

    assertThat(program.getLogger("io.grpc.netty.NettyServerHandler").isErrorEnabled()).isFalse();
    assertThat(program.getLogger("io.grpc.internal.ManagedChannelImpl").isWarnEnabled()).isTrue();
    program.stop();
  }

  @Test
  void warningOfALibraryIsOneLine() {
    String said = cause("io.grpc.internal.ManagedChannelImpl", Level.WARN);

    assertThat(said)
        .isEqualTo("(IllegalStateException: no name; UnknownHostException: first.test x)");
  }

  @Test
  void stackTraceInATextIsCut() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    LoggingEvent event =
        new LoggingEvent(
            "test",
            context.getLogger("io.grpc.internal.ManagedChannelImpl"),
            Level.WARN,
            "no name: first.test\n\tat java.net.InetAddress",
            null,
            null);

    assertThat(new LogMessage().convert(event)).isEqualTo("no name: first.test");
  }

  @Test
  void errorAndOwnWarningHaveAStackTrace() {
    assertThat(cause("org.eclipse.jetty", Level.ERROR)).contains("\n\tat ");
    assertThat(cause("dev.sorcha.peer.node.engine.EffectDispatcher", Level.WARN))
        .contains("\n\tat ");
  }

  private static String cause(String logger, Level level) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    Exception thrown =
        new IllegalStateException("no name", new java.net.UnknownHostException("first.test\n  x"));
    LogCause converter = new LogCause();
    converter.start();
    return converter.convert(
        new LoggingEvent("test", context.getLogger(logger), level, "message", thrown, null));
  }
}
