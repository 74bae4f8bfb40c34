package dev.sorcha.peer.node.compatibility;

import dev.sorcha.peer.support.UpgradeNotes;
import org.jspecify.annotations.Nullable;

/**
 * Something on which a program can depend, such as a command, its option, or that option's value.
 *
 * @param word what the docs call it; empty for a trait of its owner, such as the type
 */
record Name(@Nullable Name owner, String kind, String word) {

  static Name of(String kind, String word) {
    return new Name(null, kind, word);
  }

  Name member(String memberKind, String memberWord) {
    return new Name(this, memberKind, memberWord);
  }

  Name trait(String description) {
    return member(description, "");
  }

  /** A trait counts as mentioned with its owner, and a route also without its method. */
  boolean isMentionedIn(UpgradeNotes notes) {
    if (owner == null) {
      return notes.mention(word) || notes.mention(word.replaceFirst("^[A-Z]+ /", "/"));
    }
    return word.isEmpty() ? owner.isMentionedIn(notes) : notes.mention(owner.word, word);
  }

  @Override
  public String toString() {
    return (owner == null ? "" : owner + ", ") + kind + (word.isEmpty() ? "" : " `" + word + "`");
  }
}
