package dev.sorcha.peer.ledger;

import java.security.GeneralSecurityException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in the sequence that the orderer has signed: {@code entry NUMBER PREVIOUS TRANSFER
 * SIGNATURE}.
 *
 * @param previous the hash of the entry before it
 * @param transfer not verified yet, because the orderer is trusted only with the order
 */
record Entry(long number, String previous, String transfer) {

  // The longest valid transfer has 282 characters.
  private static final Pattern FORMAT =
      Pattern.compile("(entry ([1-9]\\d{0,17}) ([0-9a-f]{64}) ([ -~]{0,512})) ([0-9a-f]{128})");

  static Entry verify(String text, Genesis genesis) throws GeneralSecurityException, Refusal {
    Matcher fields = FORMAT.matcher(text);
    if (!fields.matches()
        || !genesis.isSignedBy(genesis.orderer(), fields.group(1), fields.group(5))) {
      throw new Refusal("it is not an entry that the orderer has signed for this ledger");
    }
    return new Entry(Long.parseLong(fields.group(2)), fields.group(3), fields.group(4));
  }
}
