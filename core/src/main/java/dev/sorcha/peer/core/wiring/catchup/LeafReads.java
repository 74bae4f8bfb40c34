package dev.sorcha.peer.core.wiring.catchup;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Frame;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.HistoryState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.core.topics.LeafBodies;
import dev.sorcha.peer.core.topics.LeafLookups;
import dev.sorcha.peer.core.topics.LeafPages;
import dev.sorcha.peer.core.wiring.bodies.LargeBodies;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Answers the requests of leaves for pages and bodies. Whatever the topic index does not permit is
 * answered as absent.
 */
final class LeafReads {

  private final Gossip gossip;
  private final LargeBodies large;
  private final LeafPages pages;
  private final LeafLookups lookups = new LeafLookups();
  private final LeafBodies bodies = new LeafBodies();

  LeafReads(Gossip gossip, LargeBodies large, HistoryState state) {
    this.gossip = gossip;
    this.large = large;
    this.pages = new LeafPages(state);
  }

  LeafBodies bodies() {
    return bodies;
  }

  /** Takes a frame of a leaf if it belongs to reading, and returns whether it does. */
  boolean onFrame(PeerId leaf, Frame frame, Instant now, Effects out) {
    switch (frame) {
      case Frame.History.Ask ask -> pages.onAsk(leaf, ask, now, out);
      case Frame.History.Ack(var cursor) -> pages.onAck(leaf, cursor);
      case Frame.History.Get(var after, var ids) ->
          lookups.add(
              new Effect.LookUpForLeaf(leaf, OptionalLong.of(after), ids),
              (permitted, next) -> sendListed(leaf, ids, permitted, next),
              out);
      case Frame.Get(var ids) ->
          lookUp(
              leaf,
              ids,
              (permitted, next) -> sendWhole(leaf, ids, permitted.orElse(List.of()), next),
              out);
      case Frame.Large.AskContents(var id) ->
          lookUpLarge(
              leaf,
              id,
              (isServed, next) -> large.server().onAskContents(leaf, id, isServed, next),
              out);
      case Frame.Large.AskPieces(var id, var chunks) ->
          lookUpLarge(
              leaf,
              id,
              (isServed, next) -> large.server().onAskPieces(leaf, id, chunks, isServed, next),
              out);
      default -> {
        return false;
      }
    }
    return true;
  }

  void lookUp(PeerId leaf, List<TxId> ids, LeafLookups.Answer answer, Effects out) {
    lookups.add(new Effect.LookUpForLeaf(leaf, OptionalLong.empty(), ids), answer, out);
  }

  /** A refusal also ends the leaf's read, which would wait for the body and then report a loss. */
  private void lookUpLarge(PeerId leaf, TxId id, BiConsumer<Boolean, Effects> answer, Effects out) {
    lookUp(
        leaf,
        List.of(id),
        (permitted, next) -> {
          if (permitted.isEmpty()) {
            next.send(leaf, new Frame.History.Refused());
          }
          answer.accept(!permitted.orElse(List.of()).isEmpty(), next);
        },
        out);
  }

  private void sendListed(
      PeerId leaf, List<TxId> ids, Optional<List<Announcement>> permitted, Effects out) {
    if (permitted.isEmpty()) {
      // The reader would take an absent body for a loss.
      out.send(leaf, new Frame.History.Refused());
      return;
    }
    List<Announcement> served =
        permitted.orElse(List.of()).stream()
            .filter(it -> it.sizeBytes() <= Frame.MAX_WHOLE)
            .toList();
    List<TxId> absent = without(ids, served);
    if (!absent.isEmpty()) {
      out.send(leaf, new Frame.History.Unavailable(absent, List.of()));
    }
    bodies.onRequested(leaf, served, out);
  }

  private void sendWhole(PeerId leaf, List<TxId> ids, List<Announcement> permitted, Effects out) {
    List<Announcement> served =
        permitted.stream().limit(gossip.server().roomForLeaf(leaf)).toList();
    List<TxId> absent = without(ids, served);
    if (!absent.isEmpty()) {
      out.send(leaf, new Frame.NotFound(absent));
    }
    gossip.server().onGet(leaf, served.stream().map(Announcement::id).toList(), out);
  }

  private static List<TxId> without(List<TxId> ids, List<Announcement> served) {
    Set<TxId> others = new LinkedHashSet<>(ids);
    served.forEach(it -> others.remove(it.id()));
    return List.copyOf(others);
  }

  void onInput(Input.OfLeafIndex input, Instant now, Effects out) {
    switch (input) {
      case Input.ListedForLeaf listed -> pages.onListed(listed, now, out);
      case Input.LookedUpForLeaf result -> lookups.onLookedUp(result, out);
      case Input.IndexedForLeaf(var leaf) -> pages.onNews(leaf, out);
    }
  }

  void onLinkGone(PeerId peer, Effects out) {
    pages.onLinkGone(peer);
    lookups.onLinkGone(peer);
    bodies.onLinkGone(peer, out);
  }
}
