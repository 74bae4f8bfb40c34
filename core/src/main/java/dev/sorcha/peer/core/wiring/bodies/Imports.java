package dev.sorcha.peer.core.wiring.bodies;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.ReplyTo;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.Chunk;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Stores transactions that an operator reads from a file, as those of the node that wrote it.
 * Neighbours find them by reconciliation and fetch them at their own pace, so they are announced
 * only to those that cannot reconcile. Old ones keep their date, so that only neighbours that have
 * missed them read them from the log.
 *
 * <p>The caller gets its answer after the fsync and sends one batch at a time, which bounds this
 * class.
 */
public final class Imports {

  private final Gossip gossip;
  private final LargeBodies large;
  private final ImportAnnouncer announcer;

  /** Batches by the transactions whose commit they wait for. */
  private final LinkedHashMap<TxId, Batch> saving = new LinkedHashMap<>();

  /** Large transactions by ID, until their last chunk is on disk. */
  private final LinkedHashMap<TxId, Staging> staging = new LinkedHashMap<>();

  /** Batches that are committed and wait for the fsync. */
  private final List<Batch> committed = new ArrayList<>();

  public Imports(Gossip gossip, LargeBodies large) {
    this.gossip = gossip;
    this.large = large;
    this.announcer = new ImportAnnouncer(gossip);
  }

  private static final class Batch {
    final ReplyTo<Report.Imported> replyTo;
    int waiting;
    int stored;
    int known;
    int invalid;
    boolean flushed = true;
    Optional<Report.Refusal> problem = Optional.empty();
    String detail = "";

    Batch(ReplyTo<Report.Imported> replyTo) {
      this.replyTo = replyTo;
    }
  }

  /** A large transaction whose chunks are being written. */
  private static final class Staging {
    final int sizeBytes;
    final PeerId from;
    final Optional<Instant> oldAt;
    int chunks;

    Staging(int sizeBytes, PeerId from, Optional<Instant> oldAt, int chunks) {
      this.oldAt = oldAt;
      this.sizeBytes = sizeBytes;
      this.from = from;
      this.chunks = chunks;
    }
  }

  public void onImported(Input.Imported imported, Effects out) {
    Batch batch = new Batch(imported.replyTo());
    for (Iterator<Transaction> each = imported.transactions().iterator(); each.hasNext(); ) {
      Transaction transaction = each.next();
      if (saving.putIfAbsent(transaction.id(), batch) == null) {
        batch.waiting++;
        // One fsync covers all earlier commits.
        boolean urgent = !each.hasNext();
        if (imported.oldAt().isEmpty()) {
          announcer.addIfNew(new Announcement(transaction.id(), transaction.size()));
          gossip.holdings().onImported(transaction, imported.from(), urgent, out);
        } else {
          out.save(
              new Change.Keep(
                  transaction, imported.from(), urgent, Change.Purpose.COPY, imported.oldAt()));
        }
      }
    }
    answerIfDone(batch, out);
  }

  public void onImported(Input.ImportedLarge imported, Effects out) {
    Batch batch = new Batch(imported.replyTo());
    TxId id = imported.id();
    if (saving.putIfAbsent(id, batch) == null) {
      batch.waiting = 1;
      List<Chunk> chunks = imported.chunks();
      int sizeBytes = chunks.stream().mapToInt(Chunk::size).sum();
      staging.put(id, new Staging(sizeBytes, imported.from(), imported.oldAt(), chunks.size()));
      large.onImportBegun(id, out);
      for (int chunkIndex = 0; chunkIndex < chunks.size(); chunkIndex++) {
        out.save(new Change.Large.Stage(id, chunkIndex, chunks.get(chunkIndex)));
      }
    }
    answerIfDone(batch, out);
  }

  /** Whether an import waits for the commit of this transaction. */
  public boolean isSaving(TxId id) {
    return saving.containsKey(id);
  }

  /** A chunk is on disk. */
  public void onStaged(TxId id, Effects out) {
    Staging body = staging.get(id);
    if (body != null && --body.chunks == 0) {
      out.save(
          new Change.Large.Keep(id, body.sizeBytes, body.from, Change.Purpose.COPY, body.oldAt));
    }
  }

  /** A transaction is committed. */
  public void onKept(TxId id, boolean flushed, boolean already, Effects out) {
    Staging body = staging.remove(id);
    if (body != null) {
      large.onImportEnded(id);
      if (body.oldAt.isEmpty()) {
        Announcement what = new Announcement(id, body.sizeBytes);
        announcer.addIfNew(what);
        gossip.onLargeHeld(what, List.of());
      }
    }
    Batch batch = saving.remove(id);
    if (batch != null) {
      batch.stored++;
      batch.known += already ? 1 : 0;
      batch.waiting--;
      batch.flushed &= flushed;
      answerIfDone(batch, out);
    }
  }

  /** The validator has rejected a transaction. */
  public void onInvalid(TxId id, Effects out) {
    if (staging.remove(id) != null) {
      large.onImportEnded(id);
    }
    Batch batch = saving.remove(id);
    if (batch != null) {
      batch.invalid++;
      batch.waiting--;
      answerIfDone(batch, out);
    }
  }

  /** An fsync has returned. */
  public void onFlushed(Effects out) {
    saving.values().forEach(batch -> batch.flushed = true);
    for (Batch batch : List.copyOf(committed)) {
      batch.flushed = true;
      answerIfDone(batch, out);
    }
  }

  /** A transaction or a chunk was not saved. */
  public void onNotSaved(Change.OfBody change, Report.Refusal why, String detail, Effects out) {
    TxId id =
        switch (change) {
          case Change.Accept(var submission, _, _) -> submission.id();
          case Change.Keep keep -> keep.transaction().id();
          case Change.Large.Stage stage -> stage.id();
          case Change.Large.Keep keep -> keep.id();
          case Change.Large.Accept accept -> accept.id();
        };
    if (staging.remove(id) != null) {
      large.onImportEnded(id);
      out.save(new Change.Large.Unstage(id));
    }
    Batch batch = saving.remove(id);
    if (batch != null) {
      batch.waiting--;
      batch.problem = Optional.of(why);
      batch.detail = detail;
      answerIfDone(batch, out);
    }
  }

  public void onBatchEnded(Instant now) {
    announcer.onBatchEnded(now);
  }

  private void answerIfDone(Batch batch, Effects out) {
    committed.remove(batch);
    if (batch.waiting > 0) {
      return;
    }
    if (batch.flushed) {
      out.tell(
          batch.replyTo,
          new Report.Imported(
              batch.stored, batch.known, batch.invalid, batch.problem, batch.detail));
    } else {
      committed.add(batch);
    }
  }
}
