package dev.sorcha.peer.topics.leaves;

import dev.sorcha.peer.core.model.PeerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the {@link LeafProgress} of each leaf that has a cursor here, under the ID of the member,
 * which outlasts a change of key. It is saved when pruning approaches the saved one, which happens
 * about twice in each period of retention. Only the indexer's thread uses it after {@link
 * #connect}.
 */
public final class RebuildEvidence {

  private final Map<PeerId, LeafProgress> current = new LinkedHashMap<>();
  private Map<PeerId, LeafProgress> saved = Map.of();
  private Predicate<Map<PeerId, LeafProgress>> writer = _ -> true;

  RebuildEvidence() {}

  /**
   * Takes the table of the last run.
   *
   * @param writer saves the table outside the index, and returns whether that succeeded
   */
  public void connect(
      Map<PeerId, LeafProgress> stored, Predicate<Map<PeerId, LeafProgress>> writer) {
    this.saved = stored;
    this.writer = writer;
    current.putAll(stored);
  }

  void onMeasured(PeerId leaf, LeafProgress progress) {
    current.put(leaf, progress);
  }

  void saveIfOutdated(Set<PeerId> leaves, long prunedThrough) {
    current.keySet().retainAll(leaves);
    if (prunedThrough > 0
        && current.entrySet().stream()
            .anyMatch(it -> isOutdated(it.getKey(), it.getValue(), prunedThrough))) {
      save();
    }
  }

  private boolean isOutdated(PeerId leaf, LeafProgress progress, long prunedThrough) {
    LeafProgress before = saved.get(leaf);
    return before == null || progress.outdates(before, prunedThrough);
  }

  /** The notices of a new index up to this one stand only for pruning up to a sequence. */
  public void onRebuilt(long notice, long prunedThrough) {
    current.replaceAll((_, it) -> it.afterRebuild(notice, prunedThrough));
    save();
  }

  /** Saves the changes, if there are any. */
  public void save() {
    Map<PeerId, LeafProgress> copy = new LinkedHashMap<>(current);
    if (!copy.equals(saved) && writer.test(copy)) {
      saved = copy;
    }
  }

  /**
   * The position up to which a leaf with this cursor in a lost index may skip notices; 0 for none.
   */
  long waivedNotice(PeerId leaf, List<String> patterns, long cursor) {
    LeafProgress progress = current.get(leaf);
    return progress != null && progress.holdsFor(patterns, cursor) ? progress.waivedNotice() : 0;
  }
}
