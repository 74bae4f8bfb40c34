package dev.sorcha.peer.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the members have agreed on before the first transfer.
 *
 * @param id the hash of the agreement. Every signature covers it, and so is void in other ledgers
 * @param orderer the account whose key signs the entries
 * @param origin the ID or certified name of the orderer's node
 */
record Genesis(String id, String orderer, String origin, Map<String, Account> accounts) {

  record Account(PublicKey key, long openingBalance) {}

  private static final Pattern HEADING = Pattern.compile("ledger \\S+ (\\S+) (\\S+)");
  private static final Pattern ACCOUNT =
      Pattern.compile("([a-z0-9-]{1,32}) (\\d{1,18}) ([0-9a-f]{88})");

  static Genesis read(Path file) throws GeneralSecurityException, IOException {
    String text = Files.readString(file).replace("\uFEFF", "");
    List<String> lines = text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
    Matcher heading = HEADING.matcher(lines.isEmpty() ? "" : lines.get(0));
    if (!heading.matches()) {
      throw new IllegalStateException(file + " must begin with: ledger NAME ORDERER NODE");
    }
    Map<String, Account> accounts = new TreeMap<>();
    long total = 0;
    for (String line : lines.subList(1, lines.size())) {
      Matcher fields = ACCOUNT.matcher(line);
      if (!fields.matches() || accounts.containsKey(fields.group(1))) {
        throw new IllegalStateException(
            file + ": '" + line + "' (expected: ACCOUNT BALANCE KEY, once for each account)");
      }
      long balance = Long.parseLong(fields.group(2));
      // Transfers never change the total, so no balance can overflow if the total does not.
      if (balance > Long.MAX_VALUE - total) {
        throw new IllegalStateException(file + ": the total exceeds " + Long.MAX_VALUE);
      }
      total += balance;
      accounts.put(fields.group(1), new Account(Crypto.publicKey(fields.group(3)), balance));
    }
    if (!accounts.containsKey(heading.group(1))) {
      throw new IllegalStateException(file + " has no account for the orderer");
    }
    return new Genesis(
        Crypto.hash(String.join("\n", lines)), heading.group(1), heading.group(2), accounts);
  }

  /** Returns the text followed by its signature. */
  String sign(String account, PrivateKey key, String text) throws GeneralSecurityException {
    String signature = Crypto.sign(key, id + " " + text);
    if (!isSignedBy(account, text, signature)) {
      throw new IllegalStateException("your key is not that of the account " + account);
    }
    return text + " " + signature;
  }

  boolean isSignedBy(String account, String text, String signature)
      throws GeneralSecurityException {
    Account signer = accounts.get(account);
    return signer != null && Crypto.verify(signer.key(), id + " " + text, signature);
  }
}
