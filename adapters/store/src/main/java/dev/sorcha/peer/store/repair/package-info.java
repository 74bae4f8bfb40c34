/**
 * Finds damaged records and writes them again at their old positions. The tables of contents in
 * {@code tx_queue.db.toc} tell what the log should contain.
 *
 * <pre>
 *   SegmentRecovery (start) ─┐              ┌─► RepairWait ──► Gaps ──► readers wait, then get a gap
 *   Scrub (background) ──────┼──► Damage ───┤
 *   any failed read ─────────┘       ▲      └─► Repairs ──► core ──► peers ───────┐
 *                                    └──────── RecordRepair ◄── WriteBatch ◄──────┴── resubmission, import
 * </pre>
 *
 * <p>Whatever a repair replaces is kept in {@code tx_queue.db.damaged}.
 */
@NullMarked
package dev.sorcha.peer.store.repair;

import org.jspecify.annotations.NullMarked;
