package dev.sorcha.peer.app.cli.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.ForcedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SavedBodiesTest {

  /** {@code watch --save} acknowledges a body as soon as it is written. */
  @Test
  void bodyIsFlushedWithItsName(@TempDir Path folder) throws Exception {
    byte[] body = {1, 2, 3};
    TxId id = TxId.hash(body);

    assertThat(ForcedFiles.during(() -> new SavedBodies(folder).write(id, body)))
        .containsExactly(folder.resolve(id.hex() + ".part"), folder);
    assertThat(folder.resolve(id.hex())).hasBinaryContent(body);
  }

  @Test
  void otherUsersCannotReadABody(@TempDir Path inbox) throws Exception {
    TxId id = TxId.hash(new byte[1]);

    new SavedBodies(inbox).write(id, new byte[1]);

    assertThat(Files.getPosixFilePermissions(inbox.resolve(id.hex())))
        .doesNotContain(PosixFilePermission.OTHERS_READ);
  }
}
