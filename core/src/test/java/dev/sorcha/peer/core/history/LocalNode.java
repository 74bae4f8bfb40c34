package dev.sorcha.peer.core.history;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.boundary.Effects;
import dev.sorcha.peer.core.history.reading.LogReader;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The rest of a node, as its {@link LogReader} sees it. Tests set and read the fields. */
public final class LocalNode implements LogReader.Local {
  public final List<Transaction> saved = new ArrayList<>();
  public final List<TxId> withGossip = new ArrayList<>();
  public Predicate<TxId> isArriving = withGossip::contains;
  public Predicate<TxId> isDenied = _ -> false;
  public Predicate<PeerId> isMember = _ -> true;
  long maxBytes = 10 << 20;
  public long arrivedBytes;
  public boolean isLargeNetwork;

  @Override
  public boolean isStored(TxId id) {
    return false;
  }

  @Override
  public boolean isArriving(PeerId from, Announcement what) {
    return isArriving.test(what.id());
  }

  @Override
  public boolean isDenied(PeerId from, Announcement what) {
    return isDenied.test(what.id());
  }

  @Override
  public void fetch(PeerId from, List<Announcement> entries, Instant at, Effects effects) {
    entries.forEach(what -> withGossip.add(what.id()));
  }

  @Override
  public void save(PeerId from, Transaction body, Optional<Instant> firstSeen, Effects effects) {
    saved.add(body);
  }

  @Override
  public void expect(PeerId from, long bytes, Instant at) {}

  @Override
  public long maxTransactionBytes() {
    return maxBytes;
  }

  @Override
  public boolean isMember(PeerId peer) {
    return isMember.test(peer);
  }

  @Override
  public boolean isLargeNetwork(Instant at) {
    return isLargeNetwork;
  }

  @Override
  public void onLogRead(PeerId peer, Instant at, Effects effects) {}

  @Override
  public long arrivedBytes(Announcement what) {
    return arrivedBytes;
  }
}
