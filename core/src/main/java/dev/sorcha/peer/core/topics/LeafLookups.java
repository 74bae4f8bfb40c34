package dev.sorcha.peer.core.topics;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effect;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.model.PeerId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/**
 * Holds each request by hash of a leaf until the topic index has said which of its transactions the
 * leaf may have.
 *
 * <p>Invariant: the index works on the first waiting request of each leaf, and on no other.
 */
public final class LeafLookups {

  /** The limit for the IDs of one leaf: those of its reader, and some for repairs and chunks. */
  static final int MAX_WAITING = LeafBodies.MAX_REQUESTED + 256;

  /** Answers a request. */
  public interface Answer {

    /**
     * Sends the response.
     *
     * @param permitted what the leaf may have; empty if the index cannot tell at present
     */
    void send(Optional<List<Announcement>> permitted, Effects out);
  }

  private record Lookup(Effect.LookUpForLeaf request, Answer answer) {}

  private final LinkedHashMap<PeerId, ArrayDeque<Lookup>> waiting = new LinkedHashMap<>();

  public void add(Effect.LookUpForLeaf request, Answer answer, Effects out) {
    if (request.ids().isEmpty()) {
      return;
    }
    ArrayDeque<Lookup> queue = waiting.computeIfAbsent(request.leaf(), _ -> new ArrayDeque<>());
    int ids = queue.stream().mapToInt(it -> it.request().ids().size()).sum();
    if (ids + request.ids().size() > MAX_WAITING) {
      answer.send(Optional.empty(), out);
      return;
    }
    queue.add(new Lookup(request, answer));
    if (queue.size() == 1) {
      out.history(request);
    }
  }

  public void onLookedUp(Input.LookedUpForLeaf result, Effects out) {
    ArrayDeque<Lookup> queue = waiting.get(result.request().leaf());
    // Any other result is left over from an earlier link.
    if (queue != null && !queue.isEmpty() && queue.element().request().equals(result.request())) {
      queue.remove().answer().send(result.permitted(), out);
      if (!queue.isEmpty()) {
        out.history(queue.element().request());
      }
    }
  }

  public void onLinkGone(PeerId peer) {
    waiting.remove(peer);
  }
}
