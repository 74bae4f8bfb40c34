package dev.sorcha.peer.app.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.health.MachineRules;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
@EnabledOnOs(OS.LINUX)
final class ServiceManagerTest {

  private static final long PID = ProcessHandle.current().pid();

  @TempDir private Path folder = Path.of("");

  private static ServiceManager manager(String socket, String watchdog) {
    return ServiceManager.of(Map.of("NOTIFY_SOCKET", socket, "WATCHDOG_USEC", watchdog), PID);
  }

  @ParameterizedTest
  @ValueSource(strings = {"notify", "@"})
  void socketOfEitherKindReceivesMessagesInOrder(String kind) throws IOException {
    String address = (kind.equals("@") ? "@" : "") + folder.resolve("notify");
    try (NotifyListener listener = NotifyListener.open(address)) {
      ServiceManager manager = manager(address, "");
      manager.ready("online");
      manager.reloading();
      manager.ready("two\nlines");
      manager.alive("online");
      manager.stopping();

      assertThat(listener.messages())
          .satisfiesExactly(
              first -> assertThat(first).isEqualTo("READY=1\nSTATUS=online"),
              second -> assertThat(second).matches("RELOADING=1\nMONOTONIC_USEC=[0-9]+"),
              third -> assertThat(third).isEqualTo("READY=1\nSTATUS=two lines"),
              fourth -> assertThat(fourth).isEqualTo("STATUS=online"),
              fifth -> assertThat(fifth).isEqualTo("STOPPING=1\nSTATUS=stopping"));
    }
  }

  @Test
  void hangingProcessSendsNoHeartbeat() throws IOException {
    String address = folder.resolve("notify").toString();
    try (NotifyListener listener = NotifyListener.open(address)) {
      ServiceManager manager = manager(address, "20000000");
      Heartbeat.beat(manager, Optional::empty);
      assertThat(listener.messages()).isEmpty();

      Heartbeat.beat(manager, () -> Optional.of("online"));
      assertThat(listener.messages()).containsExactly("WATCHDOG=1\nSTATUS=online");
    }
  }

  @ParameterizedTest
  @CsvSource({"2000000, 1", "20000000, 4", "600000000, 4", "'', 30"})
  void heartbeatsComeAtLeastTwiceWithinTheTimeout(String micros, long seconds) {
    assertThat(Heartbeat.pause(manager("/run/none", micros)))
        .isEqualTo(Duration.ofSeconds(seconds));
  }

  @ParameterizedTest
  @ValueSource(longs = {15, 30, 60, 600})
  void hangShorterThanTheTimeoutNeverTripsTheWatchdog(long timeoutSeconds) {
    long timeout = timeoutSeconds * 1_000;
    long pause = Heartbeat.pause(manager("/run/none", timeout + "000")).toMillis();

    for (long start = 0; start < pause; start += 100) {
      assertThat(longestGap(pause, start, timeout - 1)).isLessThan(timeout);
      assertThat(longestGap(pause, start, timeout + 10_000)).isGreaterThan(timeout);
    }
  }

  /** Returns the longest time between two heartbeats around a hang. All times are milliseconds. */
  private static long longestGap(long pause, long hangStart, long hangLength) {
    long hangEnd = hangStart + hangLength;
    long longest = 0;
    long last = 0;
    for (long now = pause; last < hangEnd; now += pause) {
      Duration silence = Duration.ofMillis(now < hangEnd ? Math.max(0, now - hangStart) : 0);
      if (MachineRules.loop(silence).isEmpty()) {
        longest = Math.max(longest, now - last);
        last = now;
      }
    }
    return longest;
  }

  @ParameterizedTest
  @CsvSource({"30000000, 30000", "1, 0", "0, ", "-5, ", "x, ", "9223372036854775807, "})
  void watchdogIsReadInMicroseconds(String micros, Long millis) {
    assertThat(manager("/run/none", micros).watchdog().map(Duration::toMillis))
        .isEqualTo(Optional.ofNullable(millis));
  }

  @Test
  void watchdogOfAnotherProcessIsIgnored() {
    Map<String, String> environment =
        Map.of("NOTIFY_SOCKET", "/run/none", "WATCHDOG_USEC", "1000000", "WATCHDOG_PID", "1");
    assertThat(ServiceManager.of(environment, PID).watchdog()).isEmpty();
    assertThat(ServiceManager.of(environment, 1).watchdog()).contains(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "notify", "vsock:2:1234"})
  void otherAddressesMeanNoManager(String address) {
    assertThat(manager(address, "1000000").isPresent()).isFalse();
    assertThat(manager(address, "1000000").watchdog()).isEmpty();
  }

  @Test
  void missingSocketDoesNotStopTheNode() {
    manager(folder.resolve("none").toString(), "").ready("online");
  }
}
