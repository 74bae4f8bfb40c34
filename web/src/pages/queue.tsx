import { signal } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { commandWith, inBatches, totalCount } from '../batches';
import { ago, bytes, count, exact, plural, shortId, span, until } from '../format';
import { nodeTime, now } from '../live';
import { kept } from '../router';
import { api, download } from '../session';
import type { DeadLetter, Queue, QueueEntry } from '../api';
import { attempt, Card, Chip, confirm, Empty, say, Tabs, Tile, unsay, type Tone } from '../ui/bits';
import { Icon, type IconName } from '../ui/icons';
import { Table, type Column } from '../ui/table';
import { useApi } from '../ui/use-api';
import { Flow } from './flow';
import { YOUNG_MILLIS } from './overview';
import { envelopeText, RowId } from './envelope';

const tab = kept<'queued' | 'dead'>('outbox', 'tab', 'queued', ['queued', 'dead']);

/** Selected dead letters by hash, and those whose discarding can still be undone. */
const chosen = signal(new Set<string>());
const leaving = signal(new Set<string>());

/** Only a stage in which peers have stored the transaction is green. */
const STAGES: Record<string, { tone: Tone; word: string; icon?: IconName }> = {
  queued: { tone: 'idle', word: 'Waits' },
  offered: { tone: 'idle', word: 'Offered', icon: 'up' },
  confirming: { tone: 'ok', word: 'Confirming' },
};

const Entry = ({ row }: { row: QueueEntry | DeadLetter }) => (
  <>
    <RowId row={row} />
    {row.messages && <div class="second-line muted cut" title={envelopeText(row.messages)}>{envelopeText(row.messages)}</div>}
  </>
);

/** Returns the reason for the wait: the one that the node gives, or what follows from the stage. */
function why(row: QueueEntry): string {
  const status = now.peek()?.status;
  if (row.lastReason) {
    return row.lastReason;
  }
  if (status?.peersReachable === 0) {
    return status.submissions?.reason || 'no peer is connected';
  }
  if (row.stage !== 'queued') {
    return 'waiting for acknowledgements';
  }
  return row.custody > 0 ? `stored by ${plural(row.custody, 'peer')}; waiting for another copy` : 'waiting to be offered to a peer';
}

/** On a phone, an entry takes the whole width, with its reason below. */
const WaitingEntry = ({ row }: { row: QueueEntry }) => (
  <div class="waiting-entry">
    <span class="below">{span(nodeTime.value - row.acceptedAt)} old</span>
    <Entry row={row} />
    <div class="below muted cut">{why(row)}</div>
  </div>
);

const WAITING: Column<QueueEntry>[] = [
  { id: 'hash', title: 'ID', cell: (row) => <WaitingEntry row={row} /> },
  { id: 'size', title: 'Size', width: '84px', end: true, wide: true, by: (row) => row.size, cell: (row) => bytes(row.size) },
  { id: 'age', title: 'Age', width: '90px', wide: true, by: (row) => row.acceptedAt, cell: (row) => <time title={exact(row.acceptedAt)}>{span(nodeTime.value - row.acceptedAt)}</time> },
  { id: 'stage', title: 'Stage', width: '126px', wide: true, by: (row) => row.stage, cell: (row) => <Chip tone={STAGES[row.stage]?.tone ?? 'idle'} icon={STAGES[row.stage]?.icon}>{STAGES[row.stage]?.word ?? row.stage}</Chip> },
  { id: 'custody', title: 'Confirmed by', width: '124px', end: true, wide: true, by: (row) => row.custody, cell: (row) => plural(row.custody, 'peer') },
  { id: 'tries', title: 'Tries', width: '70px', end: true, wide: true, by: (row) => row.attempts, cell: (row) => row.attempts },
  { id: 'next', title: 'Next try', width: '96px', wide: true, by: (row) => row.nextAttempt ?? undefined, cell: (row) => until(row.nextAttempt, nodeTime.value) },
  { id: 'reason', title: 'Why it waits', wide: true, by: (row) => why(row), cell: (row) => <span class="two-lines muted" title={why(row)}>{why(row)}</span> },
];

function choose(hash: string, on: boolean): void {
  const next = new Set(chosen.value);
  on ? next.add(hash) : next.delete(hash);
  chosen.value = next;
}

