package dev.sorcha.peer.app.cli.transactions;

import dev.sorcha.peer.app.cli.client.ApiProblem;
import dev.sorcha.peer.app.cli.client.NodeUnreachable;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.files.SyntaxError;
import java.io.IOException;
import java.io.InputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Reads the output of {@code dead export}: one object per dead letter, its bytes in Base64. */
final class DeadLetterExportReader {

  private DeadLetterExportReader() {}

  /** Receives the bytes of one transaction. */
  interface Handler {

    /** Takes the bytes and the number of their line, from 1. */
    void accept(SubmissionBuffer body, long line)
        throws IOException, CommandFailed, NodeUnreachable, ApiProblem;
  }

  /**
   * Passes every transaction from a line on to the handler.
   *
   * @return the number of dead letters without bytes
   */
  static int read(InputStream in, String name, long fromLine, Handler handler)
      throws IOException, CommandFailed, NodeUnreachable, ApiProblem {
    int without = 0;
    long lastLine = 1;
    try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), in)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token != JsonToken.PROPERTY_NAME || !"data".equals(parser.currentName())) {
          continue;
        }
        long line = parser.currentTokenLocation().getLineNr();
        lastLine = line;
        if (line < fromLine) {
          continue;
        }
        if (parser.nextToken() == JsonToken.VALUE_NULL) {
          without++;
          continue;
        }
        try (SubmissionBuffer body = new SubmissionBuffer()) {
          parser.readBinaryValue(body);
          handler.accept(body, line);
        }
      }
      if (lastLine < fromLine) {
        throw new CommandFailed(
            ExitCode.USAGE, name + " has no dead letter at or after line " + fromLine);
      }
      return without;
    } catch (JacksonException other) {
      throw new CommandFailed(
          ExitCode.USAGE,
          name
              + ": not written by 'sorcha-peer dead export' ("
              + Formats.sanitize(SyntaxError.reasonOf(other), 120)
              + ")");
    }
  }
}
