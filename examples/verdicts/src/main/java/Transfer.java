import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The only kind of transaction, such as {@code 17 alice bob 250}. The first number tells equal
 * transfers apart, because a node treats identical bytes as one transaction. Nobody signs it, so
 * use examples/ledger for real accounts.
 */
record Transfer(String payer, String payee, long amount) {

  private static final Pattern FORMAT =
      Pattern.compile("\\d{1,18} ([a-z]{1,32}) ([a-z]{1,32}) ([1-9]\\d{0,8})");

  /** Reads a transfer, or throws an IllegalArgumentException that says why it is invalid. */
  static Transfer parse(byte[] bytes) {
    Matcher fields = FORMAT.matcher(new String(bytes, UTF_8).strip());
    if (!fields.matches()) {
      throw new IllegalArgumentException("expected NUMBER PAYER PAYEE AMOUNT");
    }
    if (fields.group(1).equals(fields.group(2))) {
      throw new IllegalArgumentException("the payer is also the payee");
    }
    return new Transfer(fields.group(1), fields.group(2), Long.parseLong(fields.group(3)));
  }
}
