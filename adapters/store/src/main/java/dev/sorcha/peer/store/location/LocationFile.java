package dev.sorcha.peer.store.location;

import dev.sorcha.peer.base.files.PrivateFile;
import dev.sorcha.peer.store.disk.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The contents of {@value FileNames#LOCATION}. A path inside the data folder is relative to it, so
 * that it moves with the folder. All other paths are absolute.
 *
 * @param folder where the data folder was, which shows whether it has been moved or copied
 * @param used the database of the last start or restore
 * @param unused other databases of this folder that had transactions
 */
record LocationFile(Path folder, Path used, List<Path> unused) {

  private static final Logger log = LoggerFactory.getLogger(LocationFile.class);

  /** Room for twenty paths of the greatest length. */
  private static final int MAX_BYTES = 1 << 17;

  /** Returns nothing if the file is missing or unusable, because it must not prevent a start. */
  static Optional<LocationFile> read(Path dataDir) {
    Path file = dataDir.resolve(FileNames.LOCATION);
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      JsonNode json = JsonMapper.shared().readTree(in.readNBytes(MAX_BYTES));
      return Optional.of(
          new LocationFile(
              path(json.required("folder"), dataDir),
              path(json.required("used"), dataDir),
              paths(json.required("unused"), dataDir)));
    } catch (IOException | JacksonException | InvalidPathException unusable) {
      log.warn("{} cannot be read, so the settings alone say where the database is", file);
      return Optional.empty();
    }
  }

  private static List<Path> paths(JsonNode texts, Path dataDir) {
    return texts.valueStream().map(it -> path(it, dataDir)).toList();
  }

  private static Path path(JsonNode text, Path dataDir) {
    return dataDir.getFileSystem().getPath(text.asString());
  }

  /** Replaces the file atomically. */
  void write(Path dataDir) throws IOException {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    json.put("schema", "database-location/v1");
    json.put("folder", folder.toString());
    json.put("used", used.toString());
    unused.stream().map(Path::toString).forEach(json.putArray("unused")::add);
    PrivateFile.write(dataDir.resolve(FileNames.LOCATION), json + "\n");
  }
}
