package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.terminal.Cells;
import dev.sorcha.peer.app.cli.terminal.Formats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the nodes that run on this machine by the lock files that their processes hold open. Nodes
 * in other network namespaces, as in containers, are left out: their local API cannot be reached.
 * Linux only: other systems list none.
 */
public final class RunningNodes {

  /** Longest list: a demo runs this many nodes in one process. */
  private static final int MAX_LISTED = 20;

  /**
   * The folder in which build/train.sh runs throwaway nodes, often beside a user's first command.
   */
  private static final String TRAINING_FOLDER = "caches.new";

  private RunningNodes() {}

  /** Returns one line per node: its name and the option for its folder. */
  public static List<String> lines() {
    List<List<String>> rows = new ArrayList<>();
    for (Path folder : folders()) {
      if (folder.resolveSibling("").endsWith(TRAINING_FOLDER)) {
        continue;
      }
      try {
        rows.add(
            List.of(
                " ",
                Cells.text(new NodeFolder(folder).running().name()),
                "--data-dir " + CommandHints.word(folder)));
      } catch (NodeUnreachable notANode) {
        // The lock of another program, or a node that is starting or stopping.
      }
    }
    return Formats.table(rows.stream().limit(MAX_LISTED).toList());
  }

  /** Returns the folders of the nodes that run on this machine. */
  public static Set<Path> folders() {
    Set<Path> folders = new TreeSet<>();
    ProcessHandle.allProcesses()
        .filter(process -> process.info().command().orElse("").contains("java"))
        .forEach(process -> addFolders(process.pid(), folders));
    return folders;
  }

  private static Path networkOf(String process) throws IOException {
    return Files.readSymbolicLink(Path.of("/proc", process, "ns", "net"));
  }

  private static void addFolders(long pid, Set<Path> folders) {
    try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      if (!networkOf(Long.toString(pid)).equals(networkOf("self"))) {
        return;
      }
      for (Path descriptor : open.toList()) {
        Path file = Files.readSymbolicLink(descriptor);
        if (file.endsWith("lock")) {
          folders.add(file.resolveSibling(""));
        }
      }
    } catch (IOException endedOrSomeoneElses) {
      // Only its user and root can see the open files of a process.
    }
  }
}
