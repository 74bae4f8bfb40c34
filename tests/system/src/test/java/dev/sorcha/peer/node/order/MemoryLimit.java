package dev.sorcha.peer.node.order;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A memory limit for launched nodes. As root with cgroup v1, it is a control group without swap,
 * below that of this process. Elsewhere the nodes only get the heap that the launcher would choose
 * under such a limit, so the caller must check their resident memory.
 */
final class MemoryLimit implements AutoCloseable {
  private static final String CONTROLLER = ":memory:";

  private final int mebibytes;
  private final Optional<Path> group;

  MemoryLimit(int mebibytes) throws IOException {
    this.mebibytes = mebibytes;
    group =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(CONTROLLER))
            .map(line -> Path.of("/sys/fs/cgroup/memory" + line.split(CONTROLLER, 2)[1]))
            .filter(Files::isWritable)
            .map(own -> own.resolve("sorcha-peer-" + ProcessHandle.current().pid()))
            .findFirst();
    if (group.isPresent()) {
      Files.createDirectory(group.get());
      Files.writeString(group.get().resolve("memory.limit_in_bytes"), mebibytes + "M");
      Files.writeString(group.get().resolve("memory.swappiness"), "0");
    }
  }

  /** Returns a command that runs its further arguments under the limit. */
  List<String> command() {
    return group
        .map(it -> List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", it + "/cgroup.procs"))
        .orElse(List.of("env", "SORCHA_PEER_OPTS=-Xmx" + mebibytes / 2 + "m"));
  }

  @Override
  public String toString() {
    return group.isPresent()
        ? "in a control group of " + mebibytes + " MiB"
        : "with the heap for " + mebibytes + " MiB, but without a control group";
  }

  /** The nodes must have ended. */
  @Override
  public void close() throws IOException {
    if (group.isPresent()) {
      Files.delete(group.get());
    }
  }
}
