package dev.sorcha.peer.store.backup;

import static dev.sorcha.peer.store.engine.OpenStore.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.seeds.Seeds;
import dev.sorcha.peer.store.StoreException;
import dev.sorcha.peer.store.check.FolderCheck;
import dev.sorcha.peer.store.disk.DataDirectory;
import dev.sorcha.peer.store.engine.OpenStore;
import dev.sorcha.peer.store.engine.TransactionStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup as one stream, and streams that are cut off, damaged or hostile. */
@Tag("system")
final class TarBackupTest {

  private static final Transaction ORDER = transaction("order");

  @TempDir Path root;
  private Path data;
  private Path queue;

  /** Everything that a restore may write is in here. */
  private Path disks;

  private byte[] archive;

  @BeforeEach
  void backUp() throws Exception {
    data = Files.createDirectory(root.resolve("data"));
    queue = data.resolve(TransactionStore.QUEUE_FILE);
    disks = Files.createDirectory(root.resolve("disks"));
    Files.writeString(data.resolve("api.key"), "secret");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (OpenStore open = OpenStore.in(data)) {
      open.accept(ORDER);
      assertThat(Backup.writeArchive(data, queue, out, _ -> {}).transactions()).isOne();
    }
    archive = out.toByteArray();
  }

  private void refuses(byte[] stream, String... words) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() ->
            Restore.fromArchive(
                new ByteArrayInputStream(stream),
                "the stream",
                disks.resolve("one/node"),
                disks.resolve("two/ledger"),
                _ -> {}))
        .satisfies(refused ->
            assertThat(refused.getMessage()).contains(words).doesNotContainPattern("\\p{Cc}"));
    assertThat(disks).isEmptyDirectory();
  }

  private static void assertComplete(Path restored) throws Exception {
    assertThat(restored.resolve("api.key")).hasContent("secret");
    assertThat(mode(restored.resolve("api.key"))).isEqualTo("rw-------");
    try (DataDirectory _ = DataDirectory.open(restored);
        OpenStore open = OpenStore.in(restored)) {
      assertThat(open.store.find(ORDER.id())).contains(ORDER);
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void backupAndRestoreReportEveryByteThatTheyCopy() throws Exception {
    Path file = root.resolve("monday.tar");
    AtomicLong written = new AtomicLong();
    AtomicLong read = new AtomicLong();

    BackupManifest manifest = Backup.writeArchive(data, queue, file, false, written::addAndGet);
    Restore.into(file, disks, disks.resolve(TransactionStore.QUEUE_FILE), read::addAndGet);

    long bytes = manifest.files().stream().mapToLong(BackupManifest.Entry::bytes).sum();
    assertThat(written.get()).isPositive().isEqualTo(bytes).isEqualTo(read.get());
  }

  @Test
  void streamRestoresTheNodeAndLeavesNoScratchFolder() throws Exception {
    Restore.fromArchive(
        new ByteArrayInputStream(archive),
        "-",
        disks,
        disks.resolve(TransactionStore.QUEUE_FILE),
        _ -> {});

    assertComplete(disks);
    assertThat(data).isDirectoryNotContaining("glob:**/.backup-*");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fileIsPrivateAndNeverOverwritten(boolean compressed) throws Exception {
    Path file = root.resolve("backups/monday.tar");
    Backup.writeArchive(data, queue, file, compressed, _ -> {});
    Restore.into(file, disks, disks.resolve(TransactionStore.QUEUE_FILE), _ -> {});

    assertComplete(disks);
    assertThat(mode(file)).isEqualTo("rw-------");
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> Backup.writeArchive(data, queue, file, compressed, _ -> {}))
        .withMessageContaining("already exists");
    assertThat(root.resolve("backups").toFile().list()).containsExactly("monday.tar");
  }

  /** Packs the archive's entries into a folder, with the files that macOS adds. */
  private byte[] repacked(String folder) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (TarArchiveInputStream in = new TarArchiveInputStream(new ByteArrayInputStream(archive));
        TarArchiveOutputStream tar = new TarArchiveOutputStream(out)) {
      for (String name :
          new String[] {"._monday", folder, folder + ".DS_Store", folder + "._api.key"}) {
        tar.putArchiveEntry(new TarArchiveEntry(name));
        tar.closeArchiveEntry();
      }
      for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        TarArchiveEntry moved = new TarArchiveEntry(folder + entry.getName());
        moved.setSize(entry.getSize());
        tar.putArchiveEntry(moved);
        in.transferTo(tar);
        tar.closeArchiveEntry();
      }
    }
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"./", "monday/", "./monday/", "backups/monday/"})
  void repackedBackupIsIntact(String folder) throws Exception {
    Path file = Files.write(root.resolve("repacked.tar"), repacked(folder));

    assertThat(FolderCheck.examine(file, queue, _ -> Map.of(), (_, _) -> {}).problems()).isEmpty();
    Restore.into(file, disks, disks.resolve(TransactionStore.QUEUE_FILE), _ -> {});

    assertComplete(disks);
  }

  @Test
  void firstFolderOfTheNodeIsNotTakenForAnEnclosingOne() throws Exception {
    Files.createDirectories(data.resolve("network/network"));
    Files.writeString(data.resolve("network/network/one"), "inner");
    Files.writeString(data.resolve("network/api.key"), "outer");
    Path file = root.resolve("monday.tar");
    Backup.writeArchive(data, queue, file, false, _ -> {});

    Restore.into(file, disks, disks.resolve(TransactionStore.QUEUE_FILE), _ -> {});

    assertThat(disks.resolve("network/network/one")).hasContent("inner");
    assertThat(disks.resolve("network/api.key")).hasContent("outer");
    assertComplete(disks);
  }

  @Test
  void entriesHavePrivateModes() throws Exception {
    try (TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(archive))) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        assertThat(entry.getMode() & 0777).isEqualTo(entry.isDirectory() ? 0700 : 0600);
      }
    }
  }

  @Test
  @Tag("random")
  void cutStreamIsRefusedAndLeavesNothing() {
    int end = new String(archive, StandardCharsets.ISO_8859_1).lastIndexOf('}');
    Random random = new Random(Seeds.next(47));
    for (int length : new int[] {0, 100, 512, 1_024, end}) {
      refuses(Arrays.copyOf(archive, length), "is cut off");
    }
    for (int round = 0; round < 10; round++) {
      refuses(Arrays.copyOf(archive, random.nextInt(end)), "is cut off");
    }
  }

  @Test
  void changedByteIsRefused() {
    archive[new String(archive, StandardCharsets.ISO_8859_1).indexOf("secret")] ^= 1;

    refuses(archive, "api.key", "is damaged");
  }

  @Test
  void textIsNoBackup() {
    refuses("error: no such pod\n".repeat(100).getBytes(StandardCharsets.UTF_8), "not a backup");
  }

  /** Returns the valid archive behind a further entry. */
  private byte[] behind(TarArchiveEntry entry) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TarArchiveOutputStream tar = new TarArchiveOutputStream(out);
    tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_STAR);
    tar.putArchiveEntry(entry);
    out.write(archive);
    return out.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../../outside",
        "/outside",
        "tx_queue.db.log/../../outside",
        "tx_queue.db-wal",
        "restore.unfinished",
        "node.json",
        "red\033[31m"
      })
  void foreignNameIsRefused(String name) throws Exception {
    refuses(behind(new TarArchiveEntry(name, true)), "no node has");
  }

  @Test
  void entryThatTheManifestDoesNotListIsRefused() throws Exception {
    refuses(behind(new TarArchiveEntry("api.tokens")), "not in the manifest");
    refuses(behind(new TarArchiveEntry("api.key")), "twice");
  }

  @ParameterizedTest
  @ValueSource(bytes = {TarConstants.LF_SYMLINK, TarConstants.LF_LINK, TarConstants.LF_FIFO})
  void linkOrDeviceIsRefused(byte kind) throws Exception {
    TarArchiveEntry link = new TarArchiveEntry("network", kind);
    link.setLinkName(data.toString());

    refuses(behind(link), "not a regular file");
  }

  @ParameterizedTest
  @CsvSource({"S, --sparse", "V, --label", "D, --listed-incremental"})
  void extensionOfGnuTarIsNamedAndNotCalledDamage(char kind, String option) throws Exception {
    byte[] stream = behind(new TarArchiveEntry("monday", (byte) kind));
    Path file = Files.write(root.resolve("repacked.tar"), stream);

    refuses(stream, option, "unpack it first with 'tar -xf'");
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> FolderCheck.examine(file, queue, _ -> Map.of(), (_, _) -> {}))
        .withMessageContaining(option);
  }

  @Test
  void oversizedHeaderOrFileIsRefusedAtOnce() throws Exception {
    TarArchiveEntry huge = new TarArchiveEntry("huge");
    huge.setSize(1L << 60);

    refuses(behind(huge), "free disk space");
    TarArchiveEntry longName = new TarArchiveEntry("name", TarConstants.LF_GNUTYPE_LONGNAME);
    longName.setSize(1L << 30);
    refuses(Arrays.copyOf(behind(longName), 1 << 20), "header is too large");
  }

  @Test
  void closedPipeFailsTheBackup() throws Exception {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> Backup.writeArchive(data, queue, closed, _ -> {}))
        .withMessageContaining("cannot be written");
    assertThat(data).isDirectoryNotContaining("glob:**/.backup-*");
  }
}
