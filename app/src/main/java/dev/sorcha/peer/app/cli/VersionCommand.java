package dev.sorcha.peer.app.cli;

import dev.sorcha.peer.app.cli.command.Subcommand;
import dev.sorcha.peer.app.cli.command.TextOutput;
import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.node.engine.Version;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;

/** Prints the version. */
@Command(name = "version", description = "Print the versions of this program and of Java.")
final class VersionCommand extends Subcommand {

  @Mixin private TextOutput output = new TextOutput();

  @Override
  protected void configure(CommandLine parser) {
    super.configure(parser);
    parser.getCommandSpec().usageMessage().sortOptions(true);
  }

  @Override
  protected int run() {
    console().print(output.isJson() ? json() : text());
    return ExitCode.OK;
  }

  /** Text of {@code --version}, an option of every command. */
  static final class Provider implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {text()};
    }
  }

  private static String text() {
    String commit = Version.commit().map(hash -> ", commit " + hash).orElse("");
    return "sorcha-peer " + Version.CURRENT + " (Java " + Runtime.version() + commit + ")";
  }

  private static String json() {
    Map<String, Object> document = new LinkedHashMap<>();
    document.put("schema", "version/v1");
    document.put("version", Version.CURRENT);
    document.put("java", Runtime.version().toString());
    Version.commit().ifPresent(hash -> document.put("commit", hash));
    return CliJson.line(document);
  }
}
