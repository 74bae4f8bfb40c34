package dev.sorcha.peer.base.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WatchedFileTest {

  @TempDir private Path folder;

  private Path write(String name, String text) throws IOException {
    return Files.setLastModifiedTime(
        Files.writeString(folder.resolve(name), text), FileTime.fromMillis(1_000));
  }

  @Test
  void newContentOfEqualSizeAndDateIsNoticed() throws IOException {
    WatchedFile<String> file = new WatchedFile<>(write("list", "old"), Files::readString);
    assertThat(file.refresh()).isFalse();

    write("list", "new");

    assertThat(file.refresh()).isTrue();
    assertThat(file.content()).isEqualTo("new");
    assertThat(file.refresh()).isFalse();
  }

  @Test
  void largeFileThatIsReplacedByOneOfEqualSizeAndDateIsNoticed() throws IOException {
    Path path = write("list", "a".repeat(2 << 20));
    WatchedFile<String> file = new WatchedFile<>(path, at -> Files.readString(at).substring(0, 1));

    Files.move(write("next", "b".repeat(2 << 20)), path, StandardCopyOption.ATOMIC_MOVE);

    assertThat(file.refresh()).isTrue();
    assertThat(file.content()).isEqualTo("b");
  }

  @Test
  void failedReadIsAProblemAndIsRetriedWithoutAFurtherChange() throws IOException {
    AtomicBoolean failing = new AtomicBoolean();
    Path path = write("list", "old");
    WatchedFile<String> file =
        new WatchedFile<>(
            path,
            at -> {
              if (failing.get()) {
                throw new IOException("Input/output error");
              }
              return Files.readString(at);
            });
    failing.set(true);
    write("list", "newer");

    assertThat(file.refresh()).isFalse();
    assertThat(file.content()).isEqualTo("old");
    assertThat(file.problem()).contains(path + ": Input/output error");

    failing.set(false);

    assertThat(file.refresh()).isTrue();
    assertThat(file.content()).isEqualTo("newer");
    assertThat(file.problem()).isEmpty();
  }

  @Test
  void problemEndsWhenTheSameFileIsPutBack() throws IOException {
    Path path = write("list", "old");
    WatchedFile<String> file = new WatchedFile<>(path, Files::readString);

    Path aside = Files.move(path, folder.resolve("aside"));
    file.refresh();
    assertThat(file.problem()).contains(path + ": no such file");

    Files.move(aside, path);
    file.refresh();
    assertThat(file.problem()).isEmpty();
  }
}
