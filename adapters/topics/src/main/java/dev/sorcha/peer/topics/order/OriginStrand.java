package dev.sorcha.peer.topics.order;

import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What was delivered of one origin in one topic.
 *
 * <p>Epochs form a chain, because each names the one that it follows. Only the epoch of the head
 * delivers {@code next} messages. Along the chain, no clock matters. At a fork, or where a whole
 * epoch is lost, a successor's key wins, and otherwise the timeline with the later signed start.
 */
public final class OriginStrand {
  private static final int MAX_EPOCHS = 8;

  /** A signed time that lies further ahead of this node's clock is taken to be wrong. */
  private static final long MAX_SKEW_MILLIS = Duration.ofMinutes(5).toMillis();

  /** The signer of an empty strand, and of one that version 1 of the index has saved. */
  private static final long UNKNOWN_SIGNER = 0;

  /** The last message that was delivered in order. */
  public record Head(long epoch, long number, long time, int clockSetbacks) {
    public static final Head NONE = new Head(0, 0, 0, 0);

    /** Times are comparable only between two setbacks of the origin's clock. */
    public boolean isSignedAfter(Head other) {
      return clockSetbacks == other.clockSetbacks
          ? time > other.time
          : clockSetbacks > other.clockSetbacks;
    }

    /** The last of an envelope's messages. */
    public static Head lastOf(EnvelopeHeader header, int count) {
      return new Head(
          header.epoch(), header.firstNumber() + count - 1, header.time(), header.clockSetbacks());
    }
  }

  /** What is known of the messages before the first envelope. */
  enum Beginning {
    /** There are none, they predate this index, or their epoch is forgotten. */
    SETTLED(0),
    /** They were given up. */
    LOST(1),
    /** They predate this index, but the node may never have had them. Only their IDs can tell. */
    UNCONFIRMED(2);

    private final int code;

    Beginning(int code) {
      this.code = code;
    }

    private static Beginning of(int code) {
      return code == SETTLED.code ? SETTLED : code == UNCONFIRMED.code ? UNCONFIRMED : LOST;
    }
  }

  /** In the order of their last use, but that of the head is always the last. */
  private final LinkedHashMap<Long, Epoch> epochs = new LinkedHashMap<>();

  /** Epochs that ended by this signed time may be unknown although the strand has passed them. */
  private long passedUntil = Long.MIN_VALUE;

  private Head head = Head.NONE;

  /** The signed start of the head's epoch, and when the head reached this node. */
  private long startedAt;

  private long arrivedAt;

  /** The beginning of the key that signed the head, and its generation or else a lower bound. */
  private long signer = UNKNOWN_SIGNER;

  private int generation;

  /** See {@link Placement#timeline}. */
  private long timeline;

  private Beginning beginning = Beginning.SETTLED;

  Beginning beginning() {
    return beginning;
  }

  /**
   * What preceded the first envelope predates this index, and so is not reported as a loss.
   *
   * @param isRecognisable whether the node would recognise the previous envelope by its ID
   */
  public void noteBegunEarlier(boolean isRecognisable) {
    beginning = isRecognisable ? Beginning.UNCONFIRMED : Beginning.SETTLED;
  }

  /** The origin has offered what precedes the first envelope. Returns whether that is news. */
  public boolean confirmBeginning() {
    boolean isNews = beginning == Beginning.UNCONFIRMED;
    if (isNews) {
      beginning = Beginning.SETTLED;
    }
    return isNews;
  }

  public Head head() {
    return head;
  }

  public boolean isEmpty() {
    return epochs.isEmpty();
  }

  /** The highest number of an epoch that was delivered or given up; empty for an unknown epoch. */
  public OptionalLong passedThrough(long epoch) {
    return epochs.containsKey(epoch)
        ? OptionalLong.of(isHead(epoch) ? head.number() : Long.MAX_VALUE)
        : OptionalLong.empty();
  }

  /**
   * The remembered numbers that were delivered, or that precede all those and may predate this
   * node. A range that begins above 1 follows numbers that were given up, and may be empty.
   */
  List<NumberRange> settled() {
    return settled(beginning == Beginning.SETTLED);
  }

  /** The same once the origin has offered what precedes the first envelope. */
  List<NumberRange> settledAfterOffer() {
    return settled(beginning != Beginning.LOST);
  }

  private List<NumberRange> settled(boolean includesBeginning) {
    List<NumberRange> ranges = new ArrayList<>();
    epochs.entrySet().stream()
        .sorted(Comparator.comparingLong(it -> it.getValue().lastTime()))
        .forEach(it -> ranges.addAll(it.getValue().delivered(it.getKey())));
    for (int i = 0; i < ranges.size() && includesBeginning; i++) {
      NumberRange range = ranges.get(i);
      ranges.set(i, new NumberRange(range.epoch(), 1, range.last()));
      if (range.first() <= range.last()) {
        break;
      }
    }
    return ranges;
  }

