package dev.sorcha.peer.client;

/**
 * Decides which transactions a node stores and forwards; see {@link Peer#validate}. It may get a
 * transaction more than once.
 */
@FunctionalInterface
public interface Validator {

  /**
   * Returns whether the transaction is valid. Judge a {@linkplain Candidate.Source#RECEIVED
   * received} transaction only by its bytes, such as its format and signature. Otherwise nodes end
   * up with different transactions.
   *
   * @throws Invalid to reject the transaction with a reason
   * @throws TryLater to give no verdict yet
   * @throws Exception for a failure. After the third, the node sets a received transaction aside
   *     for an operator, and refuses a submitted one
   */
  boolean check(Candidate transaction) throws Exception;
}
