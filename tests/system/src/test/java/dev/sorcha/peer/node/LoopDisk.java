package dev.sorcha.peer.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Command;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A small ext4 file system in a file that simulates a power cut: unsynced data is lost. Needs Linux
 * and root.
 */
final class LoopDisk implements AutoCloseable {

  /** EXT4_IOC_SHUTDOWN, in Linux since 4.11. */
  private static final long SHUTDOWN = 0x8004587DL;

  /** Stops at once, without writing the journal in memory. */
  private static final int NO_LOG_FLUSH = 2;

  private final MachineTurn turn = MachineTurn.take();
  private final Path image;
  private final Path mountPoint;

  private LoopDisk(Path image, Path mountPoint) {
    this.image = image;
    this.mountPoint = mountPoint;
  }

  /** Returns the missing requirement; empty if the disk can be created. */
  static Optional<String> missing() throws IOException {
    if (!System.getProperty("os.name").equals("Linux")) {
      return Optional.of("this is not Linux");
    }
    if (!Files.exists(Path.of("/dev/loop-control"))) {
      return Optional.of("there are no loop devices here");
    }
    if (!Command.of("id", "-u").run().output().strip().equals("0")) {
      return Optional.of("mounting needs root");
    }
    return Command.of("which", "mkfs.ext4", "mount", "umount").run().exitCode() == 0
        ? Optional.empty()
        : Optional.of("mkfs.ext4 or mount was not found");
  }

  /** Creates a disk of this size below a folder and mounts it. */
  static LoopDisk make(Path folder, long bytes) throws IOException {
    Path image = folder.resolve("disk.img");
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(bytes);
    }
    must("mkfs.ext4", "-q", "-F", image.toString());
    LoopDisk disk = new LoopDisk(image, Files.createDirectory(folder.resolve("disk")));
    disk.mount();
    return disk;
  }

  /** Returns the mount point. */
  Path folder() {
    return mountPoint;
  }

  private void mount() throws IOException {
    must("mount", "-o", "loop", image.toString(), mountPoint.toString());
  }

  /**
   * Cuts the power. After this returns, writes fail with an I/O error. The cut takes 2 to 12 ms,
   * during which a pending {@code fdatasync} may return success without writing: in 31 of 300 cuts
   * under a program that only appends and syncs (Linux 6.18; jbd2 does not check whether a
   * completed transaction was aborted).
   */
  @SuppressWarnings("restricted")
  void cut() {
    Linker linker = Linker.nativeLinker();
    MethodHandle open =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("open"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    MethodHandle ioctl =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("ioctl"),
            FunctionDescriptor.of(
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT,
                ValueLayout.JAVA_LONG,
                ValueLayout.ADDRESS),
            Linker.Option.firstVariadicArg(2));
    MethodHandle close =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("close"),
            FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(mountPoint.toString());
      MemorySegment how = arena.allocateFrom(ValueLayout.JAVA_INT, NO_LOG_FLUSH);
      int descriptor = (int) open.invokeExact(path, 0);
      assertThat(descriptor).as("open %s", mountPoint).isNotNegative();
      int result = (int) ioctl.invokeExact(descriptor, SHUTDOWN, how);
      int closed = (int) close.invokeExact(descriptor);
      assertThat(result).as("EXT4_IOC_SHUTDOWN; close said %s", closed).isZero();
    } catch (RuntimeException | Error wrong) {
      throw wrong;
    } catch (Throwable never) {
      throw new AssertionError(never);
    }
  }

  /** Makes all writes wait until the result is closed. Reads continue. */
  AutoCloseable stall() throws IOException {
    must("fsfreeze", "--freeze", mountPoint.toString());
    return () -> must("fsfreeze", "--unfreeze", mountPoint.toString());
  }

  /** Simulates the restart of the machine. No process may have files open. */
  void powerUp() throws IOException {
    must("umount", mountPoint.toString());
    mount();
  }

  @Override
  public void close() throws IOException {
    try {
      if (Command.of("umount", mountPoint.toString()).run().exitCode() != 0) {
        must("umount", "--lazy", mountPoint.toString());
      }
    } finally {
      turn.close();
    }
  }

  static void must(String... command) {
    Command.of(List.of(command)).succeed();
  }
}
