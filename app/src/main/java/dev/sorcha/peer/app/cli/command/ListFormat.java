package dev.sorcha.peer.app.cli.command;

import java.util.Locale;

/** Output formats of a list. */
public enum ListFormat {
  TABLE,
  JSON,
  CSV;

  /** Returns the word for the command line and its completion. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
