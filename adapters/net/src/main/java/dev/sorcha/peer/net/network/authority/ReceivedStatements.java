package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.core.boundary.Statement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies the signed statements that peers send, and writes the valid ones to the store. */
public final class ReceivedStatements {

  private static final Logger LOG = LoggerFactory.getLogger(ReceivedStatements.class);

  private ReceivedStatements() {}

  /** Stores and returns all statements, or none if one has no valid signature. */
  public static Optional<List<Statement>> statements(StatementStore store, List<String> signed) {
    List<Statement> verified = new ArrayList<>();
    for (String text : signed) {
      Optional<Statement> statement = store.verified(text);
      if (statement.isEmpty()) {
        return Optional.empty();
      }
      verified.add(statement.get());
    }
    write(store, verified);
    return Optional.of(verified);
  }

  private static void write(StatementStore store, List<Statement> verified) {
    try {
      store.receive(verified);
    } catch (IOException unwritten) {
      // They are in force, and peers send them again after a restart.
      LOG.warn("removals-unwritten reason=\"{}\"", unwritten.getMessage());
    }
  }
}
