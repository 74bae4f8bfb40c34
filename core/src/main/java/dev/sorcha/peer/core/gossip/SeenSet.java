package dev.sorcha.peer.core.gossip;

import dev.sorcha.peer.core.boundary.Announcement;
import dev.sorcha.peer.core.model.TxId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The IDs of transactions that this node has verified and saved; their bytes may be gone since. The
 * set is exact, so that no new transaction is mistaken for a duplicate. It holds the newest {@code
 * capacity} IDs; beyond it the oldest is dropped.
 *
 * <p>A ring holds the IDs in order of arrival. An open-addressing table of ring positions has
 * linear probing and backward-shift deletion. IDs are hashes, so one of their words serves as the
 * hash. Each ID takes 36 bytes in the ring and 8 to 16 in the table; in a set of objects it takes
 * about 110. The ring grows by pages: a copy of all IDs would need 16 MB of free heap.
 *
 * <p>IDs keep their number of arrival, so that callers can iterate in order.
 */
public final class SeenSet {

  private static final int FREE = 0;
  private static final int WORDS = 4;

  /** A full page has 8,192 IDs, 256 KiB. */
  private static final int PAGE_BITS = 13;

  private static final int PAGE = 1 << PAGE_BITS;

  /** Instead of a size: the body was pruned or is not served. */
  private static final int GONE = -1;

  /** Instead of a size: the validator has rejected the body. */
  private static final int INVALID = -2;

  /** Instead of a size: the ID has left the table, and only keeps its number from being reused. */
  private static final int FORGOTTEN = -3;

  private final int capacity;

  /** Pages of the ring. Only the last one may be shorter. */
  private long[][] ring;

  private int[] sizes;

  /**
   * Position in the ring plus one; 0 is free. The bits that a position does not need hold a {@link
   * #tagOf tag}. The length is a power of two, at least twice the positions in the ring.
   */
  private int[] table;

  private int size;
  private int oldest;
  private long added;
  private long offeredFrom;

  SeenSet(int capacity) {
    this.capacity = capacity;
    int positions = Math.min(capacity, 64);
    this.ring = new long[][] {new long[positions * WORDS]};
    this.sizes = new int[positions];
    this.table = new int[tableLength(positions)];
  }

  /** IDs in the seen set. */
  public int size() {
    return size;
  }

  boolean contains(TxId id) {
    return table[slotOf(id)] != FREE;
  }

  /** Whether older IDs may have left the set. */
  public boolean isFull() {
    return size >= capacity;
  }

  /** The number of the oldest ID. */
  public long first() {
    return added - size;
  }

  /** The number that the next ID gets. */
  public long end() {
    return added;
  }

  /**
   * The ID with this number, and the size of its body.
   *
   * @return empty if the body cannot be served
   */
  public Optional<Announcement> numbered(long number) {
    int position = positionOf(number);
    return sizes[position] < 0
        ? Optional.empty()
        : Optional.of(new Announcement(at(position), sizes[position]));
  }

  /** The ID with this number. */
  public TxId idAt(long number) {
    return at(positionOf(number));
  }

  private int positionOf(long number) {
    return (int) ((oldest + (number - first())) % positions());
  }

  /** The number of an ID; -1 if it is not here. */
  public long numberOf(TxId id) {
    int position = positionIn(slotOf(id));
    return position < 0 ? -1 : first() + Math.floorMod(position - oldest, positions());
  }

  /** Offers IDs below this number to no peer: they are old. */
  public void offerFrom(long number) {
    offeredFrom = number;
  }

  /** The number of the oldest ID that is offered to peers. */
  public long offeredFrom() {
    return Math.max(offeredFrom, added - maxOffered());
  }

  /**
   * Only the newest two fifths of the smallest store are offered: a node that fetches the oldest of
   * them offers it for as long again, and others must still recognise it then. By default they
   * cover an hour of 100 transactions a second.
   */
  public long maxOffered() {
    return Math.ceilDiv(2 * smallestStore(), 5);
  }

  /** The newest half of the smallest store, of which peers are told that they are remembered. */
  public long maxRemembered() {
    return Math.ceilDiv(smallestStore(), 2);
  }

  /** The number of IDs that every store remembers. Tests scale it down with the capacity. */
  private long smallestStore() {
    return Math.max(1, capacity * 1_000_000L / GossipConfig.DEFAULT.seenCapacity());
  }

  /** The IDs among the last {@code max} that are offered and can be served, newest first. */
  List<Announcement> newest(int max) {
    List<Announcement> newest = new ArrayList<>();
    for (long number = added - 1; number >= Math.max(offeredFrom(), added - max); number--) {
      numbered(number).ifPresent(newest::add);
    }
    return newest;
  }

  /** Whether the body is larger than this and can be served. */
  public boolean isLargerThan(TxId id, int bytes) {
    int position = positionIn(slotOf(id));
    return position >= 0 && sizes[position] > bytes;
  }

  /** Size of a body that can be served; otherwise 0. */
  int sizeOf(TxId id) {
    int position = positionIn(slotOf(id));
    return position >= 0 ? Math.max(0, sizes[position]) : 0;
  }

