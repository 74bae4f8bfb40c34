package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.json.CliJson;
import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;

/** Fetches documents with payloads, which can exceed the limit for other responses. */
public final class LargeDocuments {

  private LargeDocuments() {}

  public static <T> Document<T> get(NodeClient client, String path, Class<T> type)
      throws CommandFailed, NodeUnreachable, ApiProblem {
    try (InputStream body = client.stream(path)) {
      return Document.parse(body.readNBytes(CliJson.MAX_DOCUMENT_BYTES), type);
    } catch (IOException | IllegalArgumentException broken) {
      throw new CommandFailed(
          ExitCode.FAILED, "the node's response cannot be read: " + broken.getMessage());
    }
  }
}
