package dev.sorcha.peer.store.disk;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Loads the native library of SQLite. The driver has it in its jar, but a system loads libraries
 * only from files. It is unpacked beside the database and deleted once it is loaded, so that a
 * killed program leaves nothing behind.
 *
 * <p>The system's temporary folder is the second choice: hardened servers forbid programs there,
 * and containers may have none.
 */
public final class SqliteLibrary {

  private static final String PREFIX = ".sqlite-";
  private static final String LIBRARY_FOLDER = "org.sqlite.lib.path";
  private static final String TEMPORARY_FOLDER = "org.sqlite.tmpdir";
  private static boolean isLoaded;

  private SqliteLibrary() {}

  /**
   * Loads the library once per process.
   *
   * @param near a folder that this user may write or create
   * @throws StoreException naming each folder that was tried, and the reason of its failure
   */
  public static synchronized void load(Path near) throws StoreException {
    if (isLoaded || System.getProperty(LIBRARY_FOLDER) != null) {
      return;
    }
    List<String> failures = new ArrayList<>();
    for (Path folder : folders(near)) {
      try {
        loadFrom(folder);
        isLoaded = true;
        return;
      } catch (IOException e) {
        failures.add(folder + ": " + e);
      }
    }
    throw new StoreException(
        "the library of SQLite cannot be loaded from a temporary file ("
            + String.join("; ", failures)
            + "); name a folder where programs may run with SORCHA_PEER_OPTS=-D"
            + TEMPORARY_FOLDER
            + "=FOLDER");
  }

  /** Begins with the operator's choice. */
  private static Set<Path> folders(Path near) {
    Set<Path> folders = new LinkedHashSet<>();
    String chosen = System.getProperty(TEMPORARY_FOLDER);
    if (chosen != null) {
      folders.add(Path.of(chosen).toAbsolutePath());
    }
    folders.add(DiskFiles.existing(near.toAbsolutePath().normalize()));
    folders.add(Path.of(System.getProperty("java.io.tmpdir", "/tmp")).toAbsolutePath());
    return folders;
  }

  private static void loadFrom(Path folder) throws IOException {
    Path unpacked = Files.createTempDirectory(folder, PREFIX);
    @Nullable String temporary = System.getProperty(TEMPORARY_FOLDER);
    try {
      Path library = unpacked.resolve(LibraryLoaderUtil.getNativeLibName());
      unpack(library);
      System.setProperty(LIBRARY_FOLDER, unpacked.toString());
      System.setProperty(TEMPORARY_FOLDER, unpacked.toString());
      SQLiteJDBCLoader.initialize();
    } catch (IOException e) {
      throw e;
    } catch (Exception refused) {
      throw new IOException(refused.getMessage(), refused);
    } finally {
      System.clearProperty(LIBRARY_FOLDER);
      if (temporary == null) {
        System.clearProperty(TEMPORARY_FOLDER);
      } else {
        System.setProperty(TEMPORARY_FOLDER, temporary);
      }
      delete(unpacked);
    }
  }

  /** Unpacks the library. If the jar has none for this system, the driver looks for one itself. */
  private static void unpack(Path library) throws IOException {
    String resource =
        LibraryLoaderUtil.getNativeLibResourcePath() + "/" + LibraryLoaderUtil.getNativeLibName();
    try (InputStream packed = SQLiteJDBCLoader.class.getResourceAsStream(resource)) {
      if (packed == null) {
        return;
      }
      Files.copy(packed, library, StandardCopyOption.REPLACE_EXISTING);
    }
    if (!library.toFile().setExecutable(true) || !Files.isExecutable(library)) {
      throw new IOException("programs may not run there (mounted noexec)");
    }
  }

  /**
   * Deletes libraries that a killed program left behind.
   *
   * @param folder a folder that only this program uses
   */
  static void clean(Path folder) throws IOException {
    try (Stream<Path> found = Files.list(folder)) {
      found
          .filter(path -> path.getFileName().toString().startsWith(PREFIX))
          .forEach(SqliteLibrary::delete);
    }
  }

  private static void delete(Path unpacked) {
    try (Stream<Path> files = Files.list(unpacked)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(unpacked);
    } catch (IOException loaded) {
      // Windows keeps a loaded file. The next start deletes it.
    }
  }
}
