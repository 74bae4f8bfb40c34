package dev.sorcha.peer.app.cli.command;

import dev.sorcha.peer.app.cli.json.CliJson;
import java.util.Map;
import picocli.CommandLine.Option;

/** The option {@code --output} of commands that print text or JSON. */
public final class TextOutput {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "text|json",
      description = "Output format (default: text).")
  private TextOrJson format = TextOrJson.TEXT;

  /**
   * Returns a result in the chosen format.
   *
   * @param members those of the JSON object, with its {@code schema}
   */
  public String choose(String text, Map<String, ?> members) {
    return isJson() ? CliJson.line(members) : text;
  }

  public TextOrJson format() {
    return format;
  }

  public boolean isJson() {
    return format == TextOrJson.JSON;
  }
}
