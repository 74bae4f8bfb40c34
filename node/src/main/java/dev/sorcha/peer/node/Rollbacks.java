package dev.sorcha.peer.node;

import dev.sorcha.peer.base.lifecycle.StartContext;
import dev.sorcha.peer.core.members.Roster;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.net.network.LocalMember;
import dev.sorcha.peer.net.network.PrivateNetwork;
import dev.sorcha.peer.net.network.RestoreMark;
import dev.sorcha.peer.net.trust.NetworkSetup;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.disk.FolderId;
import dev.sorcha.peer.store.engine.TransactionStore;
import dev.sorcha.peer.store.sequence.SequenceMark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Acts on the signs that a data folder has returned to an earlier state. */
final class Rollbacks {

  private static final Logger log = LoggerFactory.getLogger(Rollbacks.class);

  private Rollbacks() {}

  /**
   * Tells the membership of a restore before the store opens and overwrites the evidence. An old
   * copy of a folder lacks its sequence mark. So does a new folder, but that has no invitations.
   */
  static void markRestoredMembership(Path dataDir, NetworkSetup setup, Instant now)
      throws IOException {
    if (setup.network().isEmpty()) {
      return;
    }
    PrivateNetwork network = setup.network().get();
    Roster roster = setup.rules().statements().orElseThrow().roster();
    SequenceMark.State mark;
    try {
      mark = SequenceMark.stateOf(dataDir.resolve(SequenceMark.FILE));
    } catch (IOException _) {
      // The store cannot open the file either, and ends the start with the remedy.
      return;
    }
    boolean isRestored =
        switch (mark) {
          case RESTORED -> !RestoreMark.exists(network);
          case MISSING -> !roster.invitations().isEmpty();
          case RUNNING, STOPPED, DAMAGED -> false;
        };
    if (isRestored) {
      RestoreMark.write(network, roster, now);
    }
  }

  /** Skips numbers if the folder is a copy. Nothing else may have used the store yet. */
  static void skipNumbersOfOriginal(StartContext context, Path dataDir, TransactionStore store)
      throws StoreException, IOException {
    if (FolderId.isCopy(dataDir)) {
      store.jumps().afterCopy();
      log.info("folder-copied numbers-after={}", store.maxAssignedSequence());
    }
    renewId(dataDir);
    context
        .parts()
        .add(() -> {
          // The folder may have been replaced while the node ran.
          if (DataDirectory.isOne(dataDir) && !FolderId.isCopy(dataDir)) {
            renewId(dataDir);
          }
        });
  }

  /** A full disk must not prevent a start, and at worst the next one skips numbers again. */
  private static void renewId(Path dataDir) {
    try {
      FolderId.renew(dataDir);
    } catch (IOException unwritable) {
      log.warn("cannot write {} in {}: {}", FolderId.FILE, dataDir, unwritable.toString());
    }
  }

  /** Does everything that follows a restore as soon as a peer has shown a rollback. */
  static void recoverWhen(
      CompletableFuture<PeerId> shown, TransactionStore store, Optional<LocalMember> member) {
    var _ =
        shown.thenAcceptAsync(
            peer -> recover(peer, store, member),
            work -> Thread.ofPlatform().daemon().name("history").start(work));
  }

  private static void recover(
      PeerId witness, TransactionStore store, Optional<LocalMember> member) {
    log.warn("rolled-back shown-by={}; the node continues as after a restore", witness);
    try {
      // This comes first, because the store's gap says that the rollback has been dealt with.
      if (member.isPresent()) {
        member.get().issuer().onRolledBack();
      }
      store.jumps().afterRollback();
    } catch (IOException | StoreException failed) {
      log.error(
          "cannot record the rollback; stop the node, delete {} and start it again",
          SequenceMark.FILE,
          failed);
    }
  }
}
