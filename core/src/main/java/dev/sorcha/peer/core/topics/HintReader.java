package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LineActivity;
import dev.sorcha.peer.core.boundary.LogMemory;
import dev.sorcha.peer.core.boundary.LookupFor;
import dev.sorcha.peer.core.boundary.OptionalInstant;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Asks each member that has priority topics for hints, and fetches the envelopes that this node
 * lacks. It asks again only when those are stored, so each link has one answer in progress. That is
 * its reserved room, and leaves the line to other topics for two round trips of each answer.
 */
public final class HintReader {

  /** What the reader needs from the rest of this node. */
  public interface Local {
    /**
     * The request for the hints after a position; empty while this node takes none from the peer.
     */
    Optional<Frame.History.AskHints> requestFor(PeerId peer, long after, Instant now);

    LogMemory memory();

    boolean isLeaf(PeerId peer);

    long maxTransactionBytes();

    /** Whether a transaction is on this node's disk, as far as memory tells. */
    boolean isStored(TxId id);

    boolean isSaving(TxId id);

    /** Whether gossip has requested a transaction from this peer. */
    boolean isRequested(PeerId peer, TxId id);

    /** Counts a request against the rate of a leaf. Returns false if it must wait. */
    boolean takeRate(PeerId leaf, Announcement what, Instant now);

    /** Whether a transaction is no longer being written, and waits for no fsync. */
    boolean isFlushed(TxId id);

    /** Finds out whether this node may acknowledge a copy, in this step or a later one. */
    void verify(PeerId peer, TxId id, Instant now, Effects out, Consumer<Boolean> then);
  }

  /** A body that gossip has requested gets this time to show that it waits behind no others. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** The limits of a request hold until this part of the node's memory of IDs has been replaced. */
  private static final int RESERVE_PART = 10;

  private enum State {
    UNCHECKED,
    WANTED,
    REQUESTED,
    SAVING,
    STORED,
    VERIFYING,
    VERIFIED,
    DONE
  }

  private static final class Hint {
    final Announcement what;
    final boolean wantsCustody;
    State state = State.UNCHECKED;

    Hint(Announcement what, boolean wantsCustody) {
      this.what = what;
      this.wantsCustody = wantsCustody;
    }
  }

  private static final class Source {
    final PeerId peer;
    final Map<TxId, Hint> hints = new LinkedHashMap<>();
    long after;
    long next;
    boolean isAsked;

    /** Where this node's log ended at the request. */
    long askedAtEnd;

    OptionalInstant hintedAt = OptionalInstant.NONE;
    OptionalInstant progressAt = OptionalInstant.NONE;

    Source(PeerId peer) {
      this.peer = peer;
    }

    Optional<Hint> requested(TxId id) {
      return Optional.ofNullable(hints.get(id)).filter(it -> it.state == State.REQUESTED);
    }

    List<Hint> in(State state) {
      return hints.values().stream().filter(it -> it.state == state).toList();
    }
  }

  private final Local local;
  private final LineActivity line;
  private final Map<PeerId, Source> sources = new LinkedHashMap<>();

  /** The sources that do not wait for hints; usually none. */
  private final Set<Source> busy = new LinkedHashSet<>();

  /** The hints that the store is looking up, at most one list for each peer. */
  private final Map<PeerId, List<Hint>> lookups = new LinkedHashMap<>();

  public HintReader(Local local, LineActivity line) {
    this.local = local;
    this.line = line;
  }

  /** A peer's hello says that it sends hints. May be called repeatedly. */
  public void onPeerUp(PeerId peer) {
    if (!sources.containsKey(peer)) {
      busy.add(sources.computeIfAbsent(peer, Source::new));
    }
  }

  /** One of a peer's links has ended, and may have taken a request or its answer with it. */
  public void onLinkGone(PeerId peer) {
    Optional.ofNullable(sources.get(peer)).ifPresent(this::startOver);
  }

  public void onPeerDown(PeerId peer) {
    Optional.ofNullable(sources.remove(peer)).ifPresent(busy::remove);
  }

  private void startOver(Source source) {
    source.hints.clear();
    source.next = source.after;
    source.isAsked = false;
    busy.add(source);
  }

  public void onHints(PeerId from, Frame.History.Hints frame, Instant now) {
    Source source = sources.get(from);
    if (source == null || !source.isAsked || frame.after() != source.after) {
      return;
    }
    startOver(source);
    LogMemory memory = local.memory();
    boolean isOutdated =
        memory.horizon().isPresent()
            && memory.end() - source.askedAtEnd > memory.capacity() / RESERVE_PART;
    if (isOutdated && !frame.entries().isEmpty()) {
      return;
    }
    source.next = frame.next();
    source.hintedAt = OptionalInstant.of(now);
    source.progressAt = OptionalInstant.of(now);
    frame.entries().forEach(it -> source.hints.put(it.id(), new Hint(it, false)));
    frame.forCustody().forEach(it -> source.hints.put(it.id(), new Hint(it, true)));
    source.hints.values().removeIf(it -> it.what.sizeBytes() > local.maxTransactionBytes());
  }

  /** A failed look-up leaves the envelopes to the ordinary pass. */
  public void onChecked(Input.MissingFound found) {
    for (Hint hint : lookups.getOrDefault(found.peer(), List.of())) {
      if (hint.state == State.UNCHECKED) {
        State known = found.missing().contains(hint.what.id()) ? State.WANTED : State.STORED;
        hint.state = found.hasFailed() ? State.DONE : known;
      }
    }
    lookups.remove(found.peer());
  }

