package dev.sorcha.peer.app.cli;

import java.util.Locale;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the help of the program and of all its commands in the language of man(7). */
final class ManualPage {

  private final StringBuilder out = new StringBuilder();

  private ManualPage() {}

  static String of(CommandSpec program) {
    ManualPage page = new ManualPage();
    page.program(program);
    return page.out.toString();
  }

  private void program(CommandSpec program) {
    // The page has no date, so that the same sources give the same package.
    request(".TH SORCHA\\-PEER 1 \"\" \"Sorcha Peer\" \"User Commands\"\n.nh\n.ad l\n.SH NAME");
    text("sorcha-peer - run and operate a node of the Sorcha Peer Service");
    request(".SH SYNOPSIS");
    synopsis(program);
    request(".SH DESCRIPTION");
    paragraphs(program.usageMessage().description());
    request(".SH OPTIONS");
    arguments(program);
    request(".SH COMMANDS");
    commands(program);
    request(".SH EXIT STATUS");
    program.usageMessage().exitCodeList().forEach(this::item);
    environment();
    files();
    request(".SH EXAMPLES");
    paragraphs(program.usageMessage().footer());
  }

  private void environment() {
    request(".SH ENVIRONMENT");
    item("SORCHA_PEER_DATA_DIR", "The data folder, unless --data-dir is given.");
    item("SORCHA_PEER_LOG", "The log level: off, error, warn, info (default), debug or trace.");
    item(
        "SORCHA_PEER_RUNTIME", "Java's flags for run: leaf or full (default: by the node's role).");
    item("SORCHA_PEER_API_CA", "The certificates to trust for an https URL in --api.");
    item("SORCHA_PEER_CA_PASSPHRASE", "The passphrase of a private network's key.");
    item("PeerService__SECTION__KEY", "Sets a configuration key, overriding the file.");
  }

  private void files() {
    request(".SH FILES");
    item("./peer-data", "The default data folder, which contains the files below.");
    item("node.key", "The node's private key, which determines its ID.");
    item("api.token", "The token that commands send to the node's API.");
    item("network/ca.key", "The key of a private network, on its authority. Keep a copy offline.");
  }

  private void commands(CommandSpec parent) {
    for (var line : parent.subcommands().values()) {
      CommandSpec command = line.getCommandSpec();
      request(".SS " + escaped(command.qualifiedName()));
      synopsis(command);
      paragraphs(command.usageMessage().description());
      arguments(command);
      paragraphs(command.usageMessage().footer());
      commands(command);
    }
  }

  private void synopsis(CommandSpec command) {
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    text(help.synopsis(0).strip().replaceAll("\\s+", " "));
  }

  private void arguments(CommandSpec command) {
    for (ArgSpec argument : command.args()) {
      if (argument.hidden()) {
        continue;
      }
      String label = argument.paramLabel();
      if (argument instanceof OptionSpec option) {
        if (command.parent() != null && (option.usageHelp() || option.versionHelp())) {
          continue;
        }
        label = String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : "=" + label);
      }
      item(label, String.join(" ", argument.description()));
    }
  }

  private void item(String label, String description) {
    request(".TP\n\\fB" + escaped(label) + "\\fR");
    text(description);
  }

  /** Lines that are indented or have columns keep their layout; each other one is a paragraph. */
  private void paragraphs(String[] lines) {
    boolean verbatim = false;
    for (String line : lines) {
      if (verbatim && !line.contains("  ")) {
        request(".fi");
      } else if (!verbatim && line.contains("  ")) {
        request(".PP\n.nf");
      }
      verbatim = line.contains("  ");
      if (!line.isEmpty()) {
        if (!verbatim) {
          request(".PP");
        }
        text(line);
      }
    }
    if (verbatim) {
      request(".fi");
    }
  }

  private void request(String lines) {
    out.append(lines).append('\n');
  }

  private void text(String line) {
    // A full stop at the beginning of a line would start a request.
    request((line.startsWith(".") ? "\\&" : "") + escaped(line.replace("%%", "%")));
  }

  /** Keeps the characters that a shell needs from becoming typographic ones. */
  private static String escaped(String text) {
    StringBuilder roff = new StringBuilder();
    text.codePoints()
        .forEach(c ->
            roff.append(
                switch (c) {
                  case '\\' -> "\\e";
                  case '-' -> "\\-";
                  case '\'' -> "\\(aq";
                  case '^' -> "\\(ha";
                  case '~' -> "\\(ti";
                  default ->
                      c < 128 ? Character.toString(c) : String.format(Locale.ROOT, "\\[u%04X]", c);
                }));
    return roff.toString();
  }
}
