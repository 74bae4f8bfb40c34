package dev.sorcha.peer.app.input;

import dev.sorcha.peer.app.input.CsvRows.Row;
import dev.sorcha.peer.app.input.TableInput.Refused;

/** Where the keys and values of a CSV file are. Columns count from 0. */
sealed interface CsvColumns permits NamedColumns, TwoColumns {

  char separator();

  int key();

  int value();

  /**
   * Whether a row is an entry, and not a title, a header or a note.
   *
   * @throws Refused if its other cells cast doubt on the key or the value
   */
  boolean isEntry(Row row) throws Refused;
}
