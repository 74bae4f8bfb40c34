package dev.sorcha.peer.base.files;

import dev.sorcha.peer.core.model.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of a file, or of several that belong together, which an operator may change while the
 * node runs. If they cannot be read, the last valid content stays in force, unless a {@link
 * Salvage} replaces it, and every refresh tries again.
 */
public final class WatchedFile<T> {

  private static final Logger LOG = LoggerFactory.getLogger(WatchedFile.class);

  /** Larger files are not read at every refresh, and only their attributes are compared. */
  private static final int MAX_HASHED_BYTES = 1 << 20;

  private static final Version MISSING = new Version(Map.of(), "");

  /** Reads and checks a file. */
  public interface Reader<T> {
    /** Reads the first of the watched files, and any others. */
    T read(Path path) throws IOException;
  }

  /**
   * Takes what is safe to use from a file that the reader has refused. A list that admits somebody
   * needs one, because a mistake in one line must not keep a deleted entry in force. A list that
   * excludes somebody must have none, because dropping an entry there admits its subject.
   */
  public interface Salvage<T> {
    T read(Path path, T earlier) throws IOException;
  }

  /**
   * Date and size are not enough, because image builds and Nix give all files the same date.
   *
   * @param attributes date, size and identity, and on Unix the time of the last change of the inode
   * @param hash of the content of a small file, because even that time is coarse
   */
  private record Version(Map<String, Object> attributes, String hash) {}

  private final String subject;
  private final List<Path> paths;
  private final Reader<T> reader;
  private final Salvage<T> salvage;
  private volatile T content;
  private List<Version> versions;
  private volatile String problem = "";

  /** The attributes of the files at the last {@link #refreshIfTouched}. */
  private List<Map<String, Object>> touched = List.of();

  /**
   * Reads a file about trust.
   *
   * @throws IOException if the file cannot be read at the start; the message names it
   */
  public WatchedFile(Path path, Reader<T> reader) throws IOException {
    this("trust", List.of(path), reader);
  }

  /**
   * Reads several files that belong together.
   *
   * @param subject the first word of the event's name in the log, such as {@code trust}
   * @param paths a change of one of them has the reader read all; a missing one counts as changed
   *     when it appears
   */
  public WatchedFile(String subject, List<Path> paths, Reader<T> reader) throws IOException {
    this(subject, paths, reader, (_, earlier) -> earlier);
  }

  /** Reads files of which a part can be used if a later change has a mistake. */
  public WatchedFile(String subject, List<Path> paths, Reader<T> reader, Salvage<T> salvage)
      throws IOException {
    this.salvage = salvage;
    this.subject = subject;
    this.paths = List.copyOf(paths);
    this.reader = reader;
    this.versions = versions();
    this.content = Objects.requireNonNull(reader.read(paths.getFirst()));
  }

  private List<Version> versions() throws IOException {
    List<Version> found = new ArrayList<>();
    for (Path path : paths) {
      try {
        found.add(version(path));
      } catch (NoSuchFileException missing) {
        found.add(MISSING);
      }
    }
    return found;
  }

  private static Map<String, Object> attributes(Path path) throws IOException {
    boolean unix = path.getFileSystem().supportedFileAttributeViews().contains("unix");
    return Files.readAttributes(
        path, unix ? "unix:lastModifiedTime,size,fileKey,ctime" : "lastModifiedTime,size,fileKey");
  }

  private static Version version(Path path) throws IOException {
    Map<String, Object> attributes = attributes(path);
    if (!Files.isRegularFile(path)
        || !Files.isReadable(path)
        || Files.size(path) > MAX_HASHED_BYTES) {
      return new Version(attributes, "");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] hash = Sha256.newDigest().digest(in.readNBytes(MAX_HASHED_BYTES));
      return new Version(attributes, HexFormat.of().formatHex(hash));
    }
  }

  /** Why the files could not be read at the last refresh; empty if they are in force. */
  public Optional<String> problem() {
    return Optional.of(problem).filter(text -> !text.isEmpty());
  }

  /** The last content that could be read. */
  public T content() {
    return content;
  }

  /**
   * Reads the files again if one has changed, or if the last attempt failed.
   *
   * @return whether the content is new
   */
  public synchronized boolean refresh() {
    try {
      List<Version> now = versions();
      if (problem.isEmpty() && now.equals(versions)) {
        return false;
      }
      content = Objects.requireNonNull(reader.read(paths.getFirst()));
      versions = now;
      problem = "";
      LOG.info("{}-changed file=\"{}\"", subject, paths.getFirst());
      return true;
    } catch (IOException | RuntimeException unreadable) {
      // Parsers of certificates also report malformed input with unchecked exceptions.
      String now = describe(unreadable);
      boolean changed = salvage();
      if (changed || !now.equals(problem)) {
        problem = now;
        String event = changed ? "changed" : "unchanged";
        LOG.warn("{}-{} file=\"{}\" reason=\"{}\"", subject, event, paths.getFirst(), now);
      }
      return changed;
    }
  }

  /** Refreshes only if a file's attributes have changed, which is cheap enough for any request. */
  public synchronized void refreshIfTouched() {
    List<Map<String, Object>> now = new ArrayList<>();
    for (Path path : paths) {
      try {
        now.add(attributes(path));
      } catch (IOException missing) {
        now.add(Map.of());
      }
    }
    if (!now.equals(touched)) {
      touched = now;
      var _ = refresh();
    }
  }

  /** Returns whether the content is new. */
  private boolean salvage() {
    T earlier = content;
    try {
      content = salvage.read(paths.getFirst(), earlier);
    } catch (IOException unreadable) {
      // The reader's failure is the one to report.
      return false;
    }
    return !earlier.equals(content);
  }

  /** Returns a message that names the file. */
  private String describe(Exception failure) {
    String message =
        switch (failure) {
          case NoSuchFileException missing -> missing.getFile() + ": no such file";
          case AccessDeniedException denied -> denied.getFile() + ": permission denied";
          case CharacterCodingException _ -> "the text is not in UTF-8";
          default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        };
    return paths.stream().anyMatch(path -> message.contains(path.toString()))
        ? message
        : paths.getFirst() + ": " + message;
  }
}