const DEAD: Column<DeadLetter>[] = [
  {
    id: 'chosen',
    title: 'Choose',
    hiddenTitle: true,
    width: '44px',
    cell: (row) => <input type="checkbox" aria-label={`Choose ${shortId(row.messages?.id ?? row.hash)}`} checked={chosen.value.has(row.hash)} onChange={(event) => choose(row.hash, event.currentTarget.checked)} />,
  },
  { id: 'hash', title: 'ID', width: '170px', cell: (row) => <Entry row={row} /> },
  { id: 'size', title: 'Size', width: '90px', end: true, wide: true, by: (row) => row.size, cell: (row) => bytes(row.size) },
  { id: 'accepted', title: 'Accepted', width: '110px', wide: true, by: (row) => row.acceptedAt, cell: (row) => <time title={exact(row.acceptedAt)}>{ago(row.acceptedAt, nodeTime.value)}</time> },
  { id: 'tries', title: 'Tries', width: '70px', end: true, wide: true, by: (row) => row.attempts, cell: (row) => row.attempts },
  { id: 'last', title: 'Last try', width: '110px', wide: true, by: (row) => row.lastAttempt, cell: (row) => <time title={exact(row.lastAttempt)}>{ago(row.lastAttempt, nodeTime.value)}</time> },
  { id: 'reason', title: 'Reason', by: (row) => row.reason, cell: (row) => <span class="cut" title={row.reason}>{row.reason}</span> },
  { id: 'retried', title: 'Retried', width: '90px', end: true, wide: true, by: (row) => row.retried, cell: (row) => (row.retried ? <span class="tag">{row.retried} ×</span> : '') },
];

/** Loads the dead letters that follow a page, so that an action can name all that its dialog has counted. */
async function lettersAfter(after: number | null | undefined): Promise<DeadLetter[]> {
  if (!after) {
    return [];
  }
  const { deadLetters, next } = await api('GET', `dead-letters?limit=200&after=${after}`);
  return [...deadLetters, ...(await lettersAfter(next))];
}

function retry(hashes: string[], again: () => void): void {
  confirm({
    title: `Retry ${plural(hashes.length, 'dead letter')}?`,
    text: <p>They return to their old place in the outbox, as far as it has room, and the node offers them to peers again.</p>,
    ...commandWith('sorcha-peer dead retry', hashes.map(shortId)),
    action: 'Retry',
    act: () =>
      attempt(async () => {
        const done = totalCount(await inBatches(hashes, (batch) => api('POST', 'dead-letters/retry', { hashes: batch })));
        chosen.value = new Set();
        again();
        return `${plural(done, 'dead letter')} returned to the outbox.`;
      }),
  });
}

function discard(hashes: string[], again: () => void): void {
  const many = hashes.length;
  confirm({
    title: `Discard ${plural(many, 'dead letter')}?`,
    text: <p>The outbox no longer offers them, but peers can still fetch them until this node prunes them. Export them first to keep them. You can undo this for ten seconds; closing this page undoes it, too.</p>,
    ...commandWith('sorcha-peer dead discard', hashes.map(shortId)),
    action: 'Discard',
    dangerous: true,
    typed: String(many),
    act: () => {
      const named = new Set(hashes);
      leaving.value = new Set([...leaving.value, ...hashes]);
      const back = () => (leaving.value = new Set([...leaving.value].filter((hash) => !named.has(hash))));
      const timer = setTimeout(() => {
        unsay(toast);
        void attempt(async () => {
          try {
            const done = totalCount(await inBatches(hashes, (batch) => api('POST', 'dead-letters/discard', { hashes: batch })));
            chosen.value = new Set();
            return `${plural(done, 'dead letter')} ${done === 1 ? 'was' : 'were'} discarded.`;
          } finally {
            back();
            again();
          }
        });
      }, 10_000);
      const toast = say(`Discarding ${plural(many, 'dead letter')} in ten seconds.`, 'warn', () => {
        clearTimeout(timer);
        back();
      });
    },
  });
}

function Waiting({ queue, rows, failure }: { queue: Queue | undefined; rows: QueueEntry[]; failure: string }) {
  return (
    <Card flush title="Waiting" aside={<span class="muted">{queue && queue.waiting > queue.entries.length ? `the oldest ${queue.entries.length} of ${count(queue.waiting)}` : ''}</span>}>
      <Table
        label="Waiting transactions"
        columns={WAITING}
        rows={rows}
        id={(row) => row.hash}
        empty={failure && !queue ? <Empty icon="bad" title={failure} /> : queue ? <Empty icon="ok" title="Nothing waits">No submission waits for confirmation.</Empty> : <Empty icon="unknown" title="Asking the node" />}
      />
    </Card>
  );
}

