package dev.sorcha.peer.app.cli.client;

import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the options that name a node to the commands in a message, so that a copied command never
 * reaches another node.
 *
 * @param folder option for the data folder; empty for the default folder
 * @param client options for commands that use the API; empty for the default folder
 */
public record CommandHints(String folder, String client) {

  public static final CommandHints DEFAULT_FOLDER = new CommandHints("", "");

  /** A command in quotes, up to a pipe or a redirection, and the words that send it elsewhere. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?<!on the other node: 'sorcha-peer )"
              // The Debian service's user and folders have the same name as the program.
              + "(?<=(?:'|\\| |'sudo |'sudo -u \\S{1,64} )sorcha-peer )"
              + "([a-z][a-z-]*)((?: [^'|>\\s]+)*)"
              + "(?=[^']*'( on (?:the authority|that |one )| at the owner| there\\b)?)");

  private static final Set<String> WITHOUT_NODE =
      Set.of(
          "help",
          "explain",
          "hash",
          "version",
          "completion",
          "manual",
          "simulate",
          "demo",
          "bench");

  private static final Set<String> ON_THE_FOLDER = Set.of("run", "backup", "restore");

  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./:@%+=,-]+");

  /** Adds the options to every command in this text. */
  public String in(String text) {
    return COMMAND.matcher(text).replaceAll(found -> Matcher.quoteReplacement(complete(found)));
  }

  /** Adds the options to every command in the cells of a table. */
  public List<List<String>> in(List<List<String>> rows) {
    return rows.stream().map(row -> row.stream().map(cell -> in(cell)).toList()).toList();
  }

  private String complete(MatchResult command) {
    String options = ON_THE_FOLDER.contains(command.group(1)) ? folder : client;
    boolean named = command.group(2).contains(" --data-dir") || command.group(2).contains(" --api");
    boolean isForAnotherNode = command.group(3) != null;
    return options.isEmpty() || named || isForAnotherNode || WITHOUT_NODE.contains(command.group(1))
        ? command.group()
        : command.group() + " " + options;
  }

  /** Quotes an argument for a shell, inside a command in single quotes. */
  public static String word(Object argument) {
    String text = argument.toString();
    return PLAIN_WORD.matcher(text).matches()
        ? text
        : "\"" + text.replaceAll("([\"\\\\$`])", "\\\\$1") + "\"";
  }
}