  /** The last delivered message of each remembered epoch, ending with the head. */
  List<Head> ends() {
    List<Head> ends = new ArrayList<>();
    epochs.forEach((id, epoch) ->
        epoch.delivered(id).reversed().stream()
            .filter(it -> it.first() <= it.last() && !isHead(id))
            .findFirst()
            .ifPresent(
                it -> ends.add(new Head(id, it.last(), epoch.lastTime(), head.clockSetbacks()))));
    if (!isEmpty()) {
      ends.add(head);
    }
    return ends;
  }

  /** Whether an unknown epoch is certainly one that this index has never had. */
  boolean remembersAllEpochs() {
    return epochs.size() < MAX_EPOCHS;
  }

  /** When the oldest remembered epoch that has a delivered message was last signed. */
  long endOfFirstEpoch() {
    return epochs.values().stream()
        .filter(Epoch::hasDelivered)
        .mapToLong(Epoch::lastTime)
        .reduce(head.time(), Math::min);
  }

  /** Whether an unknown epoch that signed at this time belongs to the strand's past. */
  public boolean hasPassed(int clockSetbacks, long time) {
    return !isAfter(clockSetbacks, time, passedUntil);
  }

  /** Whether nothing has to be delivered before this envelope. */
  public boolean isReady(VerifiedEnvelope envelope) {
    return lacking(envelope).isEmpty();
  }

  /** The messages that an envelope has to wait for, as far as it names them. */
  public List<NumberRange> lacking(VerifiedEnvelope envelope) {
    EnvelopeHeader header = envelope.header();
    Epoch own = epochOf(envelope);
    if (seniority(envelope) < 0 || (own != null && !isNewest(envelope))) {
      return List.of();
    }
    List<NumberRange> ranges = new ArrayList<>();
    if (own == null && header.followsEarlierEpoch()) {
      long followed = header.followsEpoch();
      long passed = passedThrough(followed).orElse(followsForgotten(envelope) ? Long.MAX_VALUE : 0);
      if (passed < header.followsNumber()) {
        ranges.add(new NumberRange(followed, passed + 1, header.followsNumber()));
      }
    }
    long next = own == null ? 1 : own.highest() + 1;
    if (next < header.firstNumber()) {
      ranges.add(new NumberRange(header.epoch(), next, header.firstNumber() - 1));
    }
    return Collections.unmodifiableList(ranges);
  }

  /** A restored origin may follow an epoch that this node has had and forgotten. */
  private boolean followsForgotten(VerifiedEnvelope envelope) {
    EnvelopeHeader header = envelope.header();
    // A restore also takes back the count of setbacks, so a lower one does not show age.
    int setbacks =
        isNewest(envelope)
            ? Math.max(header.clockSetbacks(), head.clockSetbacks())
            : header.clockSetbacks();
    return hasPassed(setbacks, header.previousTime()) && header.time() > head.time();
  }

  /** Records an envelope. If it is not ready, what it waits for becomes missing. */
  public Placement deliver(VerifiedEnvelope envelope) {
    if (seniority(envelope) < 0) {
      return Placement.LATE;
    }
    EnvelopeHeader header = envelope.header();
    Epoch own = Objects.requireNonNullElseGet(epochOf(envelope), Epoch::new);
    boolean isNext = header.firstNumber() > own.highest() && isNewest(envelope);
    List<NumberRange> missing = isNext ? lacking(envelope) : List.of();
    if (isEmpty() && !missing.isEmpty()) {
      beginning = Beginning.LOST;
    }
    if (isNext) {
      advance(envelope, missing);
    }
    boolean isNew = own.add(header.firstNumber(), envelope.lastNumber(), header.time());
    epochs.putLast(header.epoch(), own);
    epochs.putLast(head.epoch(), Objects.requireNonNull(epochs.get(head.epoch())));
    while (epochs.size() > MAX_EPOCHS) {
      beginning = Beginning.SETTLED;
      passedUntil = Math.max(passedUntil, epochs.pollFirstEntry().getValue().lastTime());
    }
    // A time from a clock that has been corrected since must not outlast the correction.
    passedUntil = Math.min(passedUntil, head.time());
    if (isNext) {
      return new Placement(Placement.Kind.NEXT, missing, false, timeline);
    }
    return isNew ? Placement.LATE : Placement.REUSED;
  }

  private void advance(VerifiedEnvelope envelope, List<NumberRange> missing) {
    EnvelopeHeader header = envelope.header();
    if (isHead(header.epoch())) {
      startedAt = Math.min(startedAt, header.time());
    } else {
      startedAt = header.time();
      passedUntil = continuesHead(header) ? passedUntil : header.time() - 1;
      if (!continuesHead(header) || header.followsNumber() < head.number()) {
        timeline = envelope.sequence();
      }
    }
    for (NumberRange range : missing) {
      if (range.epoch() != header.epoch()) {
        epochs
            .computeIfAbsent(range.epoch(), _ -> new Epoch())
            .skipThrough(range.last(), header.previousTime());
      }
    }
    head = Head.lastOf(header, envelope.count());
    arrivedAt = envelope.receivedAt();
    signer = signerOf(envelope);
    generation = envelope.generation();
  }

