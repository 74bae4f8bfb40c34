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
  /** The third and fifth nodes of a private network are leaves. Every fourth seed asks for it. */
  LEAVES,
  /** All nodes but the first are leaves, until {@link BadDays} adds a hub in the second round. */
  SOLE_HUB
}
