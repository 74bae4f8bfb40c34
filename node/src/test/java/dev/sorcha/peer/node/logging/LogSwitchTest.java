package dev.sorcha.peer.node.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.sorcha.peer.api.service.admin.LogLevel;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class LogSwitchTest {

  private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
  private static final String NAME = "log.switch.test";

  private final Logger logger = (Logger) LoggerFactory.getLogger(NAME);
  private final List<Runnable> due = new ArrayList<>();
  private final LogSwitch level;

  LogSwitchTest() {
    logger.setLevel(Level.INFO);
    level = new LogSwitch(NAME, Clock.fixed(NOW, ZoneOffset.UTC), (time, task) -> due.add(task));
  }

  @Test
  void levelReturnsAfterItsTime() {
    assertThat(level.set("debug", Duration.ofMinutes(10)))
        .isEqualTo(new LogLevel("debug", "info", Optional.of(NOW.plusSeconds(600))));
    assertThat(logger.isDebugEnabled()).isTrue();

    due.getFirst().run();

    assertThat(level.now()).isEqualTo(new LogLevel("info", "info", Optional.empty()));
    assertThat(logger.isDebugEnabled()).isFalse();
  }

  @Test
  void latestChangeSetsTheEnd() {
    level.set("debug", Duration.ofMinutes(1));
    level.set("trace", Duration.ofMinutes(10));

    due.getFirst().run();
    assertThat(level.now().now()).isEqualTo("trace");
    due.getLast().run();
    assertThat(level.now().now()).isEqualTo("info");
  }

  @Test
  void initialLevelHasNoEnd() {
    level.set("debug", Duration.ofMinutes(1));

    assertThat(level.set("info", Duration.ofMinutes(1)).until()).isEmpty();
  }

  @Test
  void everyWordSetsItsLevel() {
    for (String word : LogLevel.WORDS) {
      assertThat(level.set(word, Duration.ofMinutes(1)).now()).isEqualTo(word);
    }
  }

  /** An embedding application may log with another library, or with none. */
  @Test
  void levelIsReadableWithoutLogback() throws Exception {
    List<URL> libraries = new ArrayList<>();
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!path.contains("logback")) {
        libraries.add(Path.of(path).toUri().toURL());
      }
    }
    try (URLClassLoader application =
        new URLClassLoader(libraries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object level =
          ((Supplier<?>)
                  application.loadClass(Application.class.getName()).getConstructor().newInstance())
              .get();

      assertThat(level).isEqualTo("off");
    }
  }

  /** Reads the level inside of its class loader. */
  public static final class Application implements Supplier<String> {
    @Override
    public String get() {
      return new LogSwitch().now().now();
    }
  }
}
