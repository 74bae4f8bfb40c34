package dev.sorcha.peer.store.backup;

import java.io.IOException;

/** The archive cannot be read, as opposed to a failure of the disk that it is restored to. */
public final class DamagedArchiveException extends IOException {

  private static final long serialVersionUID = 1L;

  DamagedArchiveException(String reason) {
    super(BackupNames.printable(reason));
  }
}
