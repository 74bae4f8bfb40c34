package dev.sorcha.peer.core.model;

import java.util.function.IntFunction;

/**
 * The name of a peer.
 *
 * @param text untrusted text; use {@link #shown} wherever people read it
 * @param certified whether the network's authority signed the name. Otherwise the peer chose it,
 *     and any other peer can choose the same one
 * @param displayName what a member calls itself, in any script, or empty. The constructor
 *     normalises it. It never selects a member, and is shown only beside a certified name
 */
public record PeerName(String text, boolean certified, String displayName) {

  /** The longest name that is shown in full, which is the limit of a member's name. */
  private static final int MAX_SHOWN = 64;

  /** Thai and the Indic scripts put up to three combining marks on a letter. */
  private static final int MAX_MARKS = 3;

  /** Room for an ellipsis with a wide character on each side. */
  private static final int MIN_DISPLAY_WIDTH = 7;

  public PeerName {
    displayName = certified ? toDisplayName(displayName) : "";
  }

  public PeerName(String text, boolean certified) {
    this(text, certified, "");
  }

  /** Shortens a name from another node, and replaces the characters that are not printable. */
  public static String printable(String name) {
    return PrintableText.of(name, MAX_SHOWN);
  }

  /**
   * Returns {@code lab} for a certified name, {@code Müller (lab)} if it has a display name, and
   * {@code "lab"?} for any other.
   */
  public String shown() {
    return shown(MAX_SHOWN);
  }

  /**
   * Returns the same in at most this many columns, 10 or more. A long name is shortened in the
   * middle, because numbered names differ only at their end. It never loses its mark, and the
   * display name gets only the room that the certified name leaves.
   */
  public String shown(int width) {
    String plain = replace(text, c -> isPlainAscii(c) ? Character.toString(c) : "_");
    if (!certified) {
      return '"' + fit(plain, width - "\"\"?".length()) + "\"?";
    }
    int room = width - TextWidth.of(plain) - " ()".length();
    return displayName.isEmpty() || room < Math.min(MIN_DISPLAY_WIDTH, TextWidth.of(displayName))
        ? fit(plain, width)
        : fit(displayName, room) + " (" + plain + ")";
  }

  private static String fit(String name, int width) {
    return PrintableText.isolate(TextWidth.shorten(name, width));
  }

  /**
   * Reduces a name to words with simple punctuation. It has no brackets or quotes, so it cannot
   * seem to contain a certified name.
   */
  public static String toDisplayName(String name) {
    if (name.isEmpty()) {
      return name;
    }
    String words = replace(name, PeerName::punctuation).replaceAll(" +", " ");
    return PrintableText.of(words.strip(), MAX_SHOWN).replace('?', ' ').strip();
  }

  private static String punctuation(int c) {
    if (c == '\'' || c == '’') {
      return "’";
    }
    if (Character.getType(c) == Character.FORMAT || isInvisible(c) || isCombining(c)) {
      return "";
    }
    return "-._,&+/".indexOf(c) >= 0 ? Character.toString(c) : " ";
  }

  /** Keeps the letters and digits of all scripts, and replaces every other character. */
  private static String replace(String name, IntFunction<String> replacement) {
    StringBuilder out = new StringBuilder();
    int[] all = name.codePoints().toArray();
    int marksLeft = 0;
    for (int i = 0; i < all.length; i++) {
      int c = all[i];
      if (marksLeft > 0 && (isCombining(c) || PrintableText.isJoinerInWord(all, i))) {
        marksLeft--;
        out.appendCodePoint(c);
      } else if (isLetterOrDigit(c)) {
        marksLeft = Character.isLetter(c) ? MAX_MARKS : 0;
        out.appendCodePoint(c);
      } else {
        marksLeft = 0;
        out.append(replacement.apply(c));
      }
    }
    return out.toString();
  }

  private static boolean isCombining(int c) {
    int type = Character.getType(c);
    return (type == Character.NON_SPACING_MARK || type == Character.COMBINING_SPACING_MARK)
        && !isInvisible(c);
  }

  /** The letters and marks that Unicode calls default ignorable: fillers and selectors. */
  private static boolean isInvisible(int c) {
    return switch (c) {
      case 0x34f, 0x115f, 0x1160, 0x17b4, 0x17b5, 0x3164, 0xffa0 -> true;
      default -> (c >= 0x180b && c <= 0x180f) || (c >= 0xfe00 && c <= 0xfe0f) || c >= 0xe0000;
    };
  }

  private static boolean isPlainAscii(int c) {
    return c >= ' ' && c <= '~' && c != '"' && c != '\'';
  }

  private static boolean isLetterOrDigit(int c) {
    boolean resemblesQuote = c >= 0x2b9 && c <= 0x2ff;
    boolean isKatakanaDot = c == 0x30fb;
    return isKatakanaDot || (Character.isLetterOrDigit(c) && !resemblesQuote && !isInvisible(c));
  }
}
