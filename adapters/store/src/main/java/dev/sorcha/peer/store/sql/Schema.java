package dev.sorcha.peer.store.sql;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.sorcha.peer.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The tables of one file and their migrations. Step n brings a file from {@code user_version} n-1
 * to n. All steps run in one transaction, so that a crash leaves the old or the new version (crash
 * point C16). Released steps never change.
 *
 * @param content name of the contents in messages
 * @param applicationId marks files of this program
 * @param before last version that these steps do not read; usually 0
 * @param steps the statements of each later version
 */
public record Schema(String content, int applicationId, int before, List<String> steps) {

  /**
   * Outbox, dead letters, subscribers and the marks of the {@code TransactionLog}. Versions 1 to 8
   * also had the transactions; {@code Upgrade} reads them.
   */
  public static final Schema QUEUE =
      new Schema(
          "the transaction store",
          0x53507478, // SPtx
          8,
          List.of(
              """
              -- The original service's transaction queue, with more columns. Rows follow an
              -- acceptance after seconds; the log has the bytes. Defaults let a program that
              -- knows only the original columns add a row.
              CREATE TABLE transaction_queue (
                id INTEGER PRIMARY KEY AUTOINCREMENT,
                tx_hash TEXT NOT NULL UNIQUE,  -- lower-case hex
                tx_data BLOB NOT NULL,  -- empty
                queued_at INTEGER NOT NULL,
                retry_count INTEGER DEFAULT 0,
                last_attempt INTEGER,
                sequence INTEGER UNIQUE,
                size INTEGER NOT NULL DEFAULT 0,
                first_attempt INTEGER,
                next_attempt INTEGER,
                last_reason TEXT NOT NULL DEFAULT '',
                retried INTEGER NOT NULL DEFAULT 0
              );
              CREATE INDEX idx_queued_at ON transaction_queue(queued_at);
              -- Peers that acknowledged a pending transaction.
              CREATE TABLE custody (
                sequence INTEGER NOT NULL,
                peer_id TEXT NOT NULL,
                net_group TEXT NOT NULL,
                since INTEGER NOT NULL,
                PRIMARY KEY (sequence, peer_id)
              ) STRICT, WITHOUT ROWID;
              CREATE TRIGGER custody_goes AFTER DELETE ON transaction_queue
              BEGIN
                DELETE FROM custody WHERE sequence = OLD.sequence;
              END;
              CREATE TABLE dead_letters (
                sequence INTEGER PRIMARY KEY,
                hash BLOB NOT NULL UNIQUE CHECK (length(hash) = 32),
                size INTEGER NOT NULL,
                queued_at INTEGER NOT NULL,
                attempts INTEGER NOT NULL,
                first_attempt INTEGER NOT NULL,
                last_attempt INTEGER NOT NULL,
                reason TEXT NOT NULL,
                retried INTEGER NOT NULL
              ) STRICT;
              -- Transactions that an operator discarded: the same bytes count as a new submission.
              CREATE TABLE discarded (
                sequence INTEGER PRIMARY KEY,
                hash BLOB NOT NULL UNIQUE CHECK (length(hash) = 32),
                discarded_at INTEGER NOT NULL
              ) STRICT;
              CREATE TABLE subscribers (
                name TEXT NOT NULL PRIMARY KEY,
                acknowledged INTEGER NOT NULL,
                created_at INTEGER NOT NULL,
                last_seen INTEGER NOT NULL,
                suspended_at INTEGER,  -- the gap of a suspended subscriber only grows
                gap_after INTEGER,
                gap_through INTEGER,
                gap_since INTEGER
              ) STRICT;
              -- Validation results, one per subscriber and transaction.
              CREATE TABLE verdicts (
                hash BLOB NOT NULL CHECK (length(hash) = 32),
                subscriber TEXT NOT NULL REFERENCES subscribers ON DELETE CASCADE,
                sequence INTEGER NOT NULL,
                accepted INTEGER NOT NULL,
                reason TEXT NOT NULL,
                judged_at INTEGER NOT NULL,
                PRIMARY KEY (hash, subscriber)
              ) STRICT, WITHOUT ROWID;
              CREATE INDEX idx_verdicts_of ON verdicts(subscriber);
              CREATE INDEX idx_rejected ON verdicts(sequence) WHERE accepted = 0;
              -- given_through: a sequence that was assigned before, in a restored or lost log.
              -- queued_through: later own transactions are in the outbox without a row.
              -- kept: ranges of sequences, such as 5-9,20-31.
              CREATE TABLE retention (
                pruned_through INTEGER NOT NULL,
                ids_through INTEGER NOT NULL,
                own_through INTEGER NOT NULL,
                peers_through INTEGER NOT NULL,
                kept TEXT NOT NULL,
                given_through INTEGER NOT NULL,
                queued_through INTEGER NOT NULL
              ) STRICT;
              INSERT INTO retention VALUES (0, 0, 0, 0, '', 0, 0);
              """,
              """
              -- Ranges in which transactions are missing for another reason than pruning.
              CREATE TABLE gaps (
                gap_after INTEGER NOT NULL,
                gap_through INTEGER NOT NULL,
                cause TEXT NOT NULL,
                since INTEGER NOT NULL
              ) STRICT;
              -- 1 if the subscriber's gap is one of those, and its other transactions are still kept.
              ALTER TABLE subscribers ADD COLUMN gap_recorded INTEGER;
              -- What the workers of a shared subscriber acknowledged beyond its cursor.
              ALTER TABLE subscribers ADD COLUMN handled TEXT;
              -- The checksum of subscribers, gaps and retention. Any statement on them clears it.
              CREATE TABLE seal (
                lineage INTEGER NOT NULL,
                generation INTEGER NOT NULL,  -- 0 in a new database
                checksum INTEGER,
                version INTEGER  -- of the schema when the checksum was written
              ) STRICT;
              INSERT INTO seal (lineage, generation)
                SELECT random(), user_version > 0 FROM pragma_user_version;
              CREATE TRIGGER subscribers_inserted AFTER INSERT ON subscribers
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER subscribers_updated AFTER UPDATE ON subscribers
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER subscribers_deleted AFTER DELETE ON subscribers
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER gaps_inserted AFTER INSERT ON gaps
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER gaps_updated AFTER UPDATE ON gaps
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER gaps_deleted AFTER DELETE ON gaps
              BEGIN UPDATE seal SET checksum = NULL; END;
              CREATE TRIGGER retention_updated AFTER UPDATE ON retention
              BEGIN UPDATE seal SET checksum = NULL; END;
              """,
              """
              -- The segments that the log should have, and a record near the end of each.
              CREATE TABLE segments (
                first_place INTEGER PRIMARY KEY,
                last_delivery INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- All submissions up to this sequence have left the outbox and are no dead letters.
              ALTER TABLE retention ADD COLUMN released_through INTEGER NOT NULL DEFAULT 0;
              """,
              """
              -- Ranges of the log in which all submissions are in the outbox, without a row each.
              CREATE TABLE backlog (
                first_sequence INTEGER PRIMARY KEY,
                last_sequence INTEGER NOT NULL,
                entries INTEGER NOT NULL,
                bytes INTEGER NOT NULL,
                queued_at INTEGER NOT NULL,
                holders TEXT NOT NULL  -- a line for each peer with a copy: ID, time and net group
              ) STRICT;
              """,
              """
              -- What a subscriber of messages reads. Its cursor is a position of the topic index.
              ALTER TABLE subscribers ADD COLUMN topics TEXT;

              -- The last position that the topic index may have given out.
              ALTER TABLE retention ADD COLUMN positions_through INTEGER NOT NULL DEFAULT 0;

              -- 1 if the transaction spreads whatever the verdict is.
              ALTER TABLE verdicts ADD COLUMN is_advisory INTEGER NOT NULL DEFAULT 0;

              -- What subscribers could not handle. Only a message has an index entry.
              CREATE TABLE rejections (
                subscriber TEXT NOT NULL REFERENCES subscribers ON DELETE CASCADE,
                position INTEGER NOT NULL,
                hash BLOB NOT NULL,
                size_bytes INTEGER NOT NULL,
                received_at INTEGER NOT NULL,
                from_peer TEXT,
                index_entry BLOB NOT NULL,
                reason TEXT NOT NULL,
                rejected_at INTEGER NOT NULL,
                is_retrying INTEGER NOT NULL,
                PRIMARY KEY (subscriber, position)
              ) STRICT;
              CREATE INDEX rejections_by_hash ON rejections (hash, size_bytes);

              -- Copies of their transactions, which outlast the log's retention.
              CREATE TABLE rejected_chunks (
                hash BLOB NOT NULL,
                number INTEGER NOT NULL,
                bytes BLOB NOT NULL,
                PRIMARY KEY (hash, number)
              ) STRICT;
              """,
              """
              -- Blocks of idempotency keys, in the order of their use.
              CREATE TABLE publication_keys (
                id INTEGER PRIMARY KEY,
                checksum INTEGER NOT NULL,
                content BLOB NOT NULL
              ) STRICT;
              -- Where in the log each signing key was admitted or retired.
              CREATE TABLE signing_keys (
                id TEXT PRIMARY KEY,
                checksum INTEGER NOT NULL,
                content BLOB NOT NULL
              ) STRICT;
              -- The last own message of each topic.
              CREATE TABLE publication_heads (
                id TEXT PRIMARY KEY,
                checksum INTEGER NOT NULL,
                content BLOB NOT NULL
              ) STRICT;
              -- One row: how much of the log these two tables cover.
              CREATE TABLE publication_progress (
                id INTEGER PRIMARY KEY,
                checksum INTEGER NOT NULL,
                content BLOB NOT NULL
              ) STRICT;
              -- 1 if the subscriber has judged the transaction, rather than failed to handle it.
              ALTER TABLE rejections ADD COLUMN is_deliberate INTEGER NOT NULL DEFAULT 0;

              -- The time of a subscriber's last rewind, and the newest sequence at that time.
              ALTER TABLE subscribers ADD COLUMN rewound_at INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE subscribers ADD COLUMN rewound_through INTEGER NOT NULL DEFAULT 0;

              -- The application that last subscribed, whose shares the subscriber uses.
              ALTER TABLE subscribers ADD COLUMN application TEXT NOT NULL DEFAULT '';
              -- 1 if only verdicts have rejected it, so that a verdict may withdraw it.
              ALTER TABLE rejections ADD COLUMN is_verdict INTEGER NOT NULL DEFAULT 0;
              UPDATE rejections SET is_verdict = 1 WHERE length(index_entry) = 0 AND EXISTS (
                SELECT 1 FROM verdicts v WHERE NOT v.accepted AND v.hash = rejections.hash
                  AND v.subscriber = rejections.subscriber AND v.reason = rejections.reason);

              -- Transactions that overtook a backlog, which then displaced their IDs from the log.
              CREATE TABLE displaced_ids (
                number INTEGER PRIMARY KEY,
                hash BLOB NOT NULL UNIQUE
              ) STRICT;
              """,
              """
              -- How long the node has run since it stored each part of the log; see AgeTracker.
              CREATE TABLE retention_ages (
                id TEXT PRIMARY KEY,
                checksum INTEGER NOT NULL,
                content BLOB NOT NULL
              ) STRICT, WITHOUT ROWID;
              -- A line for each account: its number, entries and bytes; see BacklogUsage.
              ALTER TABLE backlog ADD COLUMN accounts TEXT NOT NULL DEFAULT '';
              -- Where a subscriber of topics continues if the index is rebuilt; see Bookmark.
              ALTER TABLE subscribers ADD COLUMN bookmark_sequence INTEGER;
              ALTER TABLE subscribers ADD COLUMN bookmark_position INTEGER;
              -- Who signed a rejected message. It is empty for transactions and for older rows.
              ALTER TABLE rejections ADD COLUMN origin TEXT NOT NULL DEFAULT '';
              CREATE INDEX rejections_by_origin ON rejections (subscriber, origin);
              -- Rejections without a copy; see CountedRejectionRows.
              CREATE TABLE counted_rejections (
                subscriber TEXT NOT NULL REFERENCES subscribers ON DELETE CASCADE,
                origin TEXT NOT NULL,
                count INTEGER NOT NULL,
                first_position INTEGER NOT NULL,
                last_position INTEGER NOT NULL,
                rejected_at INTEGER NOT NULL,
                PRIMARY KEY (subscriber, origin)
              ) STRICT;
              """,
              """
              -- How many messages had expired before a subscriber could handle them.
              CREATE TABLE expired_counts (
                subscriber TEXT PRIMARY KEY REFERENCES subscribers ON DELETE CASCADE,
                count INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- What tells a segment from one of another node; see RecordStamps.
              ALTER TABLE segments ADD COLUMN first_stamp INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE segments ADD COLUMN last_stamp INTEGER NOT NULL DEFAULT 0;
              """));

