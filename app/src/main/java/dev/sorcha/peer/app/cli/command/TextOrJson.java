package dev.sorcha.peer.app.cli.command;

import java.util.Locale;

/** Output formats of lines. */
public enum TextOrJson {
  TEXT,
  JSON;

  /** Returns the word for the command line and its completion. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
