package dev.sorcha.peer.app.cli.terminal;

import dev.sorcha.peer.api.model.SubscriberJson;
import dev.sorcha.peer.base.facts.Contents;
import org.jspecify.annotations.Nullable;

/** Formats numbers of messages and transactions, always with their unit. */
public final class Counts {

  /** Explains the units of {@link #cell}. */
  public static final String LEGEND =
      "msg: messages; tx: transactions, which can hold many messages";

  private Counts() {}

  /** Falls back on the number of transactions if the node has not counted their messages. */
  public static Contents orTransactions(@Nullable Contents counted, long transactions) {
    return counted == null ? new Contents(0, transactions) : counted;
  }

  /** The noun for what a subscriber reads. */
  public static String unitOf(SubscriberJson.Row subscriber) {
    return subscriber.topics().isEmpty() ? "transaction" : "message";
  }

  /** {@code 500 messages and 1 transaction}. */
  public static String words(Contents contents) {
    return joined(
        contents,
        Formats.count(contents.messages(), "message"),
        " and ",
        Formats.count(contents.transactions(), "transaction"));
  }

  /** The short form for a table: {@code 500 msg + 1 tx}, or {@code 0}. */
  public static String cell(Contents contents) {
    return contents.equals(Contents.NONE)
        ? "0"
        : joined(
            contents,
            rounded(contents.messages()) + " msg",
            " + ",
            rounded(contents.transactions()) + " tx");
  }

  private static String joined(
      Contents contents, String messages, String separator, String transactions) {
    if (contents.messages() == 0) {
      return transactions;
    }
    return contents.transactions() == 0 ? messages : messages + separator + transactions;
  }

  private static String rounded(long number) {
    return number < 1_000_000 ? Long.toString(number) : Math.min(number / 1_000_000, 9_999) + " M";
  }
}