  private Optional<Hint> requested(PeerId peer, TxId id) {
    return Optional.ofNullable(sources.get(peer)).flatMap(it -> it.requested(id));
  }

  /** Whether this reader has requested a body from this peer. */
  public boolean isRequested(PeerId peer, TxId id) {
    return !busy.isEmpty() && requested(peer, id).isPresent();
  }

  public boolean wantsCustody(PeerId peer, TxId id) {
    return requested(peer, id).filter(it -> it.wantsCustody).isPresent();
  }

  /** Whether a body has the hash and the size that its hint named. */
  public boolean isAsHinted(PeerId peer, Frame.Body body) {
    var actual = new Announcement(body.transaction().id(), body.transaction().size());
    return requested(peer, body.claimed()).filter(it -> it.what.equals(actual)).isPresent();
  }

  /** A request has ended, with a body that this node saves or without one. */
  public void onAnswered(PeerId peer, TxId id, boolean isTaken, Instant now) {
    Source source = sources.get(peer);
    if (source != null) {
      source
          .requested(id)
          .ifPresent(hint -> {
            hint.state = isTaken ? State.SAVING : State.DONE;
            source.progressAt = OptionalInstant.of(now);
          });
    }
  }

  /** Whether a full member is sending a body. Nobody waits for a leaf, which may name any ID. */
  public boolean isArriving(TxId id) {
    return !busy.isEmpty() && busy.stream().anyMatch(it -> isSending(it, id));
  }

  private boolean isSending(Source source, TxId id) {
    return source.requested(id).isPresent() && !local.isLeaf(source.peer);
  }

  public void onBatchEnded(Instant now, Effects out) {
    if (!busy.isEmpty()) {
      List.copyOf(busy).forEach(source -> advance(source, now, out));
    }
  }

  private void advance(Source source, Instant now, Effects out) {
    if (source.progressAt.isBefore(now.minus(LineActivity.LONG_PAUSE))) {
      // A save has failed, or the peer does not answer.
      startOver(source);
    }
    List<TxId> wanted = new ArrayList<>();
    boolean isComplete = true;
    for (Hint hint : source.hints.values()) {
      noteCopy(source.peer, hint, now, out);
      if (hint.state == State.WANTED && mayRequest(source, hint.what, now)) {
        hint.state = State.REQUESTED;
        wanted.add(hint.what.id());
      }
      isComplete &= hint.state == State.DONE || hint.state == State.VERIFIED;
    }
    if (!wanted.isEmpty()) {
      source.progressAt = OptionalInstant.of(now);
      out.sendWithPriority(source.peer, new Frame.Get(wanted));
    }
    List<Hint> unchecked = source.in(State.UNCHECKED);
    if (!unchecked.isEmpty() && lookups.putIfAbsent(source.peer, unchecked) == null) {
      out.history(new Effect.FindMissing(source.peer, new LookupFor.Hints(), idsOf(unchecked)));
    }
    if (isComplete) {
      finish(source, now, out);
    }
  }

  /** Follows a copy to the disk, whichever way it has come. */
  private void noteCopy(PeerId peer, Hint hint, Instant now, Effects out) {
    TxId id = hint.what.id();
    boolean isLacked =
        hint.state == State.UNCHECKED || hint.state == State.WANTED || hint.state == State.SAVING;
    if (isLacked && local.isStored(id)) {
      hint.state = State.STORED;
    }
    if (hint.state == State.STORED && !hint.wantsCustody) {
      hint.state = State.DONE;
    } else if (hint.state == State.STORED && local.isFlushed(id)) {
      hint.state = State.VERIFYING;
      local.verify(
          peer, id, now, out, isIntact -> hint.state = isIntact ? State.VERIFIED : State.DONE);
    }
  }

  private boolean mayRequest(Source source, Announcement what, Instant now) {
    TxId id = what.id();
    if (local.isSaving(id)
        || (local.isRequested(source.peer, id) && source.hintedAt.isAfter(now.minus(GRACE)))) {
      return false;
    }
    if (local.isLeaf(source.peer)) {
      return local.takeRate(source.peer, what, now);
    }
    Instant lately = now.minus(LineActivity.SHORT_PAUSE);
    return busy.stream()
        .noneMatch(other ->
            isSending(other, id)
                && (other.progressAt.isAfter(lately) || line.isSendingSince(other.peer, lately)));
  }

  /** Acknowledges the copies, and asks for the next hints. */
  private void finish(Source source, Instant now, Effects out) {
    List<Hint> verified = source.in(State.VERIFIED);
    if (!verified.isEmpty()) {
      out.sendWithPriority(source.peer, new Frame.Stored(idsOf(verified)));
    }
    source.hints.clear();
    source.after = source.next;
    local
        .requestFor(source.peer, source.after, now)
        .ifPresent(request -> {
          source.isAsked = true;
          source.askedAtEnd = local.memory().end();
          busy.remove(source);
          out.sendWithPriority(source.peer, request);
        });
  }

  private static List<TxId> idsOf(List<Hint> hints) {
    return hints.stream().map(it -> it.what.id()).toList();
  }
}
