package dev.sorcha.peer.core.wiring.transactions;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.BodiesFor;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.DeclineReason;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LoadFor;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.boundary.PieceFor;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.boundary.Router;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.wiring.bodies.Imports;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import dev.sorcha.peer.core.wiring.catchup.CatchUp;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Passes on what the store has saved and read to the state machines that wait for it. */
public final class StoreResults {

  private final Gossip gossip;
  private final LargeBodies large;
  private final Outbox outbox;
  private final CatchUp catchUp;
  private final Submissions submissions;
  private final Imports imports;
  private final Senders senders;
  private final UnsavedBodies unsaved;

  public StoreResults(
      Gossip gossip,
      LargeBodies large,
      Outbox outbox,
      CatchUp catchUp,
      Submissions submissions,
      Imports imports,
      Senders senders,
      Router routes) {
    this.senders = senders;
    this.gossip = gossip;
    this.large = large;
    this.outbox = outbox;
    this.catchUp = catchUp;
    this.submissions = submissions;
    this.imports = imports;
    this.unsaved = new UnsavedBodies(gossip, routes);
  }

  /**
   * A transaction from a peer is on disk.
   *
   * <p>An archive's store knows more IDs than gossip, so gossip may fetch an old transaction again.
   * If it offered that as its newest, archives would pass it around for ever, and other nodes would
   * deliver it again. For an import, the operator decides what is offered.
   */
  public void onKept(Input.Kept kept, Instant now, Effects out) {
    TxId id = kept.id();
    boolean isOld =
        !imports.isSaving(id)
            && kept.laterRecords() >= gossip.seen().maxOffered()
            && !gossip.holdings().isSeen(id);
    gossip
        .bodies()
        .onKept(id, now, out)
        .ifPresent(first -> senders.onNewTransaction(first.from(), first.wasInvited(), now, out));
    gossip.onKept(id);
    unsaved.onKept(id);
    if (kept.flushed()) {
      gossip.acks().onFlushed();
    }
    large.onKept(id, isOld || catchUp.reader().firstSeen(id).isPresent(), now, out);
    if (isOld) {
      gossip.seen().gone(id);
    }
    if (!gossip.holdings().isSeen(id)) {
      gossip.refetches().onArrived(id);
    }
    catchUp.onKept(id, now, out);
    imports.onKept(id, kept.flushed(), kept.already(), out);
  }

  /** A transaction is a duplicate, or invalid. Whatever waits for it goes on. */
  public void onDropped(Input.Dropped dropped, Instant now, Effects out) {
    TxId id = dropped.id();
    boolean isInvalid = dropped.rejection().isPresent();
    Set<PeerId> wantCustody =
        new LinkedHashSet<>(gossip.onDropped(new Announcement(id, dropped.sizeBytes()), isInvalid));
    wantCustody.addAll(large.onDropped(id));
    if (isInvalid) {
      var declined =
          new Frame.Declined(List.of(id), DeclineReason.INVALID, dropped.rejection().get());
      wantCustody.forEach(peer -> out.send(peer, declined));
      imports.onInvalid(id, out);
    }
    unsaved.onKept(id);
    catchUp.onKept(id, now, out);
  }

  /** Fetches what the validator has rejected again, as far as the neighbours' logs have it. */
  public void onInvalidRetried() {
    gossip.seen().forgetInvalid();
    catchUp.reader().readAgain();
  }

  /** An fsync has returned. */
  public void onFlushed(Effects out) {
    gossip.acks().onFlushed();
    imports.onFlushed(out);
  }

  public void onStorageChanged(boolean canStore, Instant now, Effects out) {
    if (canStore) {
      unsaved.onStorageRecovered(now, out);
    }
  }

  /** The store has refused a change, or has failed to save it. */
  public void onNotSaved(
      Change.OfBody change, Report.Refusal code, String detail, Instant now, Effects out) {
    boolean isDiskAtFault = code != Report.Refusal.VALIDATOR_ABSENT;
    switch (change) {
      case Change.Accept(var transaction, _, _) ->
          submissions.onNotSaved(transaction.id(), code, detail, now, out);
      case Change.Keep(var transaction, var from, _, _, _) -> {
        unsaved.onNotSaved(from, new Announcement(transaction.id(), transaction.size()));
        // No change of the storage's state follows a full queue, so the usual attempts go on.
        if (code != Report.Refusal.QUEUE_FULL) {
          gossip.refetches().onArrived(transaction.id());
        }
        if (gossip.onSaveFailed(transaction.id()) && isDiskAtFault) {
          out.publish(new NodeEvent.StorageFailed(transaction.id(), detail));
        }
        catchUp.recovery().comparisons().onSaveFailed();
        catchUp.reader().onSaveFailed(transaction.id(), detail, now, out);
      }
      case Change.Large.Accept(var id, var size, var stage, _) ->
          submissions.onNotSaved(id, code, detail, now, out);
      case Change.Large.Stage stage -> {
        large.transfers().forEachSource(stage.id(), unsaved::onNotSaved);
        out.publish(new NodeEvent.StorageFailed(stage.id(), detail));
        large.onSaveFailed(stage.id(), detail, out);
        catchUp.reader().onSaveFailed(stage.id(), detail, now, out);
      }
      case Change.Large.Keep(var id, var size, var from, _, _) -> {
        unsaved.onNotSaved(from, new Announcement(id, size));
        if (isDiskAtFault) {
          out.publish(new NodeEvent.StorageFailed(id, detail));
        }
        large.onSaveFailed(id, detail, out);
        catchUp.reader().onSaveFailed(id, detail, now, out);
      }
    }
    imports.onNotSaved(change, code, detail, out);
  }

  public void onLoaded(
      TxId id, Optional<Transaction> body, LoadFor reader, Instant now, Effects out) {
    if (body.isPresent()
        && reader instanceof LoadFor.Peer(var to)
        && !submissions.hasLegacyStream(to)) {
      gossip.server().onLoadedForSharing(body.get(), reader, out);
    } else {
      gossip.server().onLoaded(id, body, reader, out);
    }
    if (body.isPresent()) {
      switch (reader) {
        case LoadFor.Peer(var peer) -> submissions.onFetchedByStream(peer, id, now, out);
        case LoadFor.Call(var from, var replyTo, var get) ->
            submissions.onFetchedByCall(from, id, now, out);
      }
    } else {
      outbox.custody().onDamaged(id, now, out);
    }
  }

  public void onBodiesLoaded(Input.BodiesLoaded loaded, Instant now, Effects out) {
    switch (loaded.request().requester()) {
      case BodiesFor.Offers() ->
          submissions.onBodiesLoaded(loaded.request().ids(), loaded.bodies(), now, out);
      case BodiesFor.Hints(var peer) -> catchUp.hints().server().onLoaded(peer, loaded, now, out);
    }
  }

  public void onContentsLoaded(Input.ContentsLoaded loaded, Instant now, Effects out) {
    large.server().onContentsLoaded(loaded.id(), loaded.manifest(), loaded.reader(), out);
    if (loaded.manifest().isEmpty()) {
      outbox.custody().onDamaged(loaded.id(), now, out);
    }
  }

  public void onChunkLoaded(Input.ChunkLoaded loaded, Instant now, Effects out) {
    boolean last = large.onChunkLoaded(loaded, out);
    loaded
        .chunk()
        .ifPresent(_ -> outbox.custody().onChunkFetched(loaded.id(), loaded.chunkIndex()));
    if (last && loaded.reader() instanceof PieceFor.Call(var from, var replyTo, var request)) {
      submissions.onFetchedByCall(from, loaded.id(), now, out);
    }
  }
}
