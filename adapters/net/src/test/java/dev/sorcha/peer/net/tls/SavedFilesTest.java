package dev.sorcha.peer.net.tls;

import static dev.sorcha.peer.net.tls.TestCertificate.authority;
import static dev.sorcha.peer.net.tls.TestCertificate.node;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.sorcha.peer.client.internal.CertificateFile;
import dev.sorcha.peer.client.internal.Trust;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.net.keys.NodeIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cms.CMSAbsentContent;
import org.bouncycastle.cms.CMSSignedDataGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every reader of certificates, keys and revocation lists reads all of a file, or refuses it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SavedFilesTest {

  enum Form {
    PLAIN,
    MARKED,
    UTF16_LE,
    UTF16_BE,
    UTF16_UNMARKED,
    CR,
    INDENTED,
    NO_LAST_LINE_END,
    ONE_LINE,
    REWRAPPED,
    WITH_TEXT,
    AFTER_UNENDED_COMMENT,
    DER;

    byte[] of(String pem) {
      String windows = "\uFEFF" + pem.replace("\n", "\r\n");
      return switch (this) {
        case PLAIN -> utf8(pem);
        case MARKED -> utf8(windows);
        case UTF16_LE -> windows.getBytes(UTF_16LE);
        case UTF16_BE -> windows.getBytes(UTF_16BE);
        case UTF16_UNMARKED -> pem.getBytes(UTF_16LE);
        case CR -> utf8(pem.replace('\n', '\r'));
        case INDENTED -> utf8(pem.replaceAll("(?m)^.+", "\t \u00a0$0 "));
        case NO_LAST_LINE_END -> utf8(pem.strip());
        case ONE_LINE -> utf8(pem.replace('\n', ' '));
        case REWRAPPED -> utf8(pem.replaceAll("[^-\n]{41}", "$0\n"));
        case WITH_TEXT -> utf8("0 s:CN=Köln\n 00:0a:30\n--------\n" + pem + "The end.\n");
        case AFTER_UNENDED_COMMENT -> utf8("# next" + pem);
        case DER -> Base64.getMimeDecoder().decode(pem.replaceAll("-----.*", ""));
      };
    }
  }

  enum Damage {
    NO_BEGIN,
    COMMENTED_BEGIN,
    NO_END,
    NO_MARKERS,
    SHORT_DASHES,
    TYPOGRAPHIC_DASHES,
    QUOTED,
    LOST_LINE,
    WRONG_CHARACTER,
    EMPTY,
    CUT_MARKER,
    CUT_DER,
    DER_AFTER_TEXT;

    byte[] of(String pem) {
      return switch (this) {
        case NO_BEGIN -> utf8(pem.replaceFirst("-----BEGIN.*", ""));
        case COMMENTED_BEGIN -> utf8("#" + pem);
        case NO_END -> utf8(pem.replaceFirst("-----END.*", ""));
        case NO_MARKERS -> utf8(pem.replaceAll("-----.*", ""));
        case SHORT_DASHES -> utf8(pem.substring(1));
        case TYPOGRAPHIC_DASHES -> utf8(pem.replace("-----", "——"));
        case QUOTED -> utf8(pem.replaceAll("(?m)^", "> "));
        case LOST_LINE -> utf8(pem.replaceFirst("(\nM.*)\n.*", "$1"));
        case WRONG_CHARACTER -> utf8(pem.replaceFirst("\nM", "\n!"));
        case EMPTY -> utf8(pem.replaceAll("(?m)^[^-].*", ""));
        case CUT_MARKER -> utf8(pem.substring(0, 14));
        case CUT_DER -> Arrays.copyOf(Form.DER.of(pem), 100);
        case DER_AFTER_TEXT -> join(utf8("# next"), Form.DER.of(pem));
      };
    }
  }

  private final TestCertificate root = authority("CN=Root").selfSigned();
  private final TestCertificate laptop = node("CN=laptop").signedBy(root);
  private final String emptyList = KeyFiles.pem(root.revoke());
  private final String revoking = KeyFiles.pem(root.revoke(laptop));
  private final String rootPem = KeyFiles.pem(root.certificate());
  private final String laptopPem = KeyFiles.pem(laptop.certificate());

  @TempDir private Path folder;

  SavedFilesTest() throws Exception {}

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private Path save(byte[]... parts) throws IOException {
    return Files.write(folder.resolve("saved"), join(parts));
  }

  private Revocations lists(Path file) throws IOException {
    return new Revocations(file, List.of(root.certificate()));
  }

  private boolean refusesLaptop(Revocations lists) {
    return lists.problem(List.of(laptop.certificate(), root.certificate())).isPresent();
  }

  @ParameterizedTest
  @EnumSource
  void appendedListRevokesAtAReloadAndAtAStart(Form form) throws IOException {
    Revocations running = lists(save(utf8(emptyList)));
    assertThat(refusesLaptop(running)).isFalse();

    Path file = save(utf8(emptyList), form.of(revoking));

    assertThat(running.refresh()).isTrue();
    assertThat(refusesLaptop(running)).isTrue();
    assertThat(refusesLaptop(lists(file))).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void anyTwoFormsCanBeConcatenated(Form first) throws Exception {
    for (Form second : Form.values()) {
      assertThat(RevocationList.parseAll(join(first.of(emptyList), second.of(revoking))))
          .as("then %s", second)
          .hasSize(2);
      Path file = save(first.of(rootPem), second.of(laptopPem));
      assertThat(KeyFiles.readCertificates(file))
          .as("then %s", second)
          .containsExactly(root.certificate(), laptop.certificate())
          .isEqualTo(CertificateFile.read(file));
    }
  }

  @ParameterizedTest
  @EnumSource
  void damagedListStopsAStartAndIsReportedAtAReload(Damage damage) throws IOException {
    Revocations running = lists(save(utf8(revoking)));

    Path file = save(utf8(emptyList), damage.of(revoking));

    assertThatIOException().isThrownBy(() -> lists(file)).withMessageStartingWith(file + ": ");
    assertThat(running.refresh()).isFalse();
    assertThat(running.fileProblems().getFirst()).containsPattern("(line|byte) \\d+");
    assertThat(refusesLaptop(running)).isTrue();
    assertThatIOException().isThrownBy(() -> lists(save(damage.of(revoking), utf8(emptyList))));
  }

  @ParameterizedTest
  @EnumSource
  void damagedCertificateIsRefusedByTheNodeAndTheClient(Damage damage) throws IOException {
    Path file = save(utf8(rootPem), damage.of(laptopPem));
    String fileAndPlace = "\\Q" + file + "\\E.*(line|byte) \\d+.*";

    assertThatIOException()
        .isThrownBy(() -> KeyFiles.readCertificates(file))
        .withMessageMatching(fileAndPlace);
    assertThatIOException()
        .isThrownBy(() -> Trust.authorities(file))
        .withMessageMatching(fileAndPlace);
  }

  @Test
  void sentenceThatMentionsMarkersIsText() throws IOException {
    String note =
        "Paste lists from their -----BEGIN X509 CRL----- to \"-----END X509 CRL-----\".\n";

    assertThat(refusesLaptop(lists(save(utf8(note), utf8(revoking))))).isTrue();
    assertThat(refusesLaptop(lists(save(utf8(emptyList), utf8("and then " + revoking))))).isTrue();
  }

  @Test
  void listWhoseMarkersAreCommentedOutIsIgnored() throws Exception {
    for (String disabled :
        List.of(
            emptyList.replaceAll("(?m)^", "; "),
            emptyList.replaceAll("(?m)^", "// "),
            emptyList.replaceAll("(?m)^-", "#-"))) {
      assertThat(RevocationList.parseAll(utf8(disabled + revoking))).hasSize(1);
      assertThat(RevocationList.parseAll(utf8(revoking.strip() + disabled))).hasSize(1);
      assertThat(refusesLaptop(lists(save(utf8(disabled + revoking))))).isTrue();
    }
  }

  @Test
  void listThatACrashHasFilledWithZerosIsRefused() throws IOException {
    Path file = save(utf8(emptyList), new byte[revoking.length()]);

    assertThatIOException().isThrownBy(() -> lists(file)).withMessageContaining("zeros");
  }

  @Test
  void listAfterAContainerOfIndefiniteLengthIsRead() throws Exception {
    CMSSignedDataGenerator container = new CMSSignedDataGenerator();
    container.addCRL(new X509CRLHolder(Form.DER.of(emptyList)));
    byte[] first = container.generate(new CMSAbsentContent()).getEncoded();
    assertThat(first).startsWith(0x30, 0x80);

    assertThat(refusesLaptop(lists(save(first, utf8(revoking))))).isTrue();
  }

  @Test
  void commentedBlockKeyAndParametersAreNoCertificates() throws Exception {
    var _ = NodeIdentity.loadOrCreate(folder);
    Path file =
        save(
            utf8(rootPem.replaceAll("(?m)^", "# ")),
            utf8("-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"),
            Files.readAllBytes(folder.resolve("node.key")),
            utf8(laptopPem));

    assertThat(KeyFiles.readCertificates(file))
        .containsExactly(laptop.certificate())
        .isEqualTo(CertificateFile.read(file));
  }

  @ParameterizedTest
  @EnumSource(names = {"UTF16_LE", "INDENTED", "DER"})
  void nodeKeepsItsKeyAndCertificateWhenTheyAreSavedAgain(Form form) throws IOException {
    NodeIdentity before = NodeIdentity.loadOrCreate(folder);
    for (Path file : List.of(folder.resolve("node.key"), folder.resolve("node.crt"))) {
      Files.write(file, form.of(Files.readString(file)));
    }

    assertThat(NodeIdentity.loadOrCreate(folder).certificate()).isEqualTo(before.certificate());
  }
}
