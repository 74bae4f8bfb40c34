package dev.sorcha.peer.net.network;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.core.members.Roster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a restored full member from serving leaves and from inviting until it has the statements of
 * another full member. Its own may lack a removal, a withdrawn right or a name that is taken.
 *
 * <p>The wait lasts as long as its file exists, so a command ends it by deleting that. It is
 * thread-safe.
 */
public final class RestoreWait {

  private final Path file;
  private final MemberState state;
  private volatile List<String> awaited;

  RestoreWait(PrivateNetwork network, MemberState state) {
    this.file = network.restoreWaitFile();
    this.state = state;
    this.awaited = findAwaited();
  }

  /** Begins the wait in a folder whose member is not open yet. */
  static void begin(PrivateNetwork network) throws IOException {
    PrivateFile.write(network.restoreWaitFile(), "");
  }

  /** Ends the wait of a running or stopped node, and returns whether there was one. */
  public static boolean end(PrivateNetwork network) throws IOException {
    boolean exists = Files.exists(network.restoreWaitFile());
    PrivateFile.delete(network.restoreWaitFile());
    return exists;
  }

  synchronized void begin() throws IOException {
    PrivateFile.write(file, "");
    review();
  }

  /** Another full member has shown that it has the same statements. */
  public synchronized void onConfirmed() throws IOException {
    PrivateFile.delete(file);
    review();
  }

  /** Ends the wait if a command has asked for that, or if there is nobody to wait for. */
  synchronized void review() throws IOException {
    awaited = findAwaited();
    if (awaited.isEmpty()) {
      PrivateFile.delete(file);
    }
  }

  private List<String> findAwaited() {
    if (Files.notExists(file) || state.isLeaf()) {
      return List.of();
    }
    return state.roster().members().stream()
        .filter(one -> !one.isLeaf() && !one.isRemoved() && !one.keys().contains(state.self()))
        .map(Roster.Member::name)
        .toList();
  }

  /** The names of the members of which one must be met; empty without a wait. Does not block. */
  public List<String> awaited() {
    return awaited;
  }
}
