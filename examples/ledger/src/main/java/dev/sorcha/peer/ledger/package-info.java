/** A ledger in which members sign their transfers, and one member orders them. */
package dev.sorcha.peer.ledger;
