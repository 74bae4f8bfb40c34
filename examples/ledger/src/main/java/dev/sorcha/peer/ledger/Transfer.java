package dev.sorcha.peer.ledger;

import java.security.GeneralSecurityException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A payment that its payer has signed: {@code pay PAYER PAYEE AMOUNT REFERENCE SIGNATURE}.
 *
 * @param reference the payer's name for this payment, which counts only once
 */
record Transfer(String payer, String payee, long amount, String reference) {

  private static final Pattern FORMAT =
      Pattern.compile(
          "(pay (\\S{1,32}) (\\S{1,32}) ([1-9]\\d{0,17}) ([\\w-]{1,64})) ([0-9a-f]{128})");

  static Transfer verify(String text, Genesis genesis) throws GeneralSecurityException, Refusal {
    Matcher fields = FORMAT.matcher(text);
    if (!fields.matches()) {
      throw new Refusal(
          "malformed transfer (expected: a positive amount of up to 18 digits, and a reference of"
              + " up to 64 letters, digits, '_' and '-')");
    }
    if (!genesis.isSignedBy(fields.group(2), fields.group(1), fields.group(6))) {
      throw new Refusal("the payer has not signed it");
    }
    if (!genesis.accounts().containsKey(fields.group(3))) {
      throw new Refusal("the payee has no account");
    }
    return new Transfer(
        fields.group(2), fields.group(3), Long.parseLong(fields.group(4)), fields.group(5));
  }

  @Override
  public String toString() {
    return amount + " from " + payer + " to " + payee + " for " + reference;
  }
}
