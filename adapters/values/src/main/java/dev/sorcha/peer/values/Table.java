package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;

/**
 * What this node knows about a table, without its values.
 *
 * @param signer the key that signed its latest message
 * @param generation the rank of that key among those of the origin
 * @param version 0 if this node has accepted no message of it
 * @param isComplete whether the values are exactly those that the origin had at this version
 * @param confirmedAt the signed time of the last accepted message, in Unix milliseconds
 * @param snapshotAt the same for the last stored snapshot of that signer, or 0
 * @param isClaimed whether this node has replaced or resumed it since its last restore
 */
public record Table(
    TableId id,
    PeerId signer,
    int generation,
    long version,
    boolean isComplete,
    long confirmedAt,
    long snapshotAt,
    boolean isClaimed,
    Totals totals,
    Notes notes) {

  /** Whether a table has rows on this node. Otherwise only its state is remembered. */
  public enum Presence {
    STORED,
    /** There was no room for its first snapshot. */
    REFUSED,
    /** Its version keeps older messages from bringing it back. */
    DROPPED
  }

  /**
   * What limits and health checks need to know about a table.
   *
   * @param application the one whose share an own table uses; empty until a named one writes it
   * @param excess the limit that has kept out a message since the last stored snapshot, or empty
   * @param repeatMillis how often the owner has promised to repeat its snapshot, or 0
   */
  public record Notes(Presence presence, String application, String excess, long repeatMillis) {
    static final Notes NONE = new Notes(Presence.STORED, "", "", 0);
  }

  /**
   * Sums over the rows of a table.
   *
   * @param bytes their size in a snapshot
   * @param checksum the sum of their checksums
   */
  public record Totals(int keys, long bytes, long checksum) {
    static final Totals NONE = new Totals(0, 0, 0);

    Totals plus(Entry row) {
      return new Totals(keys + 1, bytes + TableJson.sizeOf(row), checksum + row.checksum());
    }

    Totals minus(Entry row) {
      return new Totals(keys - 1, bytes - TableJson.sizeOf(row), checksum - row.checksum());
    }
  }

  /** Returns a table of which nothing is known. */
  static Table unknown(TableId id) {
    return new Table(
        id, id.origin(), Integer.MIN_VALUE, 0, false, 0, 0, false, Totals.NONE, Notes.NONE);
  }

  /** Whether this node has accepted a message of it. */
  public boolean isKnown() {
    return version > 0;
  }

  boolean takesRoom() {
    return isKnown() && notes.presence() == Presence.STORED;
  }

  boolean isDropped() {
    return notes.presence() == Presence.DROPPED;
  }

  /** Whether the values go back to a snapshot of the signer, so that they have been complete. */
  boolean hasSnapshot() {
    return isComplete || snapshotAt != 0;
  }

  /** A text that differs whenever the values, the version or the completeness do. */
  public String etag() {
    return "%x-%x-%s".formatted(version, totals.checksum(), isComplete ? "c" : "i");
  }

  Table with(Totals other) {
    return new Table(
        id,
        signer,
        generation,
        version,
        isComplete,
        confirmedAt,
        snapshotAt,
        isClaimed,
        other,
        notes);
  }

  Table withGeneration(int rank) {
    return new Table(
        id, signer, rank, version, isComplete, confirmedAt, snapshotAt, isClaimed, totals, notes);
  }

  Table withClaim(boolean claims) {
    return new Table(
        id,
        signer,
        generation,
        version,
        isComplete,
        confirmedAt,
        snapshotAt,
        claims,
        totals,
        notes);
  }

  Table withApplication(String name) {
    var other = new Notes(notes.presence(), name, notes.excess(), notes.repeatMillis());
    return new Table(
        id,
        signer,
        generation,
        version,
        isComplete,
        confirmedAt,
        snapshotAt,
        isClaimed,
        totals,
        other);
  }

  Table dropped() {
    var other = new Notes(Presence.DROPPED, "", "", 0);
    return new Table(
        id, signer, generation, version, false, confirmedAt, 0, false, Totals.NONE, other);
  }
}
