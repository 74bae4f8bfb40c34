package dev.sorcha.peer.node.datadir;

import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.store.disk.FileIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code node.json} in the data folder, present while the node runs. Commands and tests read the
 * node's addresses from it, including automatically chosen ports.
 */
public final class NodeFile implements AutoCloseable {

  private final Path file;
  private final FileIdentity place;

  private NodeFile(Path file, FileIdentity place) {
    this.file = file;
    this.place = place;
  }

  /**
   * Writes the file under another name and renames it, so that no reader finds half a file.
   *
   * @param listeners the JSON members that describe the local listeners
   */
  public static NodeFile write(
      Path dataDir,
      String name,
      Path queueFile,
      PeerId id,
      PeerAddress peer,
      Map<String, String> listeners)
      throws IOException {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("schema", "node/v1");
    facts.put("name", name);
    facts.put("id", id.hex());
    RunningProcess process = RunningProcess.current();
    facts.put("pid", process.pid());
    facts.put("pidStart", process.start());
    facts.put("pidSpace", process.space());
    facts.put("peer", peer.toString());
    facts.put("queueFile", queueFile.toAbsolutePath().toString());
    facts.putAll(listeners);
    Path file = dataDir.resolve("node.json");
    Path draft = dataDir.resolve("node.json.new");
    Files.write(draft, JsonMapper.shared().writeValueAsBytes(facts));
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    return new NodeFile(file, FileIdentity.ofFolder(dataDir));
  }

  /** Deletes the file, unless another node has replaced it. */
  @Override
  public void close() throws IOException {
    if (place.lost().isEmpty()) {
      Files.deleteIfExists(file);
    }
  }
}
