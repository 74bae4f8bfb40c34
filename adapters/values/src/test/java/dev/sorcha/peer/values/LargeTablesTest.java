package dev.sorcha.peer.values;

import static dev.sorcha.peer.values.Samples.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What large tables cost the others. The worker runs on the test's thread. */
final class LargeTablesTest {

  private static final String LARGE = "x".repeat(1_000_000);

  @AutoClose private final ValuesNode node;

  LargeTablesTest(@TempDir Path folder) throws Exception {
    node = new ValuesNode(folder, 1 << 20);
  }

  private Write.Result write(String by, String topic, boolean replaces, List<Entry> entries) {
    return node.write(new Write(topic, replaces, entries, 0, false, by)).resultNow();
  }

  private static List<Entry> entries(int count, String value) {
    return IntStream.range(0, count).mapToObj(i -> entry("%04d".formatted(i), value)).toList();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void addingKeysDoesNotReadALargeValueOfAnotherTable() throws Exception {
    write("till", "prices", true, entries(1, ""));
    write("cache", "logo", true, entries(1, LARGE));
    long before = bytesRead();

    assertThat(write("till", "prices", false, entries(1_000, "1"))).isInstanceOf(Write.Done.class);

    assertThat(bytesRead() - before).isLessThan(LARGE.length());
  }

  private static long bytesRead() throws IOException {
    String line = Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst();
    return Long.parseLong(line.substring("rchar: ".length()));
  }

  @Test
  void aRefusedChangeBuildsNoMoreThanARefusedSnapshot() {
    write("till", "prices", true, List.of());
    List<Entry> escaped = entries(8, "\1".repeat(30_000));

    long bySnapshot = allocatedByRefusal(true, escaped);

    assertThat(allocatedByRefusal(false, escaped)).isLessThan(bySnapshot * 3 / 2);
  }

  private long allocatedByRefusal(boolean replaces, List<Entry> entries) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThat(write("till", "prices", replaces, entries)).isInstanceOf(Write.TooLarge.class);
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  @Tag("system")
  void anApplicationKeepsItsShareAfterAnotherHasFilledTheCommonRoom() {
    write("till", "prices", true, entries(1, "250"));
    for (int i = 0; i < 33; i++) {
      assertThat(write("cache", "cache." + i, true, entries(1, LARGE)))
          .isInstanceOf(Write.Done.class);
    }
    node.restart("*");

    assertThat(write("cache", "cache.33", true, entries(1, LARGE)))
        .isInstanceOf(Write.TooLarge.class);
    assertThat(write("till", "prices", false, entries(1, LARGE))).isInstanceOf(Write.Done.class);
  }
}