  /** A successor starts afresh, even if a retired key has used the ID of its epoch. */
  private @Nullable Epoch epochOf(VerifiedEnvelope envelope) {
    return seniority(envelope) > 0 ? null : epochs.get(envelope.header().epoch());
  }

  /** Positive if the envelope's key has succeeded the head's, and negative if it preceded it. */
  private int seniority(VerifiedEnvelope envelope) {
    int comparison = Integer.compare(envelope.generation(), generation);
    if (signer == UNKNOWN_SIGNER) {
      return Math.min(0, comparison);
    }
    return signer == signerOf(envelope) ? 0 : comparison;
  }

  /**
   * If the head's signer is unknown, and it signed after this key was replaced, it counts as a
   * successor. Returns whether the strand has changed.
   */
  public boolean noteReplaced(Origin key) {
    boolean isNews =
        signer == UNKNOWN_SIGNER
            && !isEmpty()
            && generation <= key.generation()
            && key.validity().at(/* sequence= */ 0, head.time()) == KeyStatus.RETIRED;
    if (isNews) {
      generation = key.generation() + 1;
    }
    return isNews;
  }

  private static long signerOf(VerifiedEnvelope envelope) {
    return HexFormat.fromHexDigitsToLong(envelope.key().hex(), 0, 2 * Long.BYTES);
  }

  private boolean isHead(long epoch) {
    return !isEmpty() && head.epoch() == epoch;
  }

  private boolean continuesHead(EnvelopeHeader header) {
    return header.followsEarlierEpoch() && isHead(header.followsEpoch());
  }

  /** Whether the envelope is on the newest timeline. */
  private boolean isNewest(VerifiedEnvelope envelope) {
    EnvelopeHeader header = envelope.header();
    if (isEmpty() || isHead(header.epoch()) || seniority(envelope) > 0) {
      return true;
    }
    boolean isNewEpoch = !epochs.containsKey(header.epoch());
    boolean startsLater = isAfter(header.clockSetbacks(), header.time(), startedAt);
    return (isNewEpoch && (continuesHead(header) || startsLater)) || outlivesHead(envelope);
  }

  /** Times are comparable only between two setbacks of the origin's clock. */
  private boolean isAfter(int clockSetbacks, long time, long timeNearHead) {
    return clockSetbacks == head.clockSetbacks()
        ? time > timeNearHead
        : clockSetbacks > head.clockSetbacks();
  }

  /**
   * A timeline that has lost because of a wrong clock returns by signing after the head arrived.
   */
  private boolean outlivesHead(VerifiedEnvelope envelope) {
    long time = envelope.header().time();
    long latest = envelope.receivedAt() + MAX_SKEW_MILLIS;
    return arrivedAt < time && time <= latest && (head.time() < time || head.time() > latest);
  }

  public byte[] encode() {
    int epochBytes = epochs.values().stream().mapToInt(it -> Long.BYTES + it.encodedBytes()).sum();
    ByteBuffer out = ByteBuffer.allocate(8 * Long.BYTES + 2 * Integer.BYTES + 2 + epochBytes);
    out.putLong(passedUntil).putLong(head.epoch()).putLong(head.number()).putLong(head.time());
    out.put((byte) epochs.size());
    epochs.forEach((id, epoch) -> epoch.writeTo(out.putLong(id)));
    out.putInt(head.clockSetbacks());
    out.putLong(startedAt).putLong(arrivedAt).putLong(signer).putInt(generation);
    return out.putLong(timeline).put((byte) beginning.code).array();
  }

  public static OriginStrand decode(byte[] state) {
    ByteBuffer in = ByteBuffer.wrap(state);
    OriginStrand strand = new OriginStrand();
    strand.passedUntil = in.getLong();
    long epoch = in.getLong();
    long number = in.getLong();
    long time = in.getLong();
    for (int count = in.get(); count > 0; count--) {
      strand.epochs.put(in.getLong(), Epoch.readFrom(in));
    }
    // The state of version 1 ends here.
    strand.head = new Head(epoch, number, time, in.hasRemaining() ? in.getInt() : 0);
    strand.startedAt = time;
    if (in.hasRemaining()) {
      strand.startedAt = in.getLong();
      strand.arrivedAt = in.getLong();
      strand.signer = in.getLong();
      strand.generation = in.getInt();
      strand.timeline = in.getLong();
    }
    // A stored state may end here too.
    strand.beginning = in.hasRemaining() ? Beginning.of(in.get()) : Beginning.SETTLED;
    return strand;
  }
}
