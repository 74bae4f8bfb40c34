package dev.sorcha.peer.store.sql;

import dev.sorcha.peer.store.StoreException;
import java.sql.Connection;

/** Opens connections for writing. Tests replace it to simulate failures. */
public interface ConnectionSource {

  /** Opens the first connection. */
  Connection openWriter() throws StoreException;

  /** Opens a connection after an I/O error. */
  Connection reopenWriter() throws StoreException;
}
