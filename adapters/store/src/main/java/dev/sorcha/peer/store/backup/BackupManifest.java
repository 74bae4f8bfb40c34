package dev.sorcha.peer.store.backup;

import dev.sorcha.peer.core.model.Sha256;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.disk.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The contents of a backup, in its file {@value #FILE}. That file is written last: a backup without
 * it is unfinished.
 *
 * @param madeAtMillis Unix milliseconds, for display
 * @param transactions number of transactions whose bytes the backup holds; {@code queued} of them
 *     wait for peers
 */
public record BackupManifest(long madeAtMillis, long transactions, long queued, List<Entry> files) {

  /** Name of the manifest in the folder of a backup. */
  public static final String FILE = "backup.json";

  /** Version 1 has all transactions in the queue file. Before version 3 the names were fixed. */
  private static final List<String> SCHEMAS = List.of("backup/v1", "backup/v2", "backup/v3");

  /**
   * The maximum number of files of the log and of large bodies. A command holds their manifest in
   * its heap.
   */
  static final int MAX_FILES = 100_000;

  /** The limit for all files together. */
  static final int MAX_ENTRIES = MAX_FILES + 20_000;

  /** An entry of the log or of a large body takes less than 160 bytes. */
  private static final int MAX_BYTES = 200 * MAX_ENTRIES;

  /** An entry has eight tokens. Both limits keep a hostile manifest from filling the heap. */
  private static final JsonMapper LIMITED =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxDocumentLength(MAX_BYTES)
                          .maxTokenCount(9L * MAX_ENTRIES)
                          .maxStringLength(1 << 16)
                          .build())
                  .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                  .build())
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /**
   * One file of the backup.
   *
   * @param name path within the backup, with slashes
   * @param sha256 64 lower-case hex digits
   */
  public record Entry(String name, long bytes, String sha256) {

    public static Entry of(String name, Path file) throws IOException {
      try (InputStream in = Files.newInputStream(file)) {
        return copy(name, in, Long.MAX_VALUE, OutputStream.nullOutputStream(), _ -> {});
      }
    }

    /** Copies up to {@code limit} bytes, and describes those that were there. */
    static Entry copy(
        String name, InputStream in, long limit, OutputStream out, LongConsumer onCopied)
        throws IOException {
      MessageDigest hash = Sha256.newDigest();
      byte[] buffer = new byte[1 << 16];
      long copied = 0;
      while (copied < limit) {
        int count = in.read(buffer, 0, (int) Math.min(buffer.length, limit - copied));
        if (count < 0) {
          break;
        }
        hash.update(buffer, 0, count);
        out.write(buffer, 0, count);
        copied += count;
        onCopied.accept(count);
      }
      return new Entry(name, copied, HexFormat.of().formatHex(hash.digest()));
    }
  }

  public BackupManifest {
    // An archive that macOS has repacked holds other such files than its manifest lists.
    files = files.stream().filter(it -> !BackupNames.isMetadata(it.name())).toList();
  }

  /** Refuses more files than a manifest can list. */
  static void requireRoomFor(int files) throws StoreException {
    if (files > MAX_ENTRIES) {
      throw new StoreException(
          "a backup holds at most %d files; stop the node and copy its folder instead"
              .formatted(MAX_ENTRIES));
    }
  }

  boolean has(String name) {
    return files.stream().anyMatch(entry -> entry.name().equals(name));
  }

  byte[] toJson() throws StoreException {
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
    byte[] bytes = JsonMapper.shared().writeValueAsBytes(json);
    if (bytes.length > MAX_BYTES) {
      throw new StoreException(
          "the list of files is too long for a backup; move other files out of the node's folder");
    }
    return bytes;
  }

  /**
   * Reads the manifest of a backup.
   *
   * @throws StoreException if there is none, or if this program did not write it
   */
  public static BackupManifest read(Path backup) throws StoreException {
    Path file = backup.resolve(FILE);
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, file.toString());
    } catch (IOException missing) {
      throw new StoreException(
          backup,
          "is no finished backup",
          FILE + " cannot be read",
          "name the folder or file that 'sorcha-peer backup' wrote");
    }
  }

  /**
   * Reads a manifest from a stream, which stays open.
   *
   * @param file the name of the manifest in messages
   */
  static BackupManifest read(InputStream in, String file) throws StoreException, IOException {
    ObjectNode head = LIMITED.createObjectNode();
    List<Entry> entries = new ArrayList<>();
    // The entries are read one by one, because a tree of all of them would be too large.
    try (JsonParser json = LIMITED.createParser(in)) {
      json.nextToken();
      for (String member = json.nextName(); member != null; member = json.nextName()) {
        if (json.nextToken() == JsonToken.START_ARRAY && member.equals("files")) {
          while (json.nextToken() == JsonToken.START_OBJECT) {
            JsonNode entry = LIMITED.readTree(json);
            entries.add(
                new Entry(
                    entry.path("name").asString(""),
                    entry.path("bytes").asLong(-1),
                    entry.path("sha256").asString("")));
          }
        } else {
          head.set(member, LIMITED.readTree(json));
        }
      }
    } catch (JacksonException damaged) {
      if (damaged.getCause() instanceof DamagedArchiveException cut) {
        throw cut;
      }
      throw new StoreException(file + " is damaged; take another backup", damaged);
    }
    BackupManifest manifest =
        new BackupManifest(
            head.path("madeAt").asLong(0),
            head.path("transactions").asLong(0),
            head.path("queued").asLong(0),
            entries);
    manifest.requireValid(head.path("schema").asString(""), file);
    return manifest;
  }

  private void requireValid(String schema, String file) throws StoreException {
    if (!SCHEMAS.contains(schema)) {
      throw new StoreException(
          file,
          "has schema '" + BackupNames.printable(schema) + "'",
          "expected: " + String.join(" or ", SCHEMAS),
          "use the program that wrote it");
    }
    for (Entry entry : files) {
      if (!BackupNames.isRestorable(entry.name())) {
        throw new StoreException(
            "%s names '%s', which no node has; take another backup"
                .formatted(file, BackupNames.printable(entry.name())));
      }
    }
    if (!has(FileNames.QUEUE)) {
      throw new StoreException(file + " names no " + FileNames.QUEUE + "; take another backup");
    }
    if (has("node.key") != has("node.crt")) {
      throw new StoreException(
          file + " names only one of node.key and node.crt; take another backup");
    }
  }
}
