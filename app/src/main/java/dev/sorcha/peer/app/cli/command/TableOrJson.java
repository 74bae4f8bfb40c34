package dev.sorcha.peer.app.cli.command;

import java.util.Locale;

/** Output formats of a single answer. */
public enum TableOrJson {
  TABLE,
  JSON;

  /** Returns the word for the command line and its completion. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
