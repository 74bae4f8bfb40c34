package dev.sorcha.peer.app.cli.client;

import dev.sorcha.peer.app.cli.json.Document;
import dev.sorcha.peer.app.cli.terminal.CommandFailed;
import dev.sorcha.peer.app.cli.terminal.ExitCode;
import dev.sorcha.peer.app.cli.terminal.Formats;
import dev.sorcha.peer.base.files.BoundedFile;
import dev.sorcha.peer.base.files.EncodedText;
import dev.sorcha.peer.node.datadir.RunningProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads a node's address and token from its data folder. Each failure has a message of its own. */
public record NodeFolder(Path path) {

  private static final int MAX_TOKEN_FILE_BYTES = 64 << 10;

  /** The folder does not record a node's settings, and a start without them takes the defaults. */
  private static final String WITH_ITS_CONFIG = ", and add its --config if it has one";

  /** Returns the file that exists only while the node runs. */
  public Path nodeFile() {
    return path.resolve("node.json");
  }

  /**
   * Returns the address of the node's API.
   *
   * @param node answer of {@link #running}: the process that wrote it still runs, so the token
   *     never goes to another program that took over the port
   */
  public URI api(NodeInfo node) throws NodeUnreachable {
    String api = node.api();
    if (api.isEmpty()) {
      throw new NodeUnreachable("the node in " + path + " has no API", false, null);
    }
    return URI.create(api);
  }

  /** Returns a socket factory that trusts only the node's own certificate, or null without TLS. */
  public @Nullable SSLSocketFactory trust(URI address, NodeInfo node) throws CommandFailed {
    return "https".equals(address.getScheme())
        ? ApiTrust.only(
            path.resolve(node.apiCertificate().isEmpty() ? "api.crt" : node.apiCertificate()))
        : null;
  }

  /** Reads {@code node.json}, if the process that wrote it still runs. */
  public NodeInfo running() throws NodeUnreachable {
    NodeInfo node = read();
    RunningProcess process = new RunningProcess(node.pid(), node.pidStart(), node.pidSpace());
    if (process.isGone()) {
      throw NodeUnreachable.notRunning(
          "the node in "
              + path
              + " was killed or crashed (process "
              + process.pid()
              + " is gone): start it again with 'sorcha-peer run'"
              + WITH_ITS_CONFIG);
    }
    return node;
  }

  /** Reads {@code node.json}, which a crashed node may have left behind. */
  public NodeInfo read() throws NodeUnreachable {
    if (Files.isRegularFile(path)) {
      throw new NodeUnreachable(
          "--data-dir: " + path + " is a file (expected: a node's data folder)", false, null);
    }
    try {
      return Document.parse(Files.readAllBytes(nodeFile()), NodeInfo.class).value();
    } catch (NoSuchFileException missing) {
      throw NodeUnreachable.notRunning(
          Files.isDirectory(path)
              ? "no node runs in " + path + ": start one with 'sorcha-peer run'" + WITH_ITS_CONFIG
              : "there is no folder "
                  + path
                  + ": start a node there with 'sorcha-peer run', or name its folder with"
                  + " --data-dir");
    } catch (IOException | IllegalArgumentException unreadable) {
      throw new NodeUnreachable(
          FolderOwner.other(path)
              .map(FolderOwner::refusal)
              .orElse(
                  nodeFile() + " cannot be read: " + Formats.sanitize(unreadable.toString(), 200)),
          false,
          unreadable);
    }
  }

  /**
   * Reads the token of the node's API.
   *
   * @param file path of the token file
   */
  public String token(Path file) throws CommandFailed {
    try {
      // A larger file holds no token.
      byte[] bytes = BoundedFile.read(file, MAX_TOKEN_FILE_BYTES).orElse(new byte[0]);
      String token = EncodedText.decode(bytes).strip();
      if (token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
        throw new CommandFailed(
            ExitCode.USAGE, file + ": no token in it (expected: the node's api.token, in UTF-8)");
      }
      return token;
    } catch (IOException unreadable) {
      throw new CommandFailed(
          ExitCode.USAGE,
          file
              + ": cannot be read; it holds the token of the node's API: "
              + FolderOwner.other(path)
                  .map(FolderOwner::refusal)
                  .orElse("name it with --token-file, and run as the user of the node"));
    }
  }
}
