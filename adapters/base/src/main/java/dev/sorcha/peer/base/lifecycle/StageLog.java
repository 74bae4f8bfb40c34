package dev.sorcha.peer.base.lifecycle;

/** Receives the result of each stage of a node's start, in order. */
@FunctionalInterface
public interface StageLog {

  /**
   * Reports a completed stage.
   *
   * @param verdict one word: ok, new or none
   * @param detail one line for the operator
   */
  void stage(String stage, String verdict, String detail);
}
