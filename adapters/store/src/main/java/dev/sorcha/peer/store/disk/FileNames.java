package dev.sorcha.peer.store.disk;

/** The names of the files in a data folder that several packages of the store must know. */
public final class FileNames {

  /** The database beside the log. An operator may choose another path for it. */
  public static final String QUEUE = "tx_queue.db";

  /** Where {@value #QUEUE} is. */
  public static final String LOCATION = "database-location.json";

  /** The database of known peers. */
  public static final String PEERS = "peers.db";

  /** The index of topics, which the node can rebuild from the log. */
  public static final String TOPICS = "topics.db";

  /** The tables of values, which the node can rebuild from the messages that it still has. */
  public static final String VALUES = "values.db";

  /** The file that the owner of a folder locks. */
  public static final String LOCK = "lock";

  /** A file that exists until a restore is complete. */
  public static final String UNFINISHED_RESTORE = "restore.unfinished";

  private FileNames() {}
}
