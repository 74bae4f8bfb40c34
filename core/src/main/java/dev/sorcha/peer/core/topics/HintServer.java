package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.BodiesFor;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.HintPage;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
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
 * Answers each request for hints as soon as the topic index has any, and serves their bodies.
 *
 * <p>Invariant: a peer has at most one page in the index or the outbox, and one load in the store,
 * whatever happens to its links.
 */
public final class HintServer {

  /** What the server needs from the rest of this node. */
  public interface Local {
    boolean isLeaf(PeerId peer);

    boolean mayReceive(PeerId peer, String topic);

    /** Whether a peer that reads this node's log or index may be told of an envelope. */
    boolean isOfferedTo(PeerId reader, TxId id);

    /** The lowest sequence in the outbox; {@link Long#MAX_VALUE} if it is empty. */
    long firstPending();

    /** Whether the outbox has room to settle further entries out of their order. */
    boolean maySettleEarly();

    /**
     * Continues once an envelope is in the outbox's memory, or is known not to be in the outbox.
     */
    void loadEntry(HintPage.Entry entry, Effects out, Consumer<Effects> then);

    /** Whether an outbox entry in memory lacks this peer's copy. */
    boolean awaitsCustody(PeerId peer, TxId id);

    void onServed(PeerId peer, TxId id, Instant now);
  }

  private static final class Reader {
    Optional<Frame.History.AskHints> asked = Optional.empty();

    /** It never moves back, so that a peer cannot make the index repeat a search. */
    long searchedThrough;

    /** The envelopes of the last answer. */
    final Map<TxId, HintPage.Entry> hinted = new LinkedHashMap<>();

    final Set<TxId> unacknowledged = new LinkedHashSet<>();
    final Set<TxId> requested = new LinkedHashSet<>();
  }

  /** The work on one request, which ends when the outbox has looked up all own envelopes. */
  private static final class Search {
    final Reader reader;
    final Frame.History.AskHints ask;
    final Set<TxId> forCustody = new LinkedHashSet<>();
    int openLookups;

    Search(Reader reader, Frame.History.AskHints ask) {
      this.reader = reader;
      this.ask = ask;
    }
  }

  private final Local local;
  private final Map<PeerId, Reader> readers = new LinkedHashMap<>();
  private final Map<PeerId, Search> searches = new LinkedHashMap<>();
  private final Set<PeerId> loading = new LinkedHashSet<>();

  /** The readers for which the index may have something, and those that wait for a tick. */
  private final Set<PeerId> due = new LinkedHashSet<>();

  private final Set<PeerId> postponed = new LinkedHashSet<>();

  public HintServer(Local local) {
    this.local = local;
  }

  /** A member asks for hints. The request replaces an earlier one. */
  public void onAsk(PeerId from, Frame.History.AskHints ask) {
    Reader reader = readers.computeIfAbsent(from, _ -> new Reader());
    reader.asked = Optional.of(ask);
    reader.searchedThrough = Math.max(reader.searchedThrough, ask.after());
    due.add(from);
  }

  public void onIndexed(List<String> topics) {
    for (PeerId peer : readers.keySet()) {
      if (topics.stream().anyMatch(topic -> local.mayReceive(peer, topic))) {
        due.add(peer);
      }
    }
  }

  public void onPeerDown(PeerId peer) {
    readers.remove(peer);
  }

  public void onTick() {
    due.addAll(postponed);
    postponed.clear();
  }

  public void onBatchEnded(Effects out) {
    if (!due.isEmpty()) {
      due.removeIf(peer -> search(peer, out));
    }
  }

  /** Begins a search if a request waits. Returns false if this must be tried in a later batch. */
  private boolean search(PeerId peer, Effects out) {
    Reader reader = readers.get(peer);
    if (reader == null || reader.asked.isEmpty()) {
      return true;
    }
    Frame.History.AskHints ask = reader.asked.get();
    if (searches.containsKey(peer) || (!local.isLeaf(peer) && !local.maySettleEarly())) {
      return false;
    }
    long firstPending = local.firstPending();
    if (ask.read().isEmpty() && firstPending == Long.MAX_VALUE) {
      // The index may hear of a submission before the outbox does.
      return false;
    }
    searches.put(peer, new Search(reader, ask));
    out.history(
        new Effect.ListHints(
            peer, local.isLeaf(peer), reader.searchedThrough, ask.read(), firstPending));
    return true;
  }

