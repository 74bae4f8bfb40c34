package dev.sorcha.peer.node.lifetime;

/** A way of running a network that a seed turns on or off. */
enum Mode {
  /** The network is too large for a full mesh, or becomes so when a node joins. */
  ABOVE_MESH_LIMIT,
  /** The third node keeps a single link, and is not dialled. */
  METERED_LINE,
  /** The second or third node is behind a {@link ThinLine}. */
  THIN_LINE,
  /** A few transactions exceed 64 KiB or 1 MiB. */
  LARGE_BODIES,
  /** Members have real certificates. They join, change their keys and are removed. */
  MEMBERSHIP_CHANGES,
  /** Every frame goes through the real codec. */
  ENCODED_FRAMES,
  /** Nodes remember so many IDs that a page can list 1,000 records. They prune only by age. */
  FULL_PAGES,
  /** Retention has its default ages, and so rare saves wait as long as in production. */
  DEFAULT_AGES,
  /** The third and fifth nodes of a private network are leaves. Every third seed has them. */
  LEAVES,
  /** All nodes but the first are leaves, until {@link BadDays} adds a hub in the second round. */
  SOLE_HUB,
  /**
   * There is no wrong clock, damage, restore or import, and newcomers join before the first
   * pruning. The judge has no {@link Leniency}. Every odd seed is mild, and the others are harsh.
   */
  MILD,
  /** No node of a mild life forgets an ID, so the workload need not wait for anybody. */
  LONG_MEMORY,
  /** The full members have {@link Validators}, except the second and the fourth node. */
  VALIDATORS
}