  /** The body cannot be served; the ID stays known. */
  public void gone(TxId id) {
    int position = positionIn(slotOf(id));
    if (position >= 0 && sizes[position] != INVALID) {
      sizes[position] = GONE;
    }
  }

  /** The validator has rejected the body; the ID stays known until {@link #forgetInvalid}. */
  void invalid(TxId id) {
    int position = positionIn(slotOf(id));
    if (position >= 0) {
      sizes[position] = INVALID;
    }
  }

  /** Whether the validator has rejected the body. */
  public boolean isInvalid(TxId id) {
    int position = positionIn(slotOf(id));
    return position >= 0 && sizes[position] == INVALID;
  }

  /** Makes the rejected IDs unknown again. */
  public void forgetInvalid() {
    for (int position = 0; position < size; position++) {
      if (sizes[position] == INVALID) {
        free(slotOf(at(position)));
        sizes[position] = FORGOTTEN;
      }
    }
  }

  /** The body can be served again. */
  void back(TxId id, int sizeBytes) {
    int position = positionIn(slotOf(id));
    if (position >= 0) {
      sizes[position] = sizeBytes;
    }
  }

  /**
   * Adds an ID. Returns false if it was present.
   *
   * @param sizeBytes size of its body
   */
  boolean add(TxId id, int sizeBytes) {
    if (contains(id)) {
      return false;
    }
    if (size == capacity) {
      dropOldest();
    } else if (size == positions()) {
      resize(2L * size);
    }
    int position = (oldest + size) % positions();
    long[] page = pageOf(position);
    int at = inPage(position);
    page[at] = id.a();
    page[at + 1] = id.b();
    page[at + 2] = id.c();
    page[at + 3] = id.d();
    sizes[position] = sizeBytes;
    size++;
    added++;
    index(id, position);
    return true;
  }

  private int positions() {
    return sizes.length;
  }

  private long[] pageOf(int position) {
    return ring[position >>> PAGE_BITS];
  }

  private static int inPage(int position) {
    return (position & (PAGE - 1)) * WORDS;
  }

  private static int tableLength(int positions) {
    return Integer.highestOneBit(Math.max(positions, 1) * 2 - 1) * 2;
  }

  /** The slot of the ID, or the free slot where it belongs. */
  private int slotOf(TxId id) {
    int mask = table.length - 1;
    int slot = (int) id.b() & mask;
    int tag = tagOf(id);
    while (table[slot] != FREE && !((table[slot] & ~mask) == tag && isAt(positionIn(slot), id))) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  /** Further bits of an ID. They let a probe pass other IDs without a cache miss in the ring. */
  private int tagOf(TxId id) {
    return (int) id.c() & -table.length;
  }

  /** The position that a slot refers to, or -1 if it is free. */
  private int positionIn(int slot) {
    return (table[slot] & (table.length - 1)) - 1;
  }

  private void index(TxId id, int position) {
    table[slotOf(id)] = tagOf(id) | (position + 1);
  }

  private boolean isAt(int position, TxId id) {
    long[] page = pageOf(position);
    int at = inPage(position);
    return page[at] == id.a()
        && page[at + 1] == id.b()
        && page[at + 2] == id.c()
        && page[at + 3] == id.d();
  }

  private TxId at(int position) {
    long[] page = pageOf(position);
    int at = inPage(position);
    return new TxId(page[at], page[at + 1], page[at + 2], page[at + 3]);
  }

  private void dropOldest() {
    if (sizes[oldest] != FORGOTTEN) {
      free(slotOf(at(oldest)));
    }
    oldest = (oldest + 1) % positions();
    size--;
  }

  /** Frees a slot and moves displaced entries back, so that probing needs no tombstones. */
  private void free(int slot) {
    int mask = table.length - 1;
    int hole = slot;
    for (int next = (hole + 1) & mask; table[next] != FREE; next = (next + 1) & mask) {
      int position = positionIn(next);
      int home = (int) pageOf(position)[inPage(position) + 1] & mask;
      boolean mayMove = ((next - home) & mask) >= ((next - hole) & mask);
      if (mayMove) {
        table[hole] = table[next];
        hole = next;
      }
    }
    table[hole] = FREE;
  }

  /** Makes room for more IDs at once. */
  void reserve(int more) {
    if (size + more > positions()) {
      resize((long) size + Math.max(size, more));
    }
  }

  /** Enlarges the ring. It was never full at its capacity, so it begins at position 0. */
  private void resize(long wanted) {
    int positions = (int) Math.min(capacity, wanted);
    int last = ring.length - 1;
    ring = Arrays.copyOf(ring, Math.ceilDiv(positions, PAGE));
    for (int page = last; page < ring.length; page++) {
      int words = Math.min(PAGE, positions - page * PAGE) * WORDS;
      ring[page] = page == last ? Arrays.copyOf(ring[page], words) : new long[words];
    }
    sizes = Arrays.copyOf(sizes, positions);
    table = new int[tableLength(positions)];
    for (int position = 0; position < size; position++) {
      if (sizes[position] != FORGOTTEN) {
        index(at(position), position);
      }
    }
  }
}
