package dev.sorcha.peer.core.model;

/**
 * The name of a peer.
 *
 * @param text untrusted text; use {@link #shown} wherever people read it
 * @param certified whether the network's authority signed the name. Otherwise the peer chose it,
 *     and any other peer can choose the same one
 */
public record PeerName(String text, boolean certified) {

  /** The longest name that is shown in full, which is the limit of a member's name. */
  private static final int MAX_SHOWN = 64;

  /** Thai and the Indic scripts put up to three combining marks on a letter. */
  private static final int MAX_MARKS = 3;

  /** Returns {@code lab} for a certified name, and {@code "lab"?} for any other. */
  public String shown() {
    return shown(MAX_SHOWN);
  }

  /**
   * Returns the same in at most this many columns, 10 or more. A long name is shortened in the
   * middle, because numbered names differ only at their end. It never loses its mark.
   */
  public String shown(int width) {
    return certified
        ? TextWidth.shorten(plain(), width)
        : '"' + TextWidth.shorten(plain(), width - "\"\"?".length()) + "\"?";
  }

  /** Replaces whatever could hide text, reorder it or end the name's quotes. */
  private String plain() {
    StringBuilder out = new StringBuilder();
    int marksLeft = 0;
    for (int c : text.codePoints().toArray()) {
      if (marksLeft > 0 && isCombining(c)) {
        marksLeft--;
        out.appendCodePoint(c);
      } else {
        int shown = isSafe(c) ? c : '_';
        marksLeft = Character.isLetter(shown) ? MAX_MARKS : 0;
        out.appendCodePoint(shown);
      }
    }
    return out.toString();
  }

  private static boolean isCombining(int c) {
    int type = Character.getType(c);
    return type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK;
  }

  /**
   * Right-to-left letters are not safe: a terminal would reorder the ID and figures beside them.
   */
  private static boolean isSafe(int c) {
    if (c <= '~') {
      return c >= ' ' && c != '"' && c != '\'';
    }
    boolean resemblesQuote = c >= 0x2b9 && c <= 0x2ff;
    boolean isHangulFiller = c == 0x115f || c == 0x1160 || c == 0x3164 || c == 0xffa0;
    boolean isKatakanaDot = c == 0x30fb;
    byte direction = Character.getDirectionality(c);
    boolean keepsOrder =
        direction == Character.DIRECTIONALITY_LEFT_TO_RIGHT
            || direction == Character.DIRECTIONALITY_EUROPEAN_NUMBER;
    return isKatakanaDot
        || (Character.isLetterOrDigit(c) && keepsOrder && !resemblesQuote && !isHangulFiller);
  }
}
