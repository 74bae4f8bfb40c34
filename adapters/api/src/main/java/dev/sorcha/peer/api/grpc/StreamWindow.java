package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.service.BodyMemory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;

/**
 * Decides how many messages a stream of submissions may read ahead of its responses.
 *
 * <p>A stream stops reading while {@value #MAX} transactions or 8 MiB have no response, also if the
 * caller does not read the responses. While all streams together have 16 MiB, each may have 1 MiB.
 *
 * <p>It also stops while all streams together have {@value #MAX} transactions that the core has not
 * answered. More would fill the mailbox, delay the inputs of peers, and be refused.
 *
 * <p>A request for messages cannot be taken back, and their size is unknown until they have come.
 * So they are requested one by one, in runs: the connection's thread asks for the next one as soon
 * as it has read a small one, without waiting for another thread.
 */
final class StreamWindow {

  /** The limit on transactions without a response: a few times what one fsync covers. */
  private static final int MAX = 4_096;

  private static final long MAX_BYTES = 8L << 20;
  private static final long MAX_OF_ALL = 16L << 20;
  private static final long SHARE = 1L << 20;

  /** The least that a transaction counts: its request and response take memory, too. */
  static final int MIN_BYTES = 1 << 10;

  /** The most messages in a run. Starting one wakes the thread of the connection. */
  private static final int AHEAD = 16;

  /** Messages up to this size may use more of the shared memory. */
  private static final int SMALL = 64 << 10;

  /** The counts of all streams. */
  static final class Totals {

    /** Bytes without a response, and those that closed streams have left in the core. */
    private final AtomicLong bytes = new AtomicLong();

    /** The same bytes, for each application that has any. */
    private final Map<String, Long> byApplication = new ConcurrentHashMap<>();

    /** Transactions that the core has not answered. */
    private final AtomicInteger inCore = new AtomicInteger();
  }

  private final Totals all;
  private final String application;
  private final long maxRunBytes;
  private final IntConsumer request;
  private int waiting;
  private long waitingBytes;

  /** Transactions that the core has not answered. */
  private int inCore;

  private long inCoreBytes;

  /** This stream's part of {@link Totals#bytes}. */
  private long countedBytes;

  private int runMessages;
  private long runBytes;

  /** Requested messages that have not come. */
  private int requested;

  private boolean isClosed;

  /**
   * Creates a window that requests nothing before {@link #open}.
   *
   * @param maxRunBytes the size after which a run of messages ends
   * @param request asks the transport for that many further messages
   */
  StreamWindow(Totals all, String application, long maxRunBytes, IntConsumer request) {
    this.maxRunBytes = maxRunBytes;
    this.all = all;
    this.application = application;
    this.request = request;
  }

  void open() {
    requestIfRoom();
  }

  /**
   * Continues the run if it can. The connection's thread calls it before {@link #onArrived}.
   *
   * @param bytes the size of the message, or a negative number if it is still compressed
   */
  void onRead(long bytes) {
    synchronized (this) {
      runBytes += bytes < 0 ? maxRunBytes : bytes;
      if (isClosed || ++runMessages >= AHEAD || runBytes >= maxRunBytes) {
        return;
      }
      requested++;
    }
    request.accept(1);
  }

  /**
   * Whether there is memory for a message, which was requested before its size was known. One of
   * any permitted size fits beside small ones. An application that holds little has a reserve on
   * top.
   */
  boolean fits(long bytes) {
    long held = all.bytes.get();
    long reserve =
        all.byApplication.getOrDefault(application, 0L) <= 2 * SHARE ? BodyMemory.RESERVE_BYTES : 0;
    return held <= 2 * SHARE || held + bytes <= (bytes <= SMALL ? 4 : 2) * MAX_OF_ALL + reserve;
  }

  /** Counts a message. If it went to the core, {@link #onEnteredCore} must come first. */
  void onArrived(int transactions, long bytes) {
    synchronized (this) {
      requested--;
      waiting += transactions;
      waitingBytes += bytes;
      countMemory();
    }
    requestIfRoom();
  }

  synchronized void onEnteredCore(int transactions, long bytes) {
    countInCore(transactions, bytes);
  }

  void onLeftCore(int transactions, long bytes) {
    synchronized (this) {
      countInCore(-transactions, -bytes);
    }
    requestIfRoom();
  }

  void onResponded(int transactions, long bytes) {
    synchronized (this) {
      waiting -= transactions;
      waitingBytes -= bytes;
      countMemory();
    }
    requestIfRoom();
  }

  synchronized void close() {
    isClosed = true;
    countMemory();
  }

  private void countInCore(int transactions, long bytes) {
    all.inCore.addAndGet(transactions);
    inCore += transactions;
    inCoreBytes += bytes;
    countMemory();
  }

  /** The core keeps the batches of a closed stream until it has answered them. */
  private void countMemory() {
    long bytes = isClosed ? inCoreBytes : waitingBytes;
    if (bytes == countedBytes) {
      return;
    }
    all.bytes.addAndGet(bytes - countedBytes);
    all.byApplication.merge(
        application, bytes - countedBytes, (held, more) -> held + more == 0 ? null : held + more);
    countedBytes = bytes;
  }

  private void requestIfRoom() {
    synchronized (this) {
      if (isClosed || !hasRoom()) {
        return;
      }
      requested++;
      runMessages = 0;
      runBytes = 0;
    }
    request.accept(1);
  }

  /** A stream with nothing in the core does not wait for others: no response would wake it. */
  private boolean hasRoom() {
    long max = all.bytes.get() < MAX_OF_ALL ? MAX_BYTES : SHARE;
    return requested == 0
        && waiting < MAX
        && waitingBytes < max
        && (inCore <= 0 || all.inCore.get() < MAX);
  }
}
