package dev.sorcha.peer.api.model;

import dev.sorcha.peer.core.boundary.Report;

/** Stages of a transaction as stable words for both APIs. */
public final class StageWords {

  private StageWords() {}

  static String of(Report.Stage stage) {
    return switch (stage) {
      case QUEUED -> "queued";
      case OFFERED -> "offered";
      case CONFIRMING -> "confirming";
      case IN_CUSTODY -> "in-custody";
      case DEAD -> "dead";
      case DISCARDED -> "discarded";
      case NOT_OURS -> "not-ours";
    };
  }
}
