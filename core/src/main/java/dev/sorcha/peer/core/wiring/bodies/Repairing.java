package dev.sorcha.peer.core.wiring.bodies;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Change;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.boundary.Input;
import dev.sorcha.peer.core.boundary.NodeEvent;
import dev.sorcha.peer.core.gossip.Gossip;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.link.Links;
import dev.sorcha.peer.core.members.Members;
import dev.sorcha.peer.core.model.NetworkState;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.outbox.Outbox;
import dev.sorcha.peer.core.peers.PeerDirectory;
import dev.sorcha.peer.core.refill.LeafRepairs;
import dev.sorcha.peer.core.refill.Refills;
import dev.sorcha.peer.core.refill.RepairQueue;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * Fetches the bytes of transactions that are damaged in the store: small ones with {@link Refills},
 * large ones with {@link LargeBodies}. {@link LeafRepairs} gets what no member supplies. They are
 * saved, and neither announced nor delivered again.
 */
public final class Repairing {

  private final RepairQueue queue = new RepairQueue();
  private final PeerDirectory directory;
  private final Links links;
  private final Members members;
  private final Gossip gossip;
  private final Outbox outbox;
  private final Refills refills;
  private final LeafRepairs leaves;
  private final LargeBodies large;
  private final Supplier<List<PeerId>> askable;

  /** Whether the store has asked for something in this batch. */
  private boolean isAsked;

  /** Whether the store has asked for something, and has not reported the end of its damage. */
  private boolean isDamaged;

  /** The peers that could be asked at the end of the previous batch. */
  private List<PeerId> sources = List.of();

  /**
   * @param askable supplies the linked peers that can serve a request
   */
  public Repairing(
      PeerDirectory directory,
      Links links,
      Members members,
      Gossip gossip,
      Outbox outbox,
      Refills refills,
      LeafRepairs leaves,
      LargeBodies large,
      Supplier<List<PeerId>> askable) {
    this.directory = directory;
    this.links = links;
    this.members = members;
    this.gossip = gossip;
    this.outbox = outbox;
    this.refills = refills;
    this.leaves = leaves;
    this.large = large;
    this.askable = askable;
  }

  public void onInput(Input.OfRepair input, LogReader logs, Instant now, Effects out) {
    switch (input) {
      case Input.RepairWanted(var entries) -> {
        queue.onWanted(entries, now);
        entries.forEach(what -> outbox.custody().onDamaged(what.id(), now, out));
        isAsked = true;
        if (!isDamaged) {
          isDamaged = true;
          sources = askable.get();
          var _ = leaves.setSources(links.leaves());
        }
        if (askable.get().isEmpty()) {
          entries.forEach(what -> leaves.onWanted(what.id()));
        }
      }
      case Input.OriginsFound found -> leaves.onOriginsFound(found, now);
      case Input.Repaired(var entries) -> {
        for (Announcement what : entries) {
          queue.onRepaired(what.id());
          leaves.onRepaired(what.id());
          gossip.onRepaired(what);
        }
        logs.onStoredOld();
      }
      case Input.DamageChanged(var found, var repaired, var left) -> {
        isDamaged &= left > 0;
        if (found > 0) {
          out.publish(new NodeEvent.StorageDamaged(found));
        }
        if (repaired > 0) {
          out.publish(new NodeEvent.StorageRepaired(repaired, left));
        }
      }
    }
  }

  /** Begins as many requests as the limits allow. Without a linked peer they wait for one. */
  public void onBatchEnded(Instant now, Effects out) {
    boolean isAlone =
        isAsked && directory.state() == NetworkState.STANDALONE && !members.isAloneWithLeaves();
    isAsked = false;
    List<PeerId> peers = isDamaged || !queue.isEmpty() ? askable.get() : List.of();
    boolean hasNewLeaf = leaves.setSources(isDamaged ? links.leaves() : List.of());
    if (hasNewLeaf || (!peers.equals(sources) && !sources.containsAll(peers))) {
      out.save(new Change.NewRepairSource());
    }
    sources = peers;
    leaves.onBatchEnded(now, out);
    if (!peers.isEmpty()) {
      queue.drain(
          now,
          what -> refills.repair(what.id(), peers, now, out),
          what -> large.repair(what, peers, now, out));
    } else if (isAlone) {
      out.save(new Change.NoRepairSource());
    }
  }
}
