import { word } from '../commands';
import { count, plural, span } from '../format';
import { api } from '../session';
import type { Wait } from '../api';
import { attempt, Card, confirm } from '../ui/bits';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { originName } from './message';

const MAX_WAITS = 20;

function awaited({ lacking, awaitsArchive }: Wait): string {
  const numbers = lacking.map(({ first, last }) => (first === last ? first : `${first}-${last}`)).join(', ');
  return `${numbers ? `number ${numbers}` : 'earlier messages'}${awaitsArchive ? ' from an archive' : ''}`;
}

function release(wait: Wait, through: number, done: () => void): void {
  confirm({
    title: `Release ${plural(wait.messages, 'message')}?`,
    text: (
      <p class="wrap">
        The node stops waiting for the earlier messages of {originName(wait.origin)} in {wait.topic}. Readers see them as missing, and as late if they still arrive. This cannot be undone.
      </p>
    ),
    command: `sorcha-peer topics release ${word(wait.topic)} --origin ${word(wait.origin.name || wait.origin.id)}`,
    action: 'Release',
    act: () =>
      attempt(async () => {
        const { messages } = await api('POST', 'topics/release', { topics: wait.topic, origin: wait.origin.id, through });
        done();
        return `The node has released ${plural(Math.min(messages, wait.messages), 'message')}.`;
      }),
  });
}

const COLUMNS: Column<Wait>[] = [
  {
    id: 'topic',
    title: 'Topic',
    cell: (row) => (
      <>
        <span class="peer-name cut" title={row.topic}>
          {row.topic}
        </span>
        <div class="below muted cut">
          {originName(row.origin)}, {awaited(row)}
        </div>
      </>
    ),
  },
  { id: 'origin', title: 'Origin', wide: true, cell: (row) => <span class="cut">{originName(row.origin)}</span> },
  { id: 'lacking', title: 'Waits for', wide: true, cell: (row) => <span class="cut" title={awaited(row)}>{awaited(row)}</span> },
  { id: 'messages', title: 'Messages', width: '108px', end: true, wide: true, cell: (row) => count(row.messages) },
  { id: 'stalled', title: 'Stalled', width: '96px', end: true, cell: (row) => span(row.stalledMillis) },
];

/** Lists the longest waits for earlier messages, each with a button that ends it. */
export function Waits({ topics }: { topics: string }) {
  const { data, again } = useApi(`topics/waiting?topics=${encodeURIComponent(topics)}&limit=${MAX_WAITS}`, 2_000);
  const action: Column<Wait> = {
    id: 'action',
    title: 'Action',
    hiddenTitle: true,
    width: '112px',
    end: true,
    cell: (row) => (
      <button type="button" class="button" onClick={() => release(row, data?.through ?? 0, again)}>
        Release
      </button>
    ),
  };
  return data?.waits.length ? (
    <Card flush title="Waiting messages" aside={data.truncated && <span class="muted">These are the {MAX_WAITS} longest waits.</span>}>
      <Table label="Waiting messages" columns={[...COLUMNS, action]} rows={data.waits} id={(row) => `${row.origin.id} ${row.topic}`} empty={null} />
    </Card>
  ) : null;
}
