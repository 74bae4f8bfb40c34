package dev.sorcha.peer.node.lifetime;

/**
 * What a search must reach in some life. A situation counts when it has been observed in the nodes'
 * behaviour, because a mode or fault that was merely drawn may have had no effect.
 */
enum Situation {
  DELIVERY_IN_AN_OPEN_NETWORK,
  /** A member that is linked to more peers than its mesh limit is sent what it has missed. */
  CATCH_UP_ABOVE_THE_MESH_LIMIT,
  CATCH_UP_THROUGH_THE_CODEC,
  PAGE_WITH_HUNDREDS_OF_RECORDS,
  MESSAGE_BETWEEN_BRANCHES_OF_A_HUB,
  MESSAGE_OVER_A_METERED_LINE,
  MESSAGE_OVER_A_THIN_LINE,
  /** A log is read over a link that began as a REST connection. */
  CATCH_UP_OVER_AN_UPGRADED_LINK,
  /** A node dials again while its peer still takes the link that was cut for open. */
  REDIAL_BEFORE_THE_PEER_NOTICES_A_CUT,
  MESSAGE_TO_A_LEAF,
  MESSAGE_FROM_A_LEAF,
  LEAF_GETS_WHAT_PREDATES_ITS_GRANT,
  LEAF_GETS_WHAT_WAS_PUBLISHED_DURING_A_WITHDRAWAL,
  MESSAGE_UNDER_A_NEW_RIGHT_TO_PUBLISH,
  /** The message had left the leaf's outbox, and no member had it any more. */
  LEAF_SUPPLIES_WHAT_A_LOST_HUB_HAD,
  LEAF_SUPPLIES_WHAT_A_RESTORED_HUB_HAD,
  LEAF_SUPPLIES_A_MESSAGE_OF_A_MEMBER,
  LOST_HUB_REMOVED,
  SOLE_HUB_MAKES_ROOM_IN_ITS_OUTBOX,
  /** The disk was low for longer than a leaf waits before it looks for a better hub. */
  HUB_CATCHES_UP_AFTER_A_LOW_DISK,
  LEAF_CATCHES_UP_AFTER_A_LOW_DISK,
  LARGE_BODY_FROM_A_PEER,
  LARGE_MESSAGE_OVERTAKEN,
  MESSAGE_GIVEN_UP_BY_A_MEMBER,
  MESSAGE_SET_ASIDE,
  MESSAGE_AFTER_DAMAGE,
  MESSAGE_AFTER_A_RESTORE_OR_ROLLBACK,
  MEMBER_JOINED,
  MEMBER_CHANGED_ITS_KEY,
  MEMBER_REMOVED,
  /** A submission that waited for copies is sent after an earlier one of the same backlog. */
  OFFLINE_BACKLOG_WITH_A_WAIT_FOR_COPIES,
  /** After a power cut, the node started with a wrong clock that was corrected while it ran. */
  DELIVERY_AFTER_A_NIGHT_AND_A_CORRECTED_CLOCK,
  POWER_CUT_TAKES_A_COMMIT,
  POWER_CUT_TAKES_A_RENAME,
  HINT_FROM_THE_INDEX,
  HINT_FROM_THE_OUTBOX,
  FORGERY_FROM_A_PEER,
  VALIDATOR_ABSENT,
  FULL_OUTBOX,
  TOO_FEW_COPIES,
  /** A node has warned in a life in which every warning needs a cause. */
  LOSS_IN_A_MILD_LIFE,
  READER_BEYOND_THE_RETENTION,
  LOSS_REPORTED
}