  /** Known peers. */
  public static final Schema PEERS =
      new Schema(
          "the peer list",
          0x53507065, // SPpe
          0,
          List.of(
              """
              -- The original service's peer list.
              CREATE TABLE peers (
                peer_id TEXT PRIMARY KEY,
                address TEXT NOT NULL,
                port INTEGER NOT NULL,
                supported_protocols TEXT,  -- JSON array
                first_seen INTEGER NOT NULL,
                last_seen INTEGER NOT NULL,
                failure_count INTEGER DEFAULT 0,
                capabilities TEXT,  -- JSON object
                is_bootstrap BOOLEAN DEFAULT 0
              );
              CREATE INDEX idx_last_seen ON peers(last_seen);
              CREATE INDEX idx_is_bootstrap ON peers(is_bootstrap);
              CREATE TABLE bootstrap_pins (
                host TEXT NOT NULL,
                port INTEGER NOT NULL,
                peer_id TEXT NOT NULL,
                PRIMARY KEY (host, port)
              ) STRICT;
              """,
              """
              -- Defaults let a program that knows only the original columns add a row.
              ALTER TABLE peers ADD COLUMN first_hand INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE peers ADD COLUMN tried INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE peers ADD COLUMN source TEXT NOT NULL DEFAULT '';
              ALTER TABLE peers ADD COLUMN reached_at INTEGER;
              ALTER TABLE peers ADD COLUMN anchor INTEGER NOT NULL DEFAULT 0;
              -- Separate from the original services' table, which holds only peers to ask and dial.
              CREATE TABLE departed_peers (
                peer_id TEXT PRIMARY KEY,
                address TEXT NOT NULL,
                port INTEGER NOT NULL,
                supported_protocols TEXT NOT NULL,
                capabilities TEXT NOT NULL,
                first_hand INTEGER NOT NULL,
                source TEXT NOT NULL,
                first_seen INTEGER NOT NULL,
                last_seen INTEGER NOT NULL,
                reached_at INTEGER,
                failure_count INTEGER NOT NULL,
                is_bootstrap INTEGER NOT NULL,
                next_try INTEGER
              ) STRICT;
              CREATE TABLE table_key (
                id INTEGER PRIMARY KEY CHECK (id = 1),
                secret INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- The transport that last worked, by its name on the wire; empty for none.
              ALTER TABLE peers ADD COLUMN rung TEXT NOT NULL DEFAULT '';
              ALTER TABLE departed_peers ADD COLUMN rung TEXT NOT NULL DEFAULT '';
              """,
              """
              CREATE TABLE bans (
                peer_id TEXT PRIMARY KEY,
                address TEXT NOT NULL,  -- host:port, or empty
                reason TEXT NOT NULL,
                since INTEGER NOT NULL,
                until INTEGER  -- NULL: for good
              ) STRICT;
              """,
              """
              -- One row per peer, also for bans, so that a ban and the score behind it change together.
              CREATE TABLE reputations (
                peer_id TEXT PRIMARY KEY,
                deliveries INTEGER NOT NULL,
                violations INTEGER NOT NULL,
                violated_at INTEGER,
                ban_number INTEGER,  -- NULL: never banned; 0: by an operator
                ban_address TEXT,  -- host:port
                ban_reason TEXT,
                ban_since INTEGER,
                ban_until INTEGER,  -- NULL: for good
                ban_range TEXT  -- net group
              ) STRICT;
              INSERT INTO reputations (peer_id, deliveries, violations, ban_number, ban_address,
                  ban_reason, ban_since, ban_until)
                SELECT peer_id, 0, 0, 0, nullif(address, ''), reason, since, until FROM bans;
              DROP TABLE bans;
              """));

