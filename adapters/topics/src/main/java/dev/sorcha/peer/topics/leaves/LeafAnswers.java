package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.LeafPage;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.store.Delivery;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.topics.context.TopicContext;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.InvalidEnvelopeException;
import dev.sorcha.peer.topics.index.IndexEntry;
import dev.sorcha.peer.topics.index.IndexTables;
import dev.sorcha.peer.topics.index.IndexWriter;
import dev.sorcha.peer.topics.index.LeafRows;
import dev.sorcha.peer.topics.index.MessageSelection;
import dev.sorcha.peer.topics.index.TopicIndex;
import dev.sorcha.peer.topics.index.WaitingTable;
import dev.sorcha.peer.topics.order.Origin;
import dev.sorcha.peer.topics.order.StrandKey;
import dev.sorcha.peer.topics.order.VerifiedEnvelope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Answers what the core asks about leaves, in one run of the index and on its thread. */
public final class LeafAnswers {

  private final TopicContext context;
  private final TopicIndex index;
  private final IndexWriter entries;
  private final WaitingTable waiting;
  private final LeafRows rows;
  private final LeafReaders readers;
  private final LeafListing listing;
  private final StrandComparison comparison;

  public LeafAnswers(
      TopicContext context,
      TopicIndex index,
      IndexTables tables,
      LeafRows rows,
      LeafReaders readers,
      StrandComparison comparison)
      throws StoreException {
    this.context = context;
    this.index = index;
    this.entries = tables.entries();
    this.waiting = tables.waiting();
    this.rows = rows;
    this.readers = readers;
    this.comparison = comparison;
    this.listing = new LeafListing(context, index, rows, readers);
  }

  LeafListing listing() {
    return listing;
  }

  public Input answer(Effect.OfLeafIndex request) throws StoreException {
    Optional<LeafRights> rights = readers.rightsOf(request.leaf());
    if (rights.isEmpty()) {
      return request.refusal();
    }
    return switch (request) {
      case Effect.ListForLeaf list -> {
        LeafPage page = listing.page(list, rights.get().receive());
        if (page.details().changedPatterns().isEmpty()) {
          readers.onListed(list.leaf(), rights.get().receive(), page.details().isLast());
        }
        yield new Input.ListedForLeaf(list, Optional.of(page));
      }
      case Effect.CompareStrands(var leaf, var peer, var task) ->
          new Input.StrandsCompared(
              peer, Optional.of(comparison.perform(task, leaf, rights.get())));
      case Effect.LookUpForLeaf lookUp -> {
        List<Announcement> found = permitted(lookUp, rights.get());
        // The leaf would take a body whose topic was withdrawn since its listing for a loss.
        yield (lookUp.page().isPresent() || found.isEmpty())
                && (readers.wasListedMoreThan(lookUp.leaf(), rights.get())
                    || mustListAgain(
                        lookUp.leaf(), lookUp.ids(), found.stream().map(Announcement::id).toList()))
            ? lookUp.refusal()
            : new Input.LookedUpForLeaf(lookUp, Optional.of(found));
      }
    };
  }

  /**
   * Whether pruning may have taken a listed envelope from before the leaf's grant. The leaf would
   * report it as lost, whereas a new page leaves it out, and still names any real loss.
   */
  private boolean mustListAgain(PeerId leaf, List<TxId> requested, Collection<TxId> found)
      throws StoreException {
    List<TxId> absent =
        requested.stream().filter(Predicate.not(Set.copyOf(found)::contains)).toList();
    return !absent.isEmpty()
        && !context.store().withBodies(absent).containsAll(absent)
        && readers.takeListedBeforeGrant(leaf);
  }

  /**
   * A leaf may have the members' envelopes in its topics, and its own. That includes those that no
   * page lists, but that a leaf may need for a repair.
   */
  private List<Announcement> permitted(Effect.LookUpForLeaf request, LeafRights rights)
      throws StoreException {
    Map<TxId, Announcement> found = new HashMap<>();
    if (request.page().isPresent()) {
      for (LeafRows.Item item :
          rows.between(
              rights.receive(),
              List.of(),
              request.page().getAsLong(),
              entries.last(),
              LeafPage.MAX)) {
        if (item instanceof LeafRows.Stored stored) {
          found.put(stored.what().id(), stored.what());
        }
      }
    }
    List<TxId> others = request.ids().stream().filter(id -> !found.containsKey(id)).toList();
    if (!others.isEmpty()) {
      PeerId member = context.origins().apply(request.leaf()).id();
      Set<TxId> inLog = context.store().withBodies(others);
      for (TxId id : others) {
        Optional<IndexEntry> stored = inLog.contains(id) ? entryOf(id) : rows.withCopy(id);
        stored
            .filter(entry ->
                entry.origin().equals(member)
                    || (!MessageSelection.isOfStrangers(entry.listing())
                        && rights.mayReceive(entry.listing())))
            .ifPresent(entry -> found.put(id, new Announcement(id, entry.sizeBytes())));
        if (stored.isEmpty() && inLog.contains(id)) {
          unlistedOf(id)
              .filter(it ->
                  it.strand().origin().equals(member)
                      || (it.strand().isTrusted() && rights.mayReceive(it.strand().topic())))
              .ifPresent(it -> found.put(id, new Announcement(id, it.sizeBytes())));
        }
      }
    }
    return request.ids().stream().distinct().filter(found::containsKey).map(found::get).toList();
  }

