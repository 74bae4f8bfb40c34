package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.PeerName;
import dev.sorcha.peer.core.model.PeerNames;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Selects the names that members chose for themselves and that may be shown beside their certified
 * names. No list of look-alike letters is complete, so the certified name is always shown too.
 */
public final class DisplayNames {

  /** A name of this form could have been certified. Host names, which are the default, have it. */
  private static final Pattern CERTIFIABLE = Pattern.compile("[A-Za-z0-9._-]*");

  /** Pairs of a character and the Latin letter that it resembles, before case is ignored. */
  private static final String CAPITALS = "ВbНhΗhΝnΥyΜmΖzᎪaᏴbᏟcᎠdᎬeᏀgᎻhᎫjᏦkᏞlᎷmᏢpᎡrᏚsᎢtᏙvᎳwᏃz";

  /** The same for lower case: Latin, Cyrillic, Greek, Armenian and small capitals. */
  private static final String SMALL_LETTERS =
      "0o1lilıl|lǀlɩlłløođdħhɑaɡg"
          + "аaвbьbсcԁdеeһhнhіlӏlјjкkмmпnоoрpԛqгrѕsтtѵvԝwхxуyүy"
          + "αaβbϲcςcεeηnιlϳjκkμuνvοoσoρpτtυuωwχxγy"
          + "օoոnսuհhցgզq"
          + "ᴀaʙbᴄcᴅdᴇeꜰfɢgʜhɪlᴊjᴋkʟlᴍmɴnᴏoᴘpʀrꜱsᴛtᴜuᴠvᴡwʏyᴢz";

  private static final Pattern MARKS = Pattern.compile("[\\p{M}\\p{Cf}]");
  private static final Pattern NOT_LETTERS = Pattern.compile("[^\\p{L}\\p{N}]");
  private static final Pattern LATIN_WORD = Pattern.compile("[a-z0-9]+");

  private DisplayNames() {}

  /** Like {@link PeerNames#of}, but what a member claims can become its display name. */
  public static PeerNames of(Map<PeerId, String> certified, Map<PeerId, String> claimed) {
    return PeerNames.of(certified, claimed).withDisplayNames(select(certified, claimed));
  }

  private static String compose(String name) {
    return Normalizer.normalize(name, Normalizer.Form.NFC);
  }

  /**
   * Returns the normalised display name of each member that has one. A name is left out if it
   * begins like another member's certified name, or looks like another member's display name.
   */
  private static Map<PeerId, String> select(
      Map<PeerId, String> certified, Map<PeerId, String> claimed) {
    Map<PeerId, String> chosen = new LinkedHashMap<>();
    Map<String, Set<String>> choosers = new LinkedHashMap<>();
    certified.forEach((id, member) -> {
      String claim = claimed.getOrDefault(id, "");
      String name =
          CERTIFIABLE.matcher(claim).matches()
              ? ""
              : compose(PeerName.toDisplayName(compose(claim)));
      if (!CERTIFIABLE.matcher(name).matches()) {
        chosen.put(id, name);
        choosers.computeIfAbsent(spelling(name), _ -> new LinkedHashSet<>()).add(member);
      }
    });
    if (chosen.isEmpty()) {
      return chosen;
    }
    Map<String, Set<String>> owners = new LinkedHashMap<>();
    for (String member : certified.values()) {
      owners.computeIfAbsent(skeleton(member), _ -> new LinkedHashSet<>()).add(member);
    }
    chosen
        .entrySet()
        .removeIf(one ->
            choosers.getOrDefault(spelling(one.getValue()), Set.of()).size() > 1
                || resembled(one.getValue(), owners).stream()
                    .anyMatch(member -> !member.equals(certified.get(one.getKey()))));
    return chosen;
  }

  /** Returns the members whose names look like the longest run of a name's first Latin words. */
  private static Set<String> resembled(String name, Map<String, Set<String>> owners) {
    Set<String> found = Set.of();
    StringBuilder words = new StringBuilder();
    for (var word : LATIN_WORD.matcher(latinise(name)).results().toList()) {
      found = owners.getOrDefault(words.append(word.group()).toString(), found);
    }
    return found;
  }

  private static String skeleton(String name) {
    return NOT_LETTERS.matcher(latinise(name)).replaceAll("");
  }

  /** Like the skeleton, but with the marks of the Indic scripts and Thai, which are vowels. */
  private static String spelling(String name) {
    return name.codePoints().anyMatch(c -> c >= 0x900 && c <= 0xeff)
        ? name.replaceAll("[^\\p{L}\\p{M}\\p{N}]", "")
        : skeleton(name);
  }

  /** Removes accents and case, and replaces letters by the Latin ones that they resemble. */
  private static String latinise(String name) {
    String bare = MARKS.matcher(Normalizer.normalize(name, Normalizer.Form.NFKD)).replaceAll("");
    return replace(replace(bare, CAPITALS).toLowerCase(Locale.ROOT), SMALL_LETTERS)
        .replace("rn", "m")
        .replace("vv", "w");
  }

  private static String replace(String text, String pairs) {
    String replaced = text;
    for (int i = 0; i < pairs.length(); i += 2) {
      replaced = replaced.replace(pairs.charAt(i), pairs.charAt(i + 1));
    }
    return replaced;
  }
}
