package dev.sorcha.peer.core.boundary;

/**
 * A coded symbol of a set of short IDs: the combination of all IDs that fall on its position.
 *
 * @param sum the exclusive or of the short IDs
 * @param check the exclusive or of their checksums
 */
public record Symbol(long sum, int check) {

  /** Bytes on the wire. */
  public static final int BYTES = 12;
}
