package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.engine.PublicationStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The idempotency keys in use, so that a retry gets the first result. One thread uses it.
 *
 * <p>Keys are appended to blocks in the database, because a row for each would cost a random page
 * write for each. A key is forgotten only when it is past the window and enough newer ones exist.
 * The window is measured in uptime, which is saved with the keys.
 */
public final class RetryWindow {
  private static final Logger log = LoggerFactory.getLogger(RetryWindow.class);

  /** At most a sixth of the heap. The upper bound is enough for ten minutes at 26,000 a second. */
  public static final int MAX_KEYS = (int) Math.min(1 << 24, Runtime.getRuntime().maxMemory() / 32);

  /**
   * The newest keys, which stay however old they are. They take up to 22 MB of the database, and
   * leave half of the room for the window even on a tiny heap.
   */
  public static final int MIN_KEYS = Math.min(250_000, MAX_KEYS / 2);

  /** The most blocks to load or delete at a time. */
  private static final int STEP_BLOCKS = 64;

  private record Block(long number, int keys, long newestMillis) {}

  private final PublicationStore store;
  private final long windowMillis;
  private final int minKeys;
  private final KeyLocator locator;
  private final KeyShares shares;
  private final ArrayDeque<Long> unloaded;

  /** The complete blocks, oldest first. */
  private final ArrayDeque<Block> blocks = new ArrayDeque<>();

  private KeyBlock open = new KeyBlock();
  private long openNumber = 1;
  private boolean isOpenChanged;

  /** The block that was read last. Retries tend to come in the order of the first attempts. */
  private List<KeyBlock.Entry> cached = List.of();

  private long cachedNumber;

  private Duration uptime;
  private int size;
  private boolean isDamaged;

  /** The window is usable once {@link #load} has returned true. */
  public RetryWindow(PublicationStore store, Duration window, int minKeys, int maxKeys, long seed)
      throws StoreException {
    this.store = store;
    this.windowMillis = window.toMillis();
    this.minKeys = minKeys;
    this.locator = new KeyLocator(seed);
    this.shares = new KeyShares(maxKeys);
    this.unloaded = new ArrayDeque<>(store.blockNumbers());
    this.uptime = Duration.ofMillis(store.savedProgress().uptimeMillis());
  }

  /** Loads some blocks of earlier runs, and returns whether all are loaded. */
  public boolean load() throws StoreException {
    for (int i = 0; i < STEP_BLOCKS && !unloaded.isEmpty(); i++) {
      List<KeyBlock.Entry> entries = read(unloaded.element());
      long number = unloaded.remove();
      if (entries.isEmpty()) {
        log.warn(
            "some idempotency keys are damaged; the node recovers those that its log has: check the"
                + " disk");
        store.deleteBlock(number);
        isDamaged = true;
        continue;
      }
      entries.forEach(entry -> count(entry.use().key(), number));
      long newest = entries.getLast().uptimeMillis();
      blocks.add(new Block(number, entries.size(), newest));
      uptime = Duration.ofMillis(Math.max(uptimeMillis(), newest));
      openNumber = number + 1;
    }
    return unloaded.isEmpty();
  }

  /** Whether {@link #load} has left out a block. */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** Returns the latest use of a key, whose messages may have been different. */
  public Optional<KeyUse> find(RequestKey key) throws StoreException {
    for (long number : locator.candidates(key.id())) {
      for (KeyBlock.Entry entry : entriesOf(number).reversed()) {
        if (entry.use().key().id().equals(key.id())) {
          return Optional.of(entry.use());
        }
      }
    }
    return Optional.empty();
  }

  private List<KeyBlock.Entry> entriesOf(long number) throws StoreException {
    if (number == openNumber) {
      return open.entries();
    }
    if (blocks.isEmpty() || number < blocks.element().number()) {
      return List.of();
    }
    if (number != cachedNumber) {
      List<KeyBlock.Entry> entries = read(number);
      if (entries.isEmpty()) {
        throw new StoreException(
            "the record of this idempotency key is damaged; restart the node, which recovers it"
                + " from the log");
      }
      cached = entries;
      cachedNumber = number;
    }
    return cached;
  }

  private List<KeyBlock.Entry> read(long number) throws StoreException {
    return store.block(number).map(KeyBlock::parse).orElse(List.of());
  }

  public boolean hasRoomFor(RequestKey key) {
    return shares.admits(key, size);
  }

  /** Whether there is room for a key of a priority topic. */
  public boolean hasPriorityRoomFor(RequestKey key) {
    return shares.admitsWithPriority(key, size);
  }

  /** Adds a key, even beyond the limit. It reaches the store with the next {@link #save}. */
  public void add(KeyUse use) {
    open.add(new KeyBlock.Entry(use, uptimeMillis()));
    isOpenChanged = true;
    count(use.key(), openNumber);
    if (open.entries().size() == KeyBlock.MAX_KEYS) {
      closeBlock();
    }
  }

  private void count(RequestKey key, long block) {
    locator.add(key.id(), block, ++size);
    shares.count(key, 1);
  }

  private void closeBlock() {
    save();
    blocks.add(
        new Block(openNumber++, open.entries().size(), open.entries().getLast().uptimeMillis()));
    open = new KeyBlock();
  }

  /** Hands the new keys to the store. Does not block. */
  public void save() {
    if (isOpenChanged) {
      store.putBlock(openNumber, open.view());
      isOpenChanged = false;
    }
  }

  /**
   * Lets uptime pass. The clock stands while no key is within the window, so that nothing has to be
   * saved.
   */
  public void advance(Duration elapsed) {
    if (!open.entries().isEmpty()
        || (!blocks.isEmpty() && !isExpired(blocks.getLast().newestMillis()))) {
      uptime = uptime.plus(elapsed);
    }
  }

  /** Deletes some blocks whose keys may all be forgotten, and returns whether more are due. */
  public boolean expire() throws StoreException {
    // Each save rewrites the open block, so it should not grow over a long time.
    if (!open.entries().isEmpty() && isExpired(open.entries().getLast().uptimeMillis())) {
      closeBlock();
    }
    for (int i = 0; i < STEP_BLOCKS; i++) {
      Block oldest = blocks.peek();
      if (oldest == null || !isExpired(oldest.newestMillis()) || size - oldest.keys() < minKeys) {
        return false;
      }
      read(oldest.number()).forEach(entry -> shares.count(entry.use().key(), -1));
      size -= blocks.remove().keys();
      locator.dropThrough(oldest.number());
      store.deleteBlock(oldest.number());
    }
    return true;
  }

  private boolean isExpired(long usedAtMillis) {
    return uptimeMillis() - usedAtMillis > windowMillis;
  }

  public long uptimeMillis() {
    return uptime.toMillis();
  }

  public int size() {
    return size;
  }
}
