package dev.sorcha.peer.topics.envelope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.support.Checkout;
import dev.sorcha.peer.support.TestKeys;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.sec.SECNamedCurves;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvelopeTest {

  private static final EnvelopeSigner MILL =
      new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
  private static final EnvelopeHeader HEADER =
      new EnvelopeHeader(
          "stock.eu", 0x0123456789abcdefL, 3, 7, 41, 1_767_225_600_000L, 1_767_225_599_000L);
  private static final List<MessageBatch> BATCHES =
      List.of(
          new MessageBatch(
              "till",
              "request-1",
              List.of(
                  new MessageContent(
                      ByteString.copyFromUtf8("{\"sku\":\"A\",\"level\":5}"),
                      Map.of("source", "Käse 3")),
                  new MessageContent(ByteString.EMPTY, Map.of()))));

  private final byte[] sealed = Envelope.seal("acme", HEADER, BATCHES, MILL).bytes();

  private static TxId verify(byte[] bytes) throws InvalidEnvelopeException {
    return new EnvelopeVerifier().verify(Envelope.parse(bytes));
  }

  @Test
  void sealedEnvelopeHasItsContentAndNamesItsSigner() throws Exception {
    Envelope envelope = Envelope.parse(sealed);

    assertThat(verify(sealed)).isEqualTo(envelope.identity());
    assertThat(envelope.network()).isEqualTo("acme");
    assertThat(envelope.key()).isEqualTo(MILL.id());
    assertThat(envelope.header()).isEqualTo(HEADER);
    assertThat(envelope.batches()).isEqualTo(BATCHES);
  }

  @Test
  void everyChangedByteAndEveryCutIsRefused() {
    for (int i = 0; i < sealed.length; i++) {
      byte[] changed = sealed.clone();
      changed[i] ^= 1;
      byte[] cut = Arrays.copyOf(sealed, i);

      assertThatThrownBy(() -> verify(changed))
          .as("byte " + i)
          .isInstanceOf(InvalidEnvelopeException.class);
      assertThatThrownBy(() -> verify(cut))
          .as("cut at " + i)
          .isInstanceOf(InvalidEnvelopeException.class);
    }
  }

  @Test
  void alteredSignatureStillVerifiesAndKeepsTheIdentity() throws Exception {
    byte[] altered = withAlteredSignature(sealed);

    assertThat(altered).isNotEqualTo(sealed);
    assertThat(verify(altered)).isEqualTo(verify(sealed));
  }

  private static byte[] withAlteredSignature(byte[] bytes) throws Exception {
    Envelope envelope = Envelope.parse(bytes);
    BigInteger order = SECNamedCurves.getByName("secp256r1").getN();
    BigInteger[] pair = StandardDSAEncoding.INSTANCE.decode(order, envelope.signature());
    byte[] other = StandardDSAEncoding.INSTANCE.encode(order, pair[0], order.subtract(pair[1]));
    ByteBuffer signed = envelope.signedBytes();
    return ByteBuffer.allocate(signed.remaining() + other.length).put(signed).put(other).array();
  }

  private static byte[] sealedWith(String algorithm, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    return Envelope.seal("acme", HEADER, BATCHES, new EnvelopeSigner(pair, new KnownSignatures()))
        .bytes();
  }

  @ParameterizedTest
  @CsvSource({"EC, 384", "EC, 521", "RSA, 2048"})
  void otherKeysOfNodesSign(String algorithm, int bits) throws Exception {
    byte[] bytes = sealedWith(algorithm, bits);

    assertThat(verify(bytes)).isEqualTo(Envelope.parse(bytes).identity());
  }

  @ParameterizedTest
  @CsvSource({"EC, 256", "EC, 384", "EC, 521", "RSA, 2048"})
  void eachSignatureOfANativeSignerPassesThePortableCheck(String algorithm, int bits)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    var signer =
        EnvelopeSigner.preferringNative(generator.generateKeyPair(), new KnownSignatures());

    for (String network : List.of("first", "second", "third")) {
      byte[] bytes = Envelope.seal(network, HEADER, BATCHES, signer).bytes();
      assertThat(verify(bytes)).isEqualTo(Envelope.parse(bytes).identity());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", ".a", "a.", "a..b", "a b", "a/b", "käse", "a\n", "a.*"})
  void topicThatIsNotWordsWithSingleDotsIsRefused(String topic) {
    assertThatThrownBy(() -> new EnvelopeHeader(topic, 1, 3, 7, 41, 2, 1))
        .hasMessageStartingWith("topic:");
  }

  @Test
  void weakKeyIsRefused() {
    assertThatThrownBy(() -> verify(sealedWith("RSA", 1_024)))
        .hasMessageContaining("not supported");
  }

  @Test
  void millionsOfEmptyFieldsAreRefusedBeforeTheyBecomeObjects() {
    ByteBuffer bomb = ByteBuffer.allocate(8 << 20).put(sealed, 0, 8).putInt((8 << 20) - 14);
    while (bomb.hasRemaining()) {
      bomb.put((byte) 0x52).put((byte) 0);
    }

    assertThatThrownBy(() -> Envelope.parse(bomb.array())).hasMessage("it has too many fields");
  }

  @Test
  void largestLegalEnvelopeFitsItsBounds() throws Exception {
    Map<String, String> headers = new HashMap<>();
    IntStream.range(0, TopicLimits.MAX_HEADERS).forEach(i -> headers.put("h" + i, "ü".repeat(62)));
    var message = new MessageContent(ByteString.copyFrom(new byte[20_000]), headers);
    var batch = new MessageBatch("a".repeat(128), "r".repeat(128), List.of(message));
    List<MessageBatch> batches = Collections.nCopies(TopicLimits.MAX_MESSAGES, batch);

    byte[] bytes = Envelope.seal("acme", HEADER, batches, MILL).bytes();

    assertThat(Envelope.parse(bytes).count()).isEqualTo(TopicLimits.MAX_MESSAGES);
    assertThat((long) bytes.length)
        .isLessThan(Envelope.MAX_OVERHEAD_BYTES + batches.size() * batch.sizeBytes());
  }

  /** The vectors are published, so a change that alters them breaks the format. */
  @Test
  void publishedVectorsHaveTheirResults() throws Exception {
    Path folder = Checkout.file("tests/data/envelopes");
    if (System.getProperty("update") != null) {
      byte[] changed = sealed.clone();
      changed[new String(sealed, StandardCharsets.ISO_8859_1).indexOf("5}")] = '4';
      Files.createDirectories(folder);
      Files.write(folder.resolve("valid-p256.bin"), sealed);
      Files.write(folder.resolve("valid-altered-signature.bin"), withAlteredSignature(sealed));
      Files.write(folder.resolve("valid-rsa.bin"), sealedWith("RSA", 2_048));
      Files.write(folder.resolve("invalid-payload.bin"), changed);
      Files.write(folder.resolve("invalid-cut.bin"), Arrays.copyOf(sealed, sealed.length - 1));
    }

    assertThat(folder.resolve("valid-p256.bin")).hasBinaryContent(sealed);
    for (String name : List.of("p256", "altered-signature", "rsa")) {
      byte[] bytes = Files.readAllBytes(folder.resolve("valid-" + name + ".bin"));
      assertThat(verify(bytes)).isEqualTo(Envelope.parse(bytes).identity());
    }
    for (String name : List.of("payload", "cut")) {
      assertThatThrownBy(
              () -> verify(Files.readAllBytes(folder.resolve("invalid-" + name + ".bin"))))
          .isInstanceOf(InvalidEnvelopeException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "stock.*, stock.eu, true",
    "stock.*, stock.eu.north, true",
    "stock.*, stock, false",
    "stock.*, stocks.eu, false",
    "stock, stock.eu, false",
    "*, a, true",
    "'a, b', b, true",
    "stock.*, stock.eu.*, true",
    "stock.eu, stock.*, false",
    "stock.*, *, false"
  })
  void filterSelectsNamesAndPrefixes(String filter, String topic, boolean matches) {
    assertThat(TopicFilter.parse(filter).matches(topic)).isEqualTo(matches);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a..b", ".a", "a.", "a b", "st*", "*.eu", "a,", "?a", "ü", "a\nb"})
  void invalidFilterIsRefused(String filter) {
    assertThatIllegalArgumentException().isThrownBy(() -> TopicFilter.parse(filter));
  }

  /** Changed bytes make unknown, repeated and mistyped fields, which a foreign signer may send. */
  @Test
  void scanAgreesWithTheParserOnEveryEnvelopeThatItAccepts() {
    int accepted = 0;
    for (int bit = 0; bit < 8 * sealed.length; bit++) {
      byte[] changed = sealed.clone();
      changed[bit / 8] ^= (byte) (1 << (bit % 8));
      try {
        var parsed = EnvelopeOutline.of(Envelope.parse(changed));
        var scanned = EnvelopeOutline.scan(Payload.of(ByteString.copyFrom(changed)));
        assertThat(factsOf(scanned)).as("bit " + bit).isEqualTo(factsOf(parsed));
        accepted++;
      } catch (InvalidEnvelopeException refused) {
        // Only indexed envelopes are scanned.
      }
    }
    assertThat(accepted).isGreaterThan(1_000);
  }

  private static List<Object> factsOf(EnvelopeOutline outline) {
    List<Object> facts = new ArrayList<>(List.of(outline.key(), outline.header()));
    for (EnvelopeOutline.Slot slot : outline.slots()) {
      var body = slot.body().get();
      facts.add(
          List.of(
              slot.application(),
              slot.requestId(),
              slot.requestIndex(),
              body.headers(),
              body.payload().readAll(),
              body.sizeBytes()));
    }
    return facts;
  }

  @Test
  void longEnvelopeVerifiesFromItsTransactionUnlessAByteIsChanged() throws Exception {
    var message = new MessageContent(ByteString.copyFrom(new byte[20_000]), Map.of());
    Transaction body =
        Envelope.seal("acme", HEADER, List.of(new MessageBatch("", "", List.of(message))), MILL);
    var verifier = new EnvelopeVerifier();
    assertThat(verifier.verify(Envelope.parse(body))).isEqualTo(verify(body.bytes()));

    for (int offset : List.of(1_000, body.size() - 500)) {
      byte[] changed = body.bytes().clone();
      changed[offset] ^= 1;
      assertThatThrownBy(() -> verifier.verify(Envelope.parse(Transaction.of(changed))))
          .hasMessageContaining("signature is wrong");
    }
  }

  @Test
  void signerRecognisesOnlyTheExactBytesThatItHasMade() throws Exception {
    var signer = new EnvelopeSigner(TestKeys.pair("mill"), new KnownSignatures());
    assertThat(signer.knownSignatures().take(Transaction.of(sealed)))
        .as("made by another signer with this key")
        .isFalse();

    Transaction own = Envelope.seal("acme", HEADER, BATCHES, signer);

    assertThat(signer.knownSignatures().take(Transaction.of(withAlteredSignature(own.bytes()))))
        .isFalse();
    assertThat(signer.knownSignatures().take(own)).isTrue();
  }

  @Test
  void signatureThatPassedOnArrivalIsKnownToTheIndex() throws Exception {
    var known = new KnownSignatures();
    var arrivals = new NetworkEnvelopes("acme", known);
    Transaction right = Transaction.of(sealed);
    byte[] changed = sealed.clone();
    changed[changed.length - 1] ^= 1;
    Transaction forged = Transaction.of(changed);
    for (Transaction body : List.of(right, forged)) {
      assertThat(arrivals.parse(body).orElseThrow().isSigned().getAsBoolean())
          .isEqualTo(body.equals(right));
    }

    assertThat(known.take(forged)).isFalse();
    assertThat(known.take(right)).isTrue();
  }

  @Test
  void ownWeakKeyIsRefused() throws Exception {
    Envelope own = Envelope.parse(sealedWith("RSA", 1_024));

    assertThatThrownBy(() -> new EnvelopeVerifier().verifyKnown(own))
        .hasMessageContaining("not supported");
  }

  @Test
  void signatureThatIsNotStrictDerIsRefused() throws Exception {
    int lengthAt = Envelope.parse(sealed).signedBytes().remaining() + 1;
    byte[] longForm =
        ByteBuffer.allocate(sealed.length + 1)
            .put(sealed, 0, lengthAt)
            .put((byte) 0x81)
            .put(sealed, lengthAt, sealed.length - lengthAt)
            .array();

    for (byte[] bytes : List.of(longForm, Arrays.copyOf(sealed, sealed.length + 1))) {
      assertThat(isAcceptedNatively(bytes)).isFalse();
      assertThatThrownBy(() -> verify(bytes)).isInstanceOf(InvalidEnvelopeException.class);
    }
  }

  @Test
  void nativeLibraryAcceptsNoChangedSignature() throws Exception {
    boolean isSupported =
        "Linux".equals(System.getProperty("os.name"))
            && "amd64".equals(System.getProperty("os.arch"));
    assertThat(isAcceptedNatively(sealed)).isEqualTo(isSupported);
    int start = Envelope.parse(sealed).signedBytes().remaining();
    for (int bit = start * 8; bit < sealed.length * 8; bit++) {
      byte[] changed = sealed.clone();
      changed[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThat(isAcceptedNatively(changed)).as("bit " + bit).isFalse();
    }
    byte[] zeros =
        ByteBuffer.allocate(start + 8).put(sealed, 0, start).putLong(0x3006020100020100L).array();
    assertThat(isAcceptedNatively(zeros)).isFalse();
    byte[] padded =
        ByteBuffer.allocate(sealed.length + 1)
            .put(sealed, 0, start + 4)
            .put((byte) 0)
            .put(sealed, start + 4, sealed.length - start - 4)
            .array();
    padded[start + 1]++;
    padded[start + 3]++;
    assertThat(isAcceptedNatively(padded)).isFalse();
  }

  @Test
  void verdictsStayTheSameAfterTheChangeToTheNativeLibrary() throws Exception {
    var verifier = new EnvelopeVerifier();
    Envelope valid = Envelope.parse(sealed);
    Envelope cut = Envelope.parse(Arrays.copyOf(sealed, sealed.length - 1));
    for (int i = 0; i <= EnvelopeVerifier.NATIVE_AFTER_CHECKS; i++) {
      assertThatThrownBy(() -> verifier.verify(cut)).isInstanceOf(InvalidEnvelopeException.class);
    }
    assertThat(verifier.verify(valid)).isEqualTo(valid.identity());
  }

  private static boolean isAcceptedNatively(byte[] bytes) throws InvalidEnvelopeException {
    Envelope envelope = Envelope.parse(bytes);
    return NativeEcdsa.of(envelope.publicKey().toByteArray())
        .filter(it -> it.accepts(envelope.identity(), envelope.signature()))
        .isPresent();
  }
}
