package dev.sorcha.peer.app.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.PipedReader;
import java.io.PipedWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DemoKeysTest {

  private static List<DemoKey> taken(DemoKeys keys, int count) {
    List<DemoKey> taken = new ArrayList<>();
    await()
        .until(() -> {
          keys.next().ifPresent(taken::add);
          return taken.size() == count;
        });
    return taken;
  }

  @Test
  void eachKeyIsOneCommandAndTheOthersAreNone() throws Exception {
    try (PipedWriter typing = new PipedWriter()) {
      DemoKeys keys = DemoKeys.from(new PipedReader(typing)::read);

      typing.write("k p\nhxf\u001b[Ao+tq");
      typing.flush();

      assertThat(taken(keys, 8)).containsExactly(DemoKey.values());
      assertThat(keys.next()).isEmpty();
    }
  }

  @Test
  void endedInputGivesNoKeys() throws Exception {
    PipedWriter typing = new PipedWriter();
    DemoKeys keys = DemoKeys.from(new PipedReader(typing)::read);
    typing.write("q");
    typing.close();

    assertThat(taken(keys, 1)).containsExactly(DemoKey.QUIT);
    assertThat(keys.next()).isEmpty();
    assertThat(DemoKeys.none().next()).isEmpty();
  }

  @Test
  @Tag("system")
  void dropsKeysWhileTooManyWait() throws Exception {
    try (PipedWriter typing = new PipedWriter()) {
      DemoKeys keys = DemoKeys.from(new PipedReader(typing, 1_000)::read);
      typing.write("+".repeat(100) + "q");
      typing.flush();

      assertThat(taken(keys, 16)).containsOnly(DemoKey.ADD);
    }
  }

  @Test
  void closedTerminalEndsTheKeys() throws Exception {
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    CountDownLatch read = new CountDownLatch(1);
    Thread.setDefaultUncaughtExceptionHandler((_, problem) -> uncaught.add(problem));
    try {
      AtomicReference<Thread> reader = new AtomicReference<>();
      DemoKeys.from(() -> {
        reader.set(Thread.currentThread());
        read.countDown();
        throw new IllegalStateException("Terminal has been closed");
      });
      assertThat(read.await(20, TimeUnit.SECONDS)).isTrue();
      await().until(() -> Optional.ofNullable(reader.get()).filter(Thread::isAlive).isEmpty());
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
    assertThat(uncaught).isEmpty();
  }

  @Test
  void theHelpNamesEveryKey() {
    assertThat(DemoKey.help())
        .isEqualTo("k kill  p cut  h heal  f block  o offline  + add  t trace  q quit");
    assertThat(DemoKey.help(key -> key == DemoKey.KILL ? "elm" : "")).startsWith("k kill elm  p");
    assertThat(DemoKey.of('K')).isEqualTo(Optional.empty());
  }
}