function Dead() {
  const { data, failure, again } = useApi('dead-letters?limit=200', 3_000);
  const rows = useMemo(() => (data?.deadLetters ?? []).filter((row) => !leaving.value.has(row.hash)), [data, leaving.value]);
  const groups = useMemo(() => {
    const sums = new Map<string, number>();
    rows.forEach((row) => sums.set(row.reason, (sums.get(row.reason) ?? 0) + 1));
    return [...sums].sort((a, b) => b[1] - a[1]).slice(0, 6);
  }, [rows]);
  const some = rows.filter((row) => chosen.value.has(row.hash));
  const total = data?.total ?? 0;
  const hashesOf = (letters: DeadLetter[]) => letters.map((row) => row.hash).filter((hash) => !leaving.peek().has(hash));
  const actOnChosen = (action: typeof retry) => attempt(async () => action(hashesOf(some.length ? some : [...rows, ...(await lettersAfter(data?.next))]), again));
  const retryWith = (reason: string) => attempt(async () => retry(hashesOf([...rows, ...(await lettersAfter(data?.next))].filter((row) => row.reason === reason)), again));
  const which = some.length ? `${some.length} chosen` : 'all';
  return (
    <Card
      flush
      title="Dead letters"
      aside={
        rows.length > 0 && (
          <div class="buttons">
            <button type="button" class="button" onClick={() => void actOnChosen(retry)}>
              <Icon name="retry" size={16} /> Retry {which}
            </button>
            <button type="button" class="button" onClick={() => void attempt(async () => (await download('dead-letters/export?reason=', 'dead-letters.jsonl'), 'Exported, one line of JSON each.'))}>
              <Icon name="save" size={16} /> Export
            </button>
            <button type="button" class="button" onClick={() => void actOnChosen(discard)}>
              <Icon name="remove" size={16} /> Discard {which}
            </button>
          </div>
        )
      }
    >
      {groups.length > 0 && (
        <ul class="groups">
          {groups.map(([reason, sum]) => (
            <li key={reason}>
              <strong>{count(sum)} ×</strong> <span class="wrap">{reason}</span>
              <button type="button" class="link-button" onClick={() => void retryWith(reason)}>
                Retry these
              </button>
            </li>
          ))}
        </ul>
      )}
      <Table
        label="Dead letters"
        columns={DEAD}
        rows={rows}
        id={(row) => row.hash}
        empty={failure ? <Empty icon="bad" title={failure} /> : data ? <Empty icon="ok" title="No dead letters">A transaction becomes a dead letter if no connected peer takes it in five attempts.</Empty> : <Empty icon="unknown" title="Asking the node" />}
      />
      {total > rows.length && rows.length >= 200 && <p class="foot">The first 200 of {count(total)} are shown; actions on all affect all {count(total)}.</p>}
    </Card>
  );
}

export function QueuePage() {
  const status = now.value?.status;
  const { data: queue, failure } = useApi('queue?limit=200', 2_000);
  // Entries that a peer has stored do not count against the capacity.
  const copied = queue?.copied ?? 0;
  const share = queue ? (queue.waiting - copied) / queue.capacity : 0;
  // The newest entries are omitted: they appear and vanish within seconds.
  const rows = useMemo(() => (queue?.entries ?? []).filter((row) => nodeTime.peek() - row.acceptedAt >= YOUNG_MILLIS), [queue]);
  const waiting = queue ? queue.waiting - (queue.entries.length - rows.length) : 0;
  const whole = !queue || queue.waiting <= queue.entries.length;
  const inFlight = whole ? rows.filter((row) => row.stage !== 'queued').length : queue.inFlight;
  const oldest = rows[0]?.acceptedAt;
  return (
    <>
      <h1 class="unseen">Outbox and dead letters</h1>
      {queue && (
        <div class="tiles">
          <Tile label="Waiting transactions" value={<>{count(waiting)} <small>of {count(queue.capacity + copied)}</small></>} note={share >= 0.8 ? 'nearly full; a full outbox refuses submissions' : 'a full outbox refuses submissions'} tone={share >= 0.8 ? 'warn' : undefined} />
          <Tile label="Transactions in flight" value={count(inFlight)} note="offered to peers, not acknowledged" />
          <Tile label="Oldest" value={oldest ? span(nodeTime.value - oldest) : '–'} note={oldest ? 'since its acceptance' : 'nothing waits'} />
          <Tile label="Size" value={bytes(queue.bytes)} note="waiting transactions and dead letters" />
        </div>
      )}
      {status?.draining && <p class="banner warn">The node is draining: it refuses submissions and stops when nothing waits.</p>}
      <Tabs
        label="Which"
        chosen={tab.value}
        choose={(id) => (tab.value = id)}
        tabs={[
          { id: 'queued', text: 'Waiting', count: queue && waiting },
          { id: 'dead', text: 'Dead letters', count: queue?.deadLetters },
        ]}
      />
      {tab.value === 'queued' ? <Waiting queue={queue} rows={rows} failure={failure} /> : <Dead />}
      <Flow />
    </>
  );
}
