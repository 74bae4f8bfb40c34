package dev.sorcha.peer.base.memory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Measures the memory of this process. */
public final class ProcessMemory {

  private static final Path STATUS = Path.of("/proc/self/status");

  private ProcessMemory() {}

  /** Returns the resident memory, or else the memory that the JVM has committed. */
  public static long bytes() {
    return residentBytes().orElseGet(ProcessMemory::committedBytes);
  }

  /** Returns the resident memory; empty on systems other than Linux. */
  public static OptionalLong residentBytes() {
    try {
      // The line is "VmRSS:    123456 kB", where a kB is 1,024 bytes.
      return Files.readAllLines(STATUS, StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith("VmRSS:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1_024)
          .findFirst();
    } catch (IOException notLinux) {
      return OptionalLong.empty();
    }
  }

  /** Returns the memory that the JVM has committed, which excludes that of native libraries. */
  public static long committedBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    return memory.getHeapMemoryUsage().getCommitted()
        + memory.getNonHeapMemoryUsage().getCommitted();
  }
}