  public void onListed(Input.HintsListed listed, Effects out) {
    Effect.ListHints request = listed.request();
    PeerId peer = request.peer();
    Search search = searches.get(peer);
    if (search == null || listed.page().isEmpty()) {
      searches.remove(peer);
      postponed.add(peer);
      return;
    }
    HintPage page = listed.page().get();
    List<HintPage.Entry> own =
        page.entries().stream().filter(it -> it.isOwn() && !request.isForLeaf()).toList();
    search.openLookups = own.size();
    if (own.isEmpty()) {
      answer(peer, search, page, out);
    }
    for (HintPage.Entry entry : own) {
      local.loadEntry(
          entry,
          out,
          next -> {
            if (local.awaitsCustody(peer, entry.what().id())) {
              search.forCustody.add(entry.what().id());
            }
            if (--search.openLookups == 0) {
              answer(peer, search, page, next);
            }
          });
    }
  }

  private void answer(PeerId peer, Search search, HintPage page, Effects out) {
    searches.remove(peer);
    Reader reader = search.reader;
    if (readers.get(peer) != reader || !reader.asked.equals(Optional.of(search.ask))) {
      return;
    }
    reader.hinted.clear();
    reader.unacknowledged.clear();
    reader.unacknowledged.addAll(search.forCustody);
    List<Announcement> entries = new ArrayList<>();
    List<Announcement> forCustody = new ArrayList<>();
    for (HintPage.Entry entry : page.entries()) {
      TxId id = entry.what().id();
      boolean wantsCustody = search.forCustody.contains(id);
      if (wantsCustody || (search.ask.read().isPresent() && local.isOfferedTo(peer, id))) {
        reader.hinted.put(id, entry);
        (wantsCustody ? forCustody : entries).add(entry.what());
      }
    }
    if (reader.hinted.isEmpty()) {
      reader.searchedThrough = page.next();
      if (!page.isLast()) {
        due.add(peer);
      }
      return;
    }
    reader.asked = Optional.empty();
    reader.searchedThrough = page.entries().getFirst().position() - 1;
    out.sendWithPriority(
        peer, new Frame.History.Hints(search.ask.after(), page.next(), entries, forCustody));
  }

  /** Takes a request if it names only envelopes of the last hints, and returns whether it does. */
  public boolean onGet(PeerId from, List<TxId> ids, Effects out) {
    Reader reader = readers.get(from);
    if (reader == null
        || reader.asked.isPresent()
        || reader.requested.size() >= Frame.History.Hints.MAX
        || !reader.hinted.keySet().containsAll(ids)) {
      return false;
    }
    reader.requested.addAll(ids);
    load(from, reader, out);
    return true;
  }

  private void load(PeerId peer, Reader reader, Effects out) {
    if (!reader.requested.isEmpty() && loading.add(peer)) {
      out.loadBodies(List.copyOf(reader.requested), new BodiesFor.Hints(peer));
      reader.requested.clear();
    }
  }

  public void onLoaded(PeerId peer, Input.BodiesLoaded loaded, Instant now, Effects out) {
    loading.remove(peer);
    Reader reader = readers.get(peer);
    if (reader == null) {
      return;
    }
    Set<TxId> absent = new LinkedHashSet<>(loaded.request().ids());
    for (Transaction body : loaded.bodies()) {
      HintPage.Entry entry = reader.hinted.get(body.id());
      // A right may have been withdrawn since the hint.
      if (entry != null && local.mayReceive(peer, entry.topic())) {
        absent.remove(body.id());
        out.sendWithPriority(peer, new Frame.Body(body.id(), body));
        local.onServed(peer, body.id(), now);
      }
    }
    if (!absent.isEmpty()) {
      out.sendWithPriority(peer, new Frame.NotFound(List.copyOf(absent)));
    }
    load(peer, reader, out);
  }

  /** Returns the IDs of an acknowledgement that the last hints have asked for, each only once. */
  public List<TxId> takeAcknowledged(PeerId from, List<TxId> ids) {
    Reader reader = readers.get(from);
    return reader == null ? List.of() : ids.stream().filter(reader.unacknowledged::remove).toList();
  }
}
