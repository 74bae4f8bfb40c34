package dev.sorcha.peer.node.topics.order;

import dev.sorcha.peer.node.topics.envelope.EnvelopeHeader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What was delivered of one origin in one topic.
 *
 * <p>Epochs form a chain, because each names the one that it follows. Where this node cannot see
 * the chain, because it lacks or has forgotten a whole epoch, it sets a <i>barrier</i>: an envelope
 * from before that time is late, unless its epoch descends from the one after the barrier.
 */
public final class OriginStream {

  private static final int MAX_EPOCHS = 8;
  private static final int MAX_HOLES = 16;

  /** The last message that was delivered in order. */
  public record Head(long epoch, long number, long time) {
    public static final Head NONE = new Head(0, 0, 0);
  }

  private static final class Epoch {
    long highest;
    long lastTime;

    /** Whether a later epoch has begun, so that any further message is late. */
    boolean isClosed;

    boolean isAfterBarrier;

    /** The last number of each undelivered range below the highest, by its first. */
    final TreeMap<Long, Long> holes = new TreeMap<>();

    void addHole(long first, long last) {
      if (first <= last) {
        holes.put(first, last);
      }
      if (holes.size() > MAX_HOLES) {
        long lowest = holes.pollFirstEntry().getKey();
        holes.put(lowest, holes.pollFirstEntry().getValue());
      }
    }

    /** Returns false unless the range lies in one hole. */
    boolean fill(long first, long last) {
      Map.Entry<Long, Long> hole = holes.floorEntry(first);
      if (hole == null || hole.getValue() < last) {
        return false;
      }
      long from = hole.getKey();
      long through = hole.getValue();
      holes.remove(from);
      addHole(from, first - 1);
      addHole(last + 1, through);
      return true;
    }
  }

  /** In the order of their last use. */
  private final LinkedHashMap<Long, Epoch> epochs = new LinkedHashMap<>();

  private long barrier = Long.MIN_VALUE;
  private Head head = Head.NONE;

  public Head head() {
    return head;
  }

  boolean isEmpty() {
    return epochs.isEmpty();
  }

  /** Whether nothing has to be delivered before this envelope. */
  boolean isReady(EnvelopeHeader header) {
    Epoch own = epochs.get(header.epoch());
    if (isOvertaken(header)) {
      return true;
    }
    if (own != null) {
      return header.firstNumber() <= own.highest + 1;
    }
    Epoch earlier = earlierEpoch(header);
    return header.firstNumber() == 1
        && (earlier == null
            ? !lacksEarlierEpoch(header)
            : earlier.highest >= header.followsNumber());
  }

  private @Nullable Epoch earlierEpoch(EnvelopeHeader header) {
    return header.followsEarlierEpoch() ? epochs.get(header.followsEpoch()) : null;
  }

  /** A restored origin may follow an epoch that this node has had and forgotten. */
  private boolean lacksEarlierEpoch(EnvelopeHeader header) {
    return header.followsEarlierEpoch() && header.previousTime() > barrier;
  }

  private boolean isOvertaken(EnvelopeHeader header) {
    Epoch own = epochs.get(header.epoch());
    if (own != null && own.isClosed) {
      return true;
    }
    Epoch known = own == null ? earlierEpoch(header) : own;
    return header.time() <= barrier && (known == null || !known.isAfterBarrier);
  }

  /** Records an envelope. If it is not ready, what it waits for becomes missing. */
  Placement deliver(VerifiedEnvelope envelope) {
    EnvelopeHeader header = envelope.header();
    boolean isLate = isOvertaken(header);
    List<NumberRange> missing = new ArrayList<>();
    Epoch own = epochs.get(header.epoch());
    if (own == null && isLate) {
      // A replay must not displace the epochs that are in use.
      return Placement.LATE;
    }
    own = own == null ? begin(header, missing) : own;
    long next = own.highest + 1;
    own.highest = Math.max(own.highest, envelope.lastNumber());
    if (header.firstNumber() < next) {
      return own.fill(header.firstNumber(), envelope.lastNumber())
          ? Placement.LATE
          : Placement.REUSED;
    }
    own.addHole(next, header.firstNumber() - 1);
    own.lastTime = Math.max(own.lastTime, header.time());
    if (isLate) {
      return Placement.LATE;
    }
    if (next < header.firstNumber()) {
      missing.add(new NumberRange(header.epoch(), next, header.firstNumber() - 1));
    }
    own.isAfterBarrier = true;
    head = new Head(header.epoch(), envelope.lastNumber(), header.time());
    epochs.putLast(header.epoch(), own);
    while (epochs.size() > MAX_EPOCHS) {
      barrier = Math.max(barrier, epochs.pollFirstEntry().getValue().lastTime);
    }
    return new Placement(Placement.Kind.NEXT, missing);
  }

  /** Begins an epoch, and closes the one that it follows. */
  private Epoch begin(EnvelopeHeader header, List<NumberRange> missing) {
    Epoch earlier = earlierEpoch(header);
    boolean isMissing = earlier == null && lacksEarlierEpoch(header);
    // An origin that has lost its index and pruned its messages names no earlier epoch.
    if (isMissing || !header.followsEarlierEpoch()) {
      barrier = Math.max(barrier, header.time());
      epochs.values().forEach(other -> other.isAfterBarrier = false);
    }
    if (isMissing) {
      earlier = new Epoch();
      epochs.put(header.followsEpoch(), earlier);
    }
    if (earlier != null) {
      if (earlier.highest < header.followsNumber()) {
        missing.add(
            new NumberRange(header.followsEpoch(), earlier.highest + 1, header.followsNumber()));
        earlier.addHole(earlier.highest + 1, header.followsNumber());
        earlier.highest = header.followsNumber();
        earlier.lastTime = Math.max(earlier.lastTime, header.previousTime());
      }
      earlier.isClosed = true;
    }
    return new Epoch();
  }

  public void writeTo(DataOutput out) throws IOException {
    out.writeLong(barrier);
    out.writeLong(head.epoch());
    out.writeLong(head.number());
    out.writeLong(head.time());
    out.writeByte(epochs.size());
    for (Map.Entry<Long, Epoch> entry : epochs.entrySet()) {
      Epoch epoch = entry.getValue();
      out.writeLong(entry.getKey());
      out.writeLong(epoch.highest);
      out.writeLong(epoch.lastTime);
      out.writeBoolean(epoch.isClosed);
      out.writeBoolean(epoch.isAfterBarrier);
      out.writeByte(epoch.holes.size());
      for (Map.Entry<Long, Long> hole : epoch.holes.entrySet()) {
        out.writeLong(hole.getKey());
        out.writeLong(hole.getValue());
      }
    }
  }

  public static OriginStream readFrom(DataInput in) throws IOException {
    OriginStream stream = new OriginStream();
    stream.barrier = in.readLong();
    stream.head = new Head(in.readLong(), in.readLong(), in.readLong());
    for (int count = in.readByte(); count > 0; count--) {
      Epoch epoch = new Epoch();
      stream.epochs.put(in.readLong(), epoch);
      epoch.highest = in.readLong();
      epoch.lastTime = in.readLong();
      epoch.isClosed = in.readBoolean();
      epoch.isAfterBarrier = in.readBoolean();
      for (int holes = in.readByte(); holes > 0; holes--) {
        epoch.addHole(in.readLong(), in.readLong());
      }
    }
    return stream;
  }
}
