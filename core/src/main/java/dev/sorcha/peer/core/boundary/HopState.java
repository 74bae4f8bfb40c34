package dev.sorcha.peer.core.boundary;

/** A peer's answer to the question whether it has a transaction, and since when. */
public enum HopState {
  /** The transaction is here, and its arrival is remembered. */
  HELD(1, "held"),
  /** The transaction is here, but its arrival is forgotten or not shared. */
  FORGOTTEN(2, "forgotten"),
  /** The transaction is not here. */
  LACKS(3, "lacks"),
  /** The peer cannot or may not tell. Also stands for unknown numbers of newer versions. */
  UNSHARED(4, "unshared"),
  /** The peer's validator has rejected the transaction. */
  INVALID(5, "invalid"),
  /** The peer has had the transaction, and has pruned it or found it damaged. */
  PRUNED(6, "pruned");

  private final int number;
  private final String word;

  HopState(int number, String word) {
    this.number = number;
    this.word = word;
  }

  /** The number on the wire. */
  public int number() {
    return number;
  }

  /** The name in JSON. */
  public String word() {
    return word;
  }

  /** The state with this number. */
  public static HopState ofNumber(int number) {
    for (HopState state : values()) {
      if (state.number == number) {
        return state;
      }
    }
    return UNSHARED;
  }
}