  /** The event log. */
  public static final Schema EVENTS =
      new Schema(
          "the event log",
          0x53506576, // SPev
          0,
          List.of(
              """
              CREATE TABLE events (
                sequence INTEGER PRIMARY KEY,
                at INTEGER NOT NULL,
                code TEXT NOT NULL,
                kind TEXT NOT NULL,
                severity TEXT NOT NULL,
                fields TEXT NOT NULL  -- JSON object of texts
              ) STRICT;
              """));

  /** The version that this program writes. */
  public int version() {
    return before + steps.size();
  }

  /**
   * Checks that this program can use the file. Changes nothing.
   *
   * @throws StoreException if the file belongs to another or a newer program
   */
  public void check(Connection connection, Path file) throws SQLException, StoreException {
    int found = (int) Sql.number(connection, "PRAGMA application_id");
    long version = Sql.number(connection, "PRAGMA user_version");
    boolean empty = Sql.number(connection, "SELECT count(*) FROM sqlite_schema") == 0;
    check(file, found, version, empty);
  }

  /**
   * The same by the file's header alone, which needs no lock and creates no file. It lacks what
   * only the write-ahead log has. A file that is missing or has no such header passes.
   */
  public void checkHeader(Path file) throws IOException, StoreException {
    if (!Files.isRegularFile(file)) {
      return;
    }
    try (InputStream in = Files.newInputStream(file)) {
      // https://www.sqlite.org/fileformat.html#the_database_header
      byte[] header = in.readNBytes(100);
      if (header.length == 100 && new String(header, US_ASCII).startsWith("SQLite format 3")) {
        ByteBuffer fields = ByteBuffer.wrap(header);
        check(file, fields.getInt(68), fields.getInt(60), fields.getInt(40) == 0);
      }
    }
  }

  private void check(Path file, int found, long version, boolean empty) throws StoreException {
    if (empty && found == 0 && version == 0) {
      return; // A new file, or one from an interrupted first start (crash point C18).
    }
    if (found != applicationId) {
      String ids = "application_id 0x%08x, expected 0x%08x".formatted(found, applicationId);
      throw new StoreException(
          file,
          "is not " + content,
          ids,
          "it belongs to another program: move it away, or choose another place");
    }
    if (version > version()) {
      throw new StoreException(
          file,
          "has version " + version,
          "expected: at most " + version(),
          "a newer sorcha-peer wrote it: start that version");
    }
  }

  /** Migrates a checked file to {@link #version()}. */
  void migrate(Connection connection) throws SQLException {
    int target = version();
    int found = Math.max(before, (int) Sql.number(connection, "PRAGMA user_version"));
    if (found < target) {
      String script = String.join("", steps.subList(found - before, target - before));
      String marks =
          "PRAGMA application_id = " + applicationId + "; PRAGMA user_version = " + target;
      Sql.commit(connection, true, on -> Sql.execute(on, script + marks));
    }
  }
}
