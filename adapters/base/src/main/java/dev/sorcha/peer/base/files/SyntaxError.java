package dev.sorcha.peer.base.files;

import tools.jackson.core.JacksonException;

/** Describes a mistake in a file of JSON or YAML to the person who wrote it. */
public final class SyntaxError {

  private SyntaxError() {}

  /** Returns the parser's message without the settings that would relax the parser. */
  public static String reasonOf(JacksonException malformed) {
    return malformed.getOriginalMessage()
        .split(" \\((not recog|start marker|for |consider )|[:,;]? [Ee]nable `", 2)[0];
  }
}
