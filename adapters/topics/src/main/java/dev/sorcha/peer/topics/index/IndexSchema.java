package dev.sorcha.peer.topics.index;

import dev.sorcha.peer.store.sql.Schema;
import java.util.List;

/**
 * The tables of {@code topics.db}. {@link IndexInvariant} states what holds between them. {@link
 * RescanState} adds one more when it needs it.
 *
 * <p>A <em>listing</em> is a topic together with the trust in its publishers. The members' messages
 * in the topic {@code stock} have the listing {@code stock}, and those of strangers have {@code
 * ?stock}, so that each kind is read, counted and pruned apart. No topic contains a question mark,
 * and the next character in ASCII is the at sign, so the range between those two selects all
 * strangers. {@link MessageSelection#listing} makes these names.
 */
final class IndexSchema {
  static final Schema SCHEMA =
      new Schema(
          "the topic index",
          0x5350746f, // SPto
          0,
          List.of(
              """
              -- One row for each delivered envelope; IndexEntry describes the columns.
              CREATE TABLE entries (
                last INTEGER PRIMARY KEY,
                count INTEGER NOT NULL,
                listing TEXT NOT NULL,
                origin BLOB NOT NULL,
                epoch INTEGER NOT NULL,
                first_number INTEGER NOT NULL,
                kind TEXT NOT NULL,
                missing BLOB,
                sequence INTEGER NOT NULL,
                needs_from INTEGER NOT NULL,
                hash BLOB NOT NULL,
                identity BLOB NOT NULL,
                size INTEGER NOT NULL,
                received_at INTEGER NOT NULL,
                requests BLOB,
                short_identity INTEGER NOT NULL,
                earlier INTEGER NOT NULL  -- the messages of its listing before it
              ) STRICT;
              CREATE INDEX entries_by_listing ON entries (listing, last);
              CREATE INDEX entries_by_identity ON entries (short_identity);
              CREATE INDEX entries_by_sequence ON entries (sequence);
              CREATE INDEX own_entries ON entries (last) WHERE requests IS NOT NULL;

              -- The listing '' stands for those whose rows were deleted.
              CREATE TABLE listings (
                listing TEXT PRIMARY KEY,
                total INTEGER NOT NULL,
                last INTEGER NOT NULL,
                pruned_through INTEGER NOT NULL
              ) STRICT, WITHOUT ROWID;

              CREATE TABLE summaries (
                listing TEXT NOT NULL,
                origin TEXT NOT NULL,
                messages INTEGER NOT NULL,
                bytes INTEGER NOT NULL,
                last_at INTEGER NOT NULL,
                PRIMARY KEY (listing, origin)
              ) STRICT, WITHOUT ROWID;

              -- What was delivered of each origin in each topic, in the order of the last change.
              CREATE TABLE streams (
                origin TEXT NOT NULL,
                listing TEXT NOT NULL,
                state BLOB NOT NULL,
                UNIQUE (origin, listing)
              ) STRICT;

              CREATE TABLE notices (position INTEGER PRIMARY KEY, cause TEXT NOT NULL) STRICT;

              CREATE TABLE progress (
                indexed_through INTEGER NOT NULL,
                gaps_through INTEGER NOT NULL,
                known_since INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- A checksum is the last column of its table. Rows of version 1 have none.
              DROP INDEX own_entries;
              ALTER TABLE entries ADD COLUMN began_earlier INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE entries ADD COLUMN key_status TEXT NOT NULL DEFAULT 'VALID';
              ALTER TABLE entries ADD COLUMN branch INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE entries ADD COLUMN checksum INTEGER;
              -- The position up to which KeyBackfill has yet to set key_status.
              CREATE TABLE key_backfill (through INTEGER NOT NULL) STRICT;
              INSERT INTO key_backfill SELECT coalesce(max(last), 0) FROM entries;
              ALTER TABLE streams ADD COLUMN checksum INTEGER;
              ALTER TABLE notices ADD COLUMN noticed_at INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE notices ADD COLUMN checksum INTEGER;
              ALTER TABLE progress ADD COLUMN end_noticed_at INTEGER NOT NULL DEFAULT -1;
              ALTER TABLE progress ADD COLUMN rebuilt_through INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE progress ADD COLUMN imported_through INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE progress ADD COLUMN running_millis INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE progress ADD COLUMN up_to_date_millis INTEGER NOT NULL DEFAULT 0;
              ALTER TABLE progress ADD COLUMN checksum INTEGER;
              -- The last position of each run of pruned entries in a listing, by signer and branch.
              CREATE TABLE pruned (
                last INTEGER PRIMARY KEY,
                listing TEXT NOT NULL,
                origin BLOB NOT NULL DEFAULT x'',  -- empty if it is no longer known
                key_status TEXT NOT NULL DEFAULT 'VALID',
                received_at INTEGER NOT NULL DEFAULT 0,  -- the latest arrival in the run
                hash BLOB NOT NULL DEFAULT x'',  -- of its last entry; empty for several branches
                branch INTEGER NOT NULL DEFAULT -1
              ) STRICT;
              CREATE INDEX pruned_by_signer ON pruned (listing, origin, key_status, last);
              CREATE INDEX pruned_by_listing ON pruned (listing, last);
              INSERT OR IGNORE INTO pruned (last, listing)
                SELECT pruned_through, listing FROM listings WHERE pruned_through > 0;
              ALTER TABLE listings DROP COLUMN pruned_through;
              CREATE INDEX streams_by_listing ON streams (listing);
              CREATE INDEX streams_by_age ON streams (origin);
              CREATE TABLE origins (
                is_trusted INTEGER NOT NULL,
                origin TEXT NOT NULL,
                streams INTEGER NOT NULL,
                forgotten_until INTEGER NOT NULL,  -- the newest signed time in a forgotten stream
                first_sequence INTEGER NOT NULL,  -- of its first envelope
                PRIMARY KEY (is_trusted, origin)
              ) STRICT, WITHOUT ROWID;
              CREATE INDEX origins_by_weight ON origins (is_trusted, streams DESC);
              INSERT INTO origins
                SELECT listing NOT LIKE '?%', origin, count(*), 0, 1 FROM streams GROUP BY 1, 2;
              INSERT INTO origins
                SELECT 0, lower(hex(origin)), 0, 0, min(sequence) FROM entries
                WHERE listing >= '?' AND listing < '@' GROUP BY origin
                ON CONFLICT DO UPDATE SET first_sequence = excluded.first_sequence;
              -- One row for each stream with waiting envelopes; Wait describes the columns.
              CREATE TABLE waits (
                id INTEGER PRIMARY KEY,
                origin TEXT NOT NULL,
                listing TEXT NOT NULL,
                messages INTEGER NOT NULL,
                progress_at INTEGER NOT NULL,
                timer_from INTEGER NOT NULL,
                released_through INTEGER NOT NULL,
                bytes INTEGER NOT NULL,
                newest INTEGER NOT NULL,  -- the highest signed time
                review_at INTEGER NOT NULL,
                ask_at INTEGER NOT NULL,
                UNIQUE (origin, listing)
              ) STRICT;
              CREATE INDEX waits_by_progress ON waits (progress_at);
              CREATE INDEX waits_by_bytes ON waits (bytes);
              CREATE INDEX waits_by_review ON waits (review_at);
              CREATE INDEX waits_by_question ON waits (ask_at);
              CREATE TABLE waiting (
                sequence INTEGER PRIMARY KEY,
                wait INTEGER NOT NULL,
                epoch INTEGER NOT NULL,
                first_number INTEGER NOT NULL,
                follows_epoch INTEGER NOT NULL,
                time INTEGER NOT NULL,
                listing TEXT NOT NULL,
                details BLOB NOT NULL,
                clock_setbacks INTEGER NOT NULL,
                checksum INTEGER NOT NULL
              ) STRICT;
              CREATE INDEX waiting_by_number ON waiting (wait, epoch, first_number);
              CREATE INDEX waiting_by_time ON waiting (wait, clock_setbacks, time);
              CREATE INDEX waiting_epochs ON waiting (wait, follows_epoch, clock_setbacks, time)
                WHERE first_number = 1;
              -- Envelopes that were still waiting when pruning came near.
              CREATE TABLE copies (
                sequence INTEGER PRIMARY KEY,
                delivered_at INTEGER,  -- the end of the log then; NULL while it waits
                hash BLOB NOT NULL,
                bytes BLOB NOT NULL
              ) STRICT;
              CREATE INDEX copies_by_hash ON copies (hash);
              CREATE INDEX delivered_copies ON copies (delivered_at) WHERE delivered_at IS NOT NULL;
              -- The starts of this index since a leaf first read it, and where each began.
              CREATE TABLE runs (
                id INTEGER NOT NULL,
                position INTEGER NOT NULL,
                checksum INTEGER NOT NULL
              ) STRICT;
              """,
              """
              -- Postings takes their place. New entries have 0 in the column "earlier".
              DROP INDEX entries_by_listing;
              DROP TABLE listings;
              CREATE TABLE postings (
                scope BLOB NOT NULL,
                block INTEGER NOT NULL,
                bits INTEGER NOT NULL,
                messages INTEGER NOT NULL,
                PRIMARY KEY (scope, block)
              ) STRICT, WITHOUT ROWID;
              CREATE TABLE milestones (
                id INTEGER PRIMARY KEY,
                position INTEGER NOT NULL,
                sequence INTEGER NOT NULL,
                received_at INTEGER NOT NULL,
                checksum INTEGER
              ) STRICT;
              CREATE INDEX milestones_by_sequence ON milestones (sequence);
              CREATE INDEX milestones_by_time ON milestones (received_at);
              -- The positions that PostingBackfill has yet to read.
              CREATE TABLE posting_backfill (after INTEGER NOT NULL, through INTEGER NOT NULL) STRICT;
              INSERT INTO posting_backfill SELECT 0, max(
                (SELECT coalesce(max(last), 0) FROM entries),
                (SELECT coalesce(max(last), 0) FROM pruned));
              """));

  private IndexSchema() {}
}
