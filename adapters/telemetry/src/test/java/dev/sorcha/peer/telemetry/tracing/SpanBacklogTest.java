package dev.sorcha.peer.telemetry.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class SpanBacklogTest {

  private final Logger logger = (Logger) LoggerFactory.getLogger(SpanBacklog.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final SpanBacklog backlog = new SpanBacklog("http://collector", 3);

  @BeforeEach
  void listen() {
    lines.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(lines);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(lines);
  }

  private List<String> said() {
    return lines.list.stream().map(ILoggingEvent::getMessage).toList();
  }

  @Test
  void fullBacklogDropsSpansAndLogsOnce() {
    for (int i = 0; i < 3; i++) {
      assertThat(backlog.enters()).isTrue();
    }
    for (int i = 0; i < 5; i++) {
      assertThat(backlog.enters()).isFalse();
    }

    assertThat(backlog.dropped()).isEqualTo(5);
    assertThat(said()).containsExactly("spans-dropped");
    backlog.left(1);
    assertThat(backlog.enters()).isTrue();
    assertThat(backlog.enters()).isFalse();
  }

  @Test
  void collectorFailureAndRecoveryAreLoggedOnce() {
    for (int i = 0; i < 4; i++) {
      backlog.refused(10, "refused");
    }
    assertThat(said()).containsExactly("spans-not-exported");
    backlog.taken(7);
    backlog.taken(7);
    backlog.refused(1, "again");

    assertThat(said())
        .containsExactly("spans-not-exported", "spans-exported-again", "spans-not-exported");
    assertThat(backlog.refused()).isEqualTo(41);
    assertThat(backlog.exported()).isEqualTo(14);
  }
}
