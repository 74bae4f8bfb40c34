package dev.sorcha.peer.api.service.reading;

import dev.sorcha.peer.base.facts.Gap;

/** A reader's cursor stands before transactions that were pruned or are lost. */
public final class GapException extends Exception {

  private final transient Gap gap;

  GapException(Gap gap) {
    super(gap.describe(), null, false, false);
    this.gap = gap;
  }

  public Gap gap() {
    return gap;
  }
}
