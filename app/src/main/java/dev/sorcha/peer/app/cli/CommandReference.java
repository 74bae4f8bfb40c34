package dev.sorcha.peer.app.cli;

import static java.util.stream.Collectors.joining;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the help of all commands as Markdown. */
final class CommandReference {

  /** An option is described only once if this many commands describe it in the same words. */
  private static final int COMMON_FROM = 20;

  private static final Pattern MARKUP = Pattern.compile("[\\\\*<|\\[`]|__");

  /** An example up to its explanation, which becomes a comment so that the line can be copied. */
  private static final Pattern EXPLAINED_EXAMPLE =
      Pattern.compile("(?m)^(sorcha-peer .*? {2,})(?=[^ #])");

  private static final int MAX_SYNOPSIS_LENGTH = 1_000;

  private record Argument(String label, String meaning) {}

  private final StringBuilder out = new StringBuilder();
  private final List<Argument> common;

  private CommandReference(List<Argument> all) {
    common =
        all.stream()
            .distinct()
            .filter(argument -> Collections.frequency(all, argument) >= COMMON_FROM)
            .toList();
  }

  static String of(CommandSpec program) {
    SortedMap<String, CommandSpec> commands = commandsOf(program);
    CommandReference page =
        new CommandReference(
            commands.values().stream().flatMap(command -> arguments(command).stream()).toList());
    page.out.append("# Commands\n");
    page.block("This page has the help of every command of `sorcha-peer`, as `--help` prints it.");
    page.index(commands);
    page.block("## Common options");
    page.table(page.common);
    commands.forEach(page::command);
    return page.out.toString();
  }

  /** Returns each command and subcommand under the words that call it, such as "peers ban". */
  static SortedMap<String, CommandSpec> commandsOf(CommandSpec parent) {
    SortedMap<String, CommandSpec> found = new TreeMap<>();
    parent
        .subcommands()
        .forEach((name, command) -> {
          found.put(name, command.getCommandSpec());
          commandsOf(command.getCommandSpec())
              .forEach((words, below) -> found.put(name + " " + words, below));
        });
    return found;
  }

  private void index(SortedMap<String, CommandSpec> commands) {
    block("| command | purpose |\n|---|---|");
    commands.forEach((name, command) -> {
      if (!name.contains(" ")) {
        String purpose = escaped(command.usageMessage().description()[0]);
        out.append("| [`" + name + "`](#" + name + ") | " + purpose + " |\n");
      }
    });
  }

  private void command(String name, CommandSpec command) {
    block((name.contains(" ") ? "### " : "## ") + name);
    // A synopsis that is wrapped can break inside a value such as HOST:PORT.
    command.usageMessage().autoWidth(false).width(MAX_SYNOPSIS_LENGTH);
    String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
    block("`" + synopsis.replace("sorcha-peer ", "").strip().replaceAll("\\s+", " ") + "`");
    paragraphs(command.usageMessage().description());
    List<Argument> arguments = arguments(command);
    table(arguments.stream().filter(argument -> !common.contains(argument)).toList());
    String shared =
        arguments.stream().filter(common::contains).map(Argument::label).collect(joining(", "));
    if (!shared.isEmpty()) {
      block("[Common options](#common-options): " + shared);
    }
    paragraphs(command.usageMessage().footer());
  }

  private static List<Argument> arguments(CommandSpec command) {
    return command.args().stream()
        .filter(argument -> !argument.hidden())
        .filter(argument ->
            !(argument instanceof OptionSpec option
                && (option.usageHelp() || option.versionHelp())))
        .map(argument ->
            new Argument(
                "`" + label(argument) + "`", escaped(String.join(" ", argument.description()))))
        .toList();
  }

  private static String label(ArgSpec argument) {
    if (argument instanceof OptionSpec option) {
      return String.join(", ", option.names())
          + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }
    return argument.paramLabel();
  }

  private void table(List<Argument> arguments) {
    if (!arguments.isEmpty()) {
      block("| argument | meaning |\n|---|---|");
      arguments.forEach(row ->
          out.append("| " + row.label().replace("|", "\\|") + " | " + row.meaning() + " |\n"));
    }
  }

  /** Lines that are indented or have columns keep their layout; each other one is a paragraph. */
  private void paragraphs(String[] lines) {
    List<String> rest = List.of(lines);
    while (!rest.isEmpty()) {
      List<String> verbatim = rest.stream().takeWhile(line -> line.contains("  ")).toList();
      if (!verbatim.isEmpty()) {
        String text = String.join("\n", verbatim).stripIndent();
        block("```text\n" + EXPLAINED_EXAMPLE.matcher(text).replaceAll("$1# ") + "\n```");
      } else if (!rest.getFirst().isEmpty()) {
        block(escaped(rest.getFirst()));
      }
      rest = rest.subList(Math.max(1, verbatim.size()), rest.size());
    }
  }

  private void block(String text) {
    out.append('\n').append(text.replace("%%", "%")).append('\n');
  }

  private static String escaped(String text) {
    return MARKUP.matcher(text).replaceAll(found -> Matcher.quoteReplacement("\\" + found.group()));
  }
}
