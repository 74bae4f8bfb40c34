package dev.sorcha.peer.app.cli.terminal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Stops a command that prints continuously when the reader of its output has exited, such as {@code
 * head -n 1}.
 *
 * <p>Java notices a closed pipe only at the next write. POSIX {@code poll} reports it at once.
 */
public final class OutputPipe {

  private static final long PAUSE_MILLIS = 500;
  private static final int STANDARD_OUTPUT = 1;

  /** In {@code poll.h} of Linux and macOS. */
  private static final short POLLERR = 8;

  /** A closed socket reports this instead, and so does a closed pipe on macOS. */
  private static final short POLLHUP = 16;

  private OutputPipe() {}

  /**
   * Starts a thread that runs {@code end} once when standard output is closed. The caller
   * interrupts the thread.
   */
  public static Thread whenClosed(Runnable end) {
    return Thread.ofVirtual()
        .name("output-pipe")
        .start(() -> {
          try {
            while (!isBroken()) {
              Thread.sleep(PAUSE_MILLIS);
            }
            end.run();
          } catch (InterruptedException overBefore) {
            // The command has finished.
          }
        });
  }

  /**
   * Whether the reader of standard output has closed it; false if the system does not report it.
   */
  @SuppressWarnings("restricted")
  public static boolean isBroken() {
    Linker linker = Linker.nativeLinker();
    try (Arena arena = Arena.ofConfined()) {
      MethodHandle poll =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("poll"),
              FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      // struct pollfd { int fd; short events; short revents; }
      MemorySegment descriptor = arena.allocate(8, 4);
      descriptor.set(JAVA_INT, 0, STANDARD_OUTPUT);
      int ready = (int) poll.invokeExact(descriptor, 1L, 0);
      return ready > 0 && (descriptor.get(JAVA_SHORT, 6) & (POLLERR | POLLHUP)) != 0;
    } catch (Throwable otherSystem) {
      return false;
    }
  }
}
