package dev.sorcha.peer.node.store;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The contents of a backup, in its file {@value #FILE}. That file is written last: a folder without
 * it is an unfinished backup.
 *
 * @param madeAtMillis Unix milliseconds, for display
 * @param transactions number of transactions in the queue file; {@code queued} of them wait for
 *     peers
 */
public record BackupManifest(long madeAtMillis, long transactions, long queued, List<Entry> files) {

  /** Name of the manifest in the folder of a backup. */
  public static final String FILE = "backup.json";

  /** Folder with the membership in a private network. */
  static final String NETWORK = "network";

  /** The key, the certificate and the token of a node. */
  static final List<String> SECRETS = List.of("node.crt", "node.key", "api.token");

  /** Drafts end in {@code .new}. No part of a name begins with a dot, so none leaves the folder. */
  private static final Pattern OF_NETWORK =
      Pattern.compile(NETWORK + "(/next)?/(?!.*\\.new$)[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}");

  /** The queue file, files of the log and of large bodies, and the append log of older versions. */
  private static final Pattern OF_QUEUE =
      Pattern.compile("tx_queue\\.db(|\\.log/[0-9]{19}\\.log|\\.large/[0-9]{1,18}|\\.tail)");

  /** Version 1 has all transactions in the queue file. */
  private static final List<String> SCHEMAS = List.of("backup/v1", "backup/v2");

  /** Most files of the log and of large bodies. A command holds their manifest in its heap. */
  static final int MOST_FILES = 100_000;

  /** An entry takes less than 160 bytes. */
  private static final int MOST_BYTES = 200 * MOST_FILES;

  /**
   * One file of the backup.
   *
   * @param name path within the backup, with slashes
   * @param sha256 64 lower-case hex digits
   */
  public record Entry(String name, long bytes, String sha256) {

    static Entry of(String name, Path file) throws IOException {
      return new Entry(name, Files.size(file), digest(file));
    }
  }

  public BackupManifest {
    files = List.copyOf(files);
  }

  /** The name of a file in this folder, the same on every system. */
  static String name(Path folder, Path file) {
    return folder.relativize(file).toString().replace(File.separatorChar, '/');
  }

  /** Whether a file with this name belongs to the membership in a private network. */
  static boolean isOfNetwork(String name) {
    return OF_NETWORK.matcher(name).matches();
  }

  /**
   * The place of a file in a node. A restore writes no other files.
   *
   * @throws StoreException if no node has a file of this name
   */
  static Path placeOf(String name, Path dataDir, Path queueFile) throws StoreException {
    if (OF_QUEUE.matcher(name).matches()) {
      return DiskFiles.beside(queueFile, name.substring(SqliteStore.QUEUE_FILE.length()));
    }
    if (SECRETS.contains(name) || name.equals(SqliteStore.PEERS_FILE) || isOfNetwork(name)) {
      return dataDir.resolve(name);
    }
    throw new StoreException(
        dataDir.resolve(FILE) + " names '" + name + "', which no node has; take another backup");
  }

  boolean has(String name) {
    return files.stream().anyMatch(entry -> entry.name().equals(name));
  }

  byte[] toJson() {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    json.put("schema", SCHEMAS.getLast());
    json.put("madeAt", madeAtMillis);
    json.put("transactions", transactions);
    json.put("queued", queued);
    ArrayNode list = json.putArray("files");
    for (Entry entry : files) {
      list.addObject()
          .put("name", entry.name())
          .put("bytes", entry.bytes())
          .put("sha256", entry.sha256());
    }
    return JsonMapper.shared().writeValueAsBytes(json);
  }

  /**
   * Reads the manifest of a backup.
   *
   * @throws StoreException if there is none, or if this program did not write it
   */
  static BackupManifest read(Path backup) throws StoreException {
    Path file = backup.resolve(FILE);
    try (InputStream in = Files.newInputStream(file)) {
      return parse(JsonMapper.shared().readTree(in.readNBytes(MOST_BYTES)), backup, file);
    } catch (IOException missing) {
      throw new StoreException(
          backup,
          "is no finished backup",
          FILE + " cannot be read",
          "name the folder that 'sorcha-peer backup' wrote");
    } catch (JacksonException damaged) {
      throw new StoreException(file + " is damaged; take another backup", damaged);
    }
  }

  private static BackupManifest parse(JsonNode json, Path backup, Path file) throws StoreException {
    String schema = json.path("schema").asString("");
    if (!SCHEMAS.contains(schema)) {
      String expected = "expected: " + String.join(" or ", SCHEMAS);
      throw new StoreException(
          file, "has schema '" + schema + "'", expected, "use the program that wrote it");
    }
    List<Entry> entries = new ArrayList<>();
    for (JsonNode entry : json.path("files")) {
      String name = entry.path("name").asString("");
      placeOf(name, backup, backup.resolve(SqliteStore.QUEUE_FILE));
      entries.add(
          new Entry(name, entry.path("bytes").asLong(-1), entry.path("sha256").asString("")));
    }
    BackupManifest manifest =
        new BackupManifest(
            json.path("madeAt").asLong(0),
            json.path("transactions").asLong(0),
            json.path("queued").asLong(0),
            entries);
    if (!manifest.has(SqliteStore.QUEUE_FILE)) {
      throw new StoreException(
          file + " names no " + SqliteStore.QUEUE_FILE + "; take another backup");
    }
    if (manifest.has("node.key") != manifest.has("node.crt")) {
      throw new StoreException(
          file + " names only one of node.key and node.crt; take another backup");
    }
    return manifest;
  }

  private static String digest(Path file) throws IOException {
    try (DigestInputStream in =
        new DigestInputStream(Files.newInputStream(file), MessageDigest.getInstance("SHA-256"))) {
      in.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(in.getMessageDigest().digest());
    } catch (NoSuchAlgorithmException noJdk) {
      throw new IllegalStateException(noJdk);
    }
  }
}
