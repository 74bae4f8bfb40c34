package dev.sorcha.peer.app.cli.peers;

import dev.sorcha.peer.app.cli.command.UsageException;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.app.input.Digits;
import dev.sorcha.peer.core.model.PeerName;
import java.util.List;
import java.util.Optional;

/**
 * Resolves the peers that an operator gives by name, by ID or by its first digits.
 *
 * <p>Any peer can claim any name, so a claimed name selects no peer.
 */
final class PeerTargets {

  static final String HELP =
      "Certified names of peers, their IDs, or at least the first six digits.";

  private static final int MAX_CANDIDATES = 10;

  /** A peer; its address is a dash if it is unknown, and its name may be empty. */
  record Target(String id, String address, PeerName name) {

    /** Returns the name as the last column of a line, or nothing. */
    String nameColumn() {
      return name.text().isEmpty() ? "" : "  " + name.shown();
    }

    /** Whether the text is the name in another case, or as a table shortens it. */
    boolean resembles(String text) {
      String full = name.text();
      int dots = text.indexOf("...");
      return dots > 0
          ? full.startsWith(text.substring(0, dots)) && full.endsWith(text.substring(dots + 3))
          : !full.isEmpty() && full.replace(' ', '_').equalsIgnoreCase(text.replace(' ', '_'));
    }
  }

  private final List<Target> known;
  private final String consequence;

  /**
   * @param consequence ends the message of a refusal, such as "nobody was banned"
   */
  PeerTargets(List<Target> known, String consequence) {
    this.known = known;
    this.consequence = consequence;
  }

  /**
   * Returns the only peer that the text stands for.
   *
   * @param allowUnknown whether a complete ID may be unknown to the node
   */
  Target require(String text, boolean allowUnknown) throws CommandFailed {
    Optional<Target> found = find(text);
    if (found.isPresent()) {
      return found.get();
    }
    String digits = Digits.ofPeer(text).orElseThrow();
    if (digits.length() == Digits.ALL && allowUnknown) {
      return new Target(digits, "-", new PeerName("", false));
    }
    throw new CommandFailed(ExitCode.NOT_FOUND, unknown(digits) + "; " + consequence);
  }

  /** Returns the only peer that the text stands for; empty if it is an ID that no peer has. */
  Optional<Target> find(String text) throws CommandFailed {
    Optional<String> digits = Digits.ofPeer(text);
    boolean isCompleteId = digits.filter(id -> id.length() == Digits.ALL).isPresent();
    List<Target> candidates =
        known.stream()
            .filter(peer ->
                digits.filter(peer.id()::startsWith).isPresent()
                    || (!isCompleteId && peer.name().equals(new PeerName(text, true))))
            .toList();
    if (candidates.isEmpty() && digits.isEmpty()) {
      throw notCertified(text);
    }
    if (candidates.size() > 1) {
      throw refusal(
          text, "matches " + candidates.size() + " peers (expected: exactly one)", candidates);
    }
    return candidates.stream().findFirst();
  }

  private CommandFailed notCertified(String text) {
    List<Target> claimants =
        known.stream().filter(peer -> !text.isEmpty() && peer.name().text().equals(text)).toList();
    if (claimants.isEmpty()) {
      List<Target> similar = known.stream().filter(peer -> peer.resembles(text)).toList();
      if (!similar.isEmpty()) {
        return refusal(
            text, "only resembles these names (expected: an exact name, or an ID)", similar);
      }
      throw new UsageException(
          "ID: '"
              + Formats.sanitize(text, 80)
              + "' (expected: the name or ID of a known peer, or at least the first 6 digits of an"
              + " ID)");
    }
    return refusal(
        text, "is not a certified name, and any peer can claim it (expected: an ID)", claimants);
  }

  static String unknown(String id) {
    return "no peer " + id + " is known to the node ('sorcha-peer peers --quiet' lists all IDs)";
  }

  private CommandFailed refusal(String text, String problem, List<Target> candidates) {
    StringBuilder message =
        new StringBuilder(
            "ID: '%s' %s; %s".formatted(Formats.sanitize(text, 80), problem, consequence));
    candidates.stream()
        .limit(MAX_CANDIDATES)
        .forEach(peer ->
            message.append("%n  %s  %s%s".formatted(peer.id(), peer.address(), peer.nameColumn())));
    if (candidates.size() > MAX_CANDIDATES) {
      message.append("%n  and %d more".formatted(candidates.size() - MAX_CANDIDATES));
    }
    return new CommandFailed(ExitCode.USAGE, message.toString());
  }
}
