package dev.sorcha.peer.app.cli;

import java.util.List;
import java.util.Optional;

/** Finds the command for words that users know from other tools, such as "topics publish". */
final class GuessedCommands {

  /**
   * A command and the guesses that mean it.
   *
   * @param pattern a regular expression for one or two words
   */
  record Guess(String command, String pattern) {}

  static final List<Guess> GUESSES =
      List.of(
          new Guess("publish", "(topic|message)s? (publish|pub|send|create|add)|send"),
          new Guess(
              "subscribe",
              "(topic|message)s? (subscribe|sub|read|watch|tail)|subscribers? (create|add)"),
          new Guess("list", "(message|transaction)s?( list| ls)?"),
          new Guess("get", "(message|transaction)s? (get|show)"),
          new Guess("trace", "(message|transaction)s? trace"),
          new Guess("submit", "transactions? (submit|send)"),
          new Guess("watch", "transactions? watch"),
          new Guess("topics", "topics? (list|ls|show)"),
          new Guess("values list", "values? (ls|show)"),
          new Guess("values set", "values? (put|add)"),
          new Guess("values delete", "values? (rm|remove|del)"),
          new Guess("values replace", "values? (import|load|create)"),
          new Guess("subscribers", "subscribers? (list|ls)"),
          new Guess("members", "members? (list|ls|show|status)|(nodes?|network) (list|ls)"),
          new Guess("network invite", "members? (invite|add)|invite"),
          new Guess("network join", "members? join|join"),
          new Guess("network remove", "members? (remove|rm|delete)"),
          new Guess("peers", "peers? (list|ls|show)"),
          new Guess("peers rm", "peers? (remove|delete|forget)"),
          new Guess("ping", "peers? ping"),
          new Guess("outbox", "outbox (list|ls)"),
          new Guess("dead", "dead (list|ls)"),
          new Guess("events", "events? (list|ls)"),
          new Guess("token add", "tokens? create"),
          new Guess("run", "node (run|start)|start"),
          new Guess("status", "node (status|show)"),
          new Guess("health", "node health"));

  private GuessedCommands() {}

  /** Returns the command that the first two arguments mean, or else the first one alone. */
  static Optional<String> meantBy(String... arguments) {
    if (arguments.length == 0) {
      return Optional.empty();
    }
    Optional<String> byNounAndVerb =
        arguments.length > 1 ? find(arguments[0] + " " + arguments[1]) : Optional.empty();
    return byNounAndVerb.or(() -> find(arguments[0]));
  }

  private static Optional<String> find(String words) {
    return GUESSES.stream()
        .filter(guess -> words.matches(guess.pattern()))
        .map(Guess::command)
        .findFirst();
  }
}
