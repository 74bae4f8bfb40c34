import { forThisNode } from '../commands';
import { api } from '../session';
import { attempt, confirm } from '../ui/bits';
import { checkAll } from './peer-actions';

const RETIRED = "If it will not return, remove it on its page in the authority's dashboard.";

/** The node words its remedies for a terminal. These replace the ones whose commands have a button in the dashboard. */
const WORDING: Record<string, string> = {
  'dead-letters.present': 'Read the reason for each dead letter. Then retry them, or export and discard them.',
  'delivery.gap': "Check the disk, and import the transactions from another node's export if one has them. Then resume the suspended subscribers, and dismiss this warning.",
  'delivery.uncertain': 'If the applications need every transaction, import an export of a node that still has them. Then dismiss this note.',
  'discovery.stale': 'Ask all peers again. The list below shows which of them do not answer.',
  'history.incomplete': 'Start or connect a complete archive node, or import an export of one. If the rest is gone for good, dismiss this warning.',
  'history.lost': 'Import an export of a node that still has them, or submit them again. If the peers pruned them, raise Retention.Size there. Then dismiss this warning.',
  'history.retention-filling': `Bring the member online, or raise Retention.Size and free disk space. ${RETIRED}`,
  'limits.flood': 'Wait if the node is catching up. Otherwise, look in the events for a peer that breaks the protocol, and ban it on its page.',
  'net.degraded': 'The list below shows which peers do not answer, and why.',
  'net.silent': 'Check the machines and the network of the peers that the list below shows as silent.',
  'network.duplicate-name': "Compare the members in the list below. In the authority's dashboard, remove the one that should not have the name.",
  'network.several-keys': "If the member is the authority, check its clock and run 'sorcha-peer network change-key' there, which retires all of these keys. Otherwise, remove the member in the authority's dashboard, and invite the rightful machine again.",
  'peer.gone': 'Start the node again. If it will not return, remove it on its page.',
  'queue.stuck': 'The outbox shows what is waiting, and why.',
  'subscriber.lagging': 'Start or fix the application, or skip what it cannot handle.',
  'subscriber.rejected': 'Fix the application and retry what it has rejected. Discard messages with outdated state, because a retry comes after newer ones.',
  'subscriber.suspended': 'Resume the subscriber soon. The node fetches missing plain transactions while peers still have them, but not messages of topics.',
  'topics.stalled': 'If the origin is online, wait, because the missing messages may still be on their way. Otherwise, connect it or an archive node. To go on without the missing messages, release the waiting ones.',
};

/** The same for problems of other members. Most of those cannot be resolved from this node. */
const MEMBER_WORDING: Record<string, string | undefined> = {
  'history.retention-filling': WORDING['history.retention-filling'],
  'member.gone': `Start the member again. ${RETIRED}`,
  'member.left': `Start the member again. ${RETIRED}`,
};

/** The pages on which findings can be resolved, by the start of their codes. */
const PAGES: Record<string, { path: string; title: string }> = {
  subscriber: { path: 'subscribers', title: 'subscribers' },
  'dead-letters': { path: 'outbox?tab=dead', title: 'dead letters' },
  queue: { path: 'outbox', title: 'the outbox' },
  disk: { path: 'storage', title: 'storage' },
  storage: { path: 'storage', title: 'storage' },
  topics: { path: 'topics', title: 'topics' },
  values: { path: 'values', title: 'the tables' },
  limits: { path: 'events', title: 'events' },
};

/** The findings that a new attempt to reach the peers can end. */
const RETRIABLE = ['discovery.stale', 'net.degraded', 'tls.failing'];

/** The findings about past losses, which end when an operator has dealt with them. */
const DISMISSIBLE = ['history.lost', 'history.incomplete', 'delivery.gap', 'delivery.uncertain'];

export function Dismiss({ code, cause }: { code: string; cause: string }) {
  const ask = () =>
    confirm({
      title: 'Dismiss this loss?',
      text: <p>Do this once you have dealt with it. Applications are still told of the gap, and a later loss raises the warning again.</p>,
      command: `sorcha-peer dismiss ${code}`,
      action: 'Dismiss',
      act: () =>
        attempt(async () => {
          const { dismissed } = await api('POST', 'health/dismiss', { code, cause });
          return dismissed ? 'The loss was dismissed.' : 'Nothing was dismissed, because the node no longer reports this loss in these words.';
        }),
    });
  return DISMISSIBLE.includes(code) ? (
    <button type="button" class="button" onClick={ask}>
      Dismiss
    </button>
  ) : null;
}

/** Offers the button that deals with a finding of this node, if there is one. */
export function Action({ code, cause = '' }: { code: string; cause?: string }) {
  const page = PAGES[code.split('.')[0] ?? ''];
  if (page) {
    return (
      <a class="button" href={`/admin/${page.path}`}>
        Show {page.title}
      </a>
    );
  }
  return RETRIABLE.includes(code) ? (
    <button type="button" class="button" onClick={() => void checkAll()}>
      Try again now
    </button>
  ) : (
    <Dismiss code={code} cause={cause} />
  );
}

/** The words after a command that is meant for another node. */
const ON_ANOTHER_NODE = /^ (on (the authority|that |one )|at the owner|there\b)/;

/** Says what to do. A command for which the dashboard has no button is set as code. */
export function Advice({ code, remedy, elsewhere }: { code: string; remedy: string; elsewhere?: boolean }) {
  // Without a member list there is no authority's dashboard, and each node forgets a peer by itself.
  const isForgettable = code.startsWith('member.') && remedy.includes('peers rm');
  const text = (isForgettable ? WORDING['peer.gone'] : (elsewhere ? MEMBER_WORDING : WORDING)[code]) ?? remedy;
  const parts = text.split(/'(sorcha-peer [^']*)'/);
  const command = (said: string, next = '') => (elsewhere || ON_ANOTHER_NODE.test(next) ? said : forThisNode(said));
  return <p class={text.startsWith("'") ? 'wrap' : 'sentence wrap'}>{parts.map((part, index) => (index % 2 ? <code key={part}>{command(part, parts[index + 1])}</code> : part))}{text.endsWith('.') ? '' : '.'}</p>;
}