  private record Unlisted(StrandKey strand, int sizeBytes) {}

  /** An envelope in the log that waits, or whose bytes have returned after the scan passed it. */
  private Optional<Unlisted> unlistedOf(TxId id) throws StoreException {
    Optional<VerifiedEnvelope> waits = waitingOf(id);
    if (waits.isPresent()) {
      return waits.map(it -> new Unlisted(it.strand(), it.row().sizeBytes()));
    }
    // This reads no large bodies, which would hold up the indexer.
    return context.store().find(List.of(id)).stream().findFirst().flatMap(this::parse);
  }

  private Optional<Unlisted> parse(Transaction body) {
    try {
      Envelope envelope = Envelope.parse(body);
      String topic = envelope.header().topic();
      Origin origin = context.origins().apply(envelope.key()).in(topic);
      return Optional.of(
          new Unlisted(new StrandKey(origin.id(), topic, origin.isTrusted()), body.size()));
    } catch (InvalidEnvelopeException plain) {
      return Optional.empty();
    }
  }

  /**
   * Adds the permitted envelopes that only the index still has to those from the log. A result
   * without IDs ends the leaf's read.
   */
  public Input.LogBodiesLoaded withCopies(Input.LogBodiesLoaded loaded) throws StoreException {
    Map<TxId, Transaction> found = new HashMap<>();
    loaded.bodies().forEach(body -> found.put(body.id(), body));
    for (TxId id : loaded.ids()) {
      Optional<IndexEntry> entry = found.containsKey(id) ? Optional.empty() : rows.withCopy(id);
      if (entry.isPresent()) {
        index.copyOf(entry.get()).ifPresent(copy -> found.put(id, copy));
      }
    }
    if (mustListAgain(loaded.request().reader(), loaded.ids(), found.keySet())) {
      return loaded.request().refusal();
    }
    return new Input.LogBodiesLoaded(
        loaded.request(),
        loaded.ids(),
        loaded.ids().stream().filter(found::containsKey).map(found::get).toList());
  }

  /** Finds the origins of delivered and waiting envelopes without reading their records. */
  public Input.OriginsFound originsOf(List<TxId> ids) throws StoreException {
    List<Input.OriginsFound.Entry> found = new ArrayList<>();
    for (TxId id : ids) {
      originOf(id).ifPresent(found::add);
    }
    return new Input.OriginsFound(ids, found);
  }

  private Optional<Input.OriginsFound.Entry> originOf(TxId id) throws StoreException {
    long sequence = context.store().sequenceOf(id).orElse(0L);
    Optional<IndexEntry> delivered = entryAt(sequence, id);
    if (delivered.isPresent()) {
      return delivered.map(
          it -> new Input.OriginsFound.Entry(new Announcement(id, it.sizeBytes()), it.origin()));
    }
    return waitingOf(id)
        .map(it ->
            new Input.OriginsFound.Entry(
                new Announcement(id, it.row().sizeBytes()), it.strand().origin()));
  }

  private Optional<VerifiedEnvelope> waitingOf(TxId id) throws StoreException {
    long sequence = context.store().sequenceOf(id).orElse(0L);
    return waiting.after(sequence - 1).filter(it -> it.row().id().equals(id));
  }

  private Optional<IndexEntry> entryOf(TxId id) throws StoreException {
    return entryAt(context.store().deliveryOf(id).map(Delivery::sequence).orElse(0L), id);
  }

  private Optional<IndexEntry> entryAt(long sequence, TxId id) throws StoreException {
    return entries.inLog(sequence - 1, sequence, 1).stream()
        .filter(entry -> entry.hash().equals(id))
        .findFirst();
  }
}
