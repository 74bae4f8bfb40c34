package dev.sorcha.peer.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.support.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FolderIdTest {

  private final Path root;
  private final Path folder;

  FolderIdTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.folder = Files.createDirectory(root.resolve("node"));
  }

  @Test
  void folderOfAnEarlierVersionIsNoCopy() {
    assertThat(FolderId.isCopy(folder)).isFalse();
  }

  @Test
  void renameAndNewPermissionsMakeNoCopy() throws IOException {
    FolderId.renew(folder);
    Path moved = Files.move(folder, root.resolve("moved"));
    Files.setPosixFilePermissions(
        moved.resolve(FolderId.FILE), PosixFilePermissions.fromString("rw-rw----"));

    assertThat(FolderId.isCopy(moved)).isFalse();
  }

  @Test
  void copyWithAllAttributesIsNoticedUntilItIsDeclaredAnOriginal() throws IOException {
    FolderId.renew(folder);
    Path copy = Folders.copy(folder, root.resolve("copy"), StandardCopyOption.COPY_ATTRIBUTES);

    assertThat(FolderId.isCopy(copy)).isTrue();
    FolderId.renew(copy);
    assertThat(FolderId.isCopy(copy)).isFalse();
  }

  @Test
  void olderCopyThatIsWrittenOverTheFilesIsNoticed() throws IOException {
    FolderId.renew(folder);
    byte[] older = Files.readAllBytes(folder.resolve(FolderId.FILE));
    FolderId.renew(folder);

    Files.write(folder.resolve(FolderId.FILE), older);

    assertThat(FolderId.isCopy(folder)).isTrue();
  }
}
