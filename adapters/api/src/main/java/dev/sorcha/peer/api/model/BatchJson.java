package dev.sorcha.peer.api.model;

/** The JSON documents about batches of submissions. */
public final class BatchJson {

  private BatchJson() {}

  /** Outcome of one submission. */
  public sealed interface Outcome permits TransactionJson.Submitted, ProblemJson {}
}
