package dev.sorcha.peer.api.model;

/** The JSON documents about imports. */
public final class ImportJson {

  public static final String SCHEMA = "import/v1";

  private ImportJson() {}

  /**
   * The result of an import.
   *
   * @param stored transactions of the file on this node's disk
   * @param known those of them that were known before
   * @param old new ones that peers cannot fetch from this node, because of their age
   * @param tooLarge transactions above this node's limit, which were left out
   * @param invalid transactions that the validator has rejected
   * @param damaged damaged parts of the file, which were left out
   * @param complete whether the file has its end
   * @param after the last sequence before the import
   * @param first the lowest sequence from which on the node has pruned nothing
   */
  public record Imported(
      String schema,
      long stored,
      long known,
      long old,
      long tooLarge,
      long invalid,
      long damaged,
      boolean complete,
      long after,
      long first) {}
}
