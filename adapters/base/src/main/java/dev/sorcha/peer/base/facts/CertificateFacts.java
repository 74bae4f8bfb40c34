package dev.sorcha.peer.base.facts;

import dev.sorcha.peer.core.model.PeerId;
import java.time.Instant;
import java.util.Optional;

/**
 * The content of a certificate, for display.
 *
 * @param peer ID of the node with its key
 * @param subject distinguished name of the holder
 * @param issuer distinguished name of the authority; empty for a certificate that its own key
 *     signed
 * @param key kind and size of the key
 * @param member network, name and role, if the certificate contains them
 * @param problem reason for which peers of a private network refuse it; empty for none
 */
public record CertificateFacts(
    PeerId peer,
    String subject,
    String issuer,
    Instant from,
    Instant until,
    String key,
    Optional<Member> member,
    String problem) {}
