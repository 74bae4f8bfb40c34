import { ago, count, exact, NONE, plural, rate, span, unitOf } from '../format';
import { nodeTime } from '../live';
import type { Subscriber } from '../api';
import { Card, Chip, Empty, Pending, type Tone } from '../ui/bits';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { Rejections } from './rejections';
import { Stuck } from './stuck';
import { resume, rewind } from './subscriber-actions';

/** States in the order of the list, problems first. */
const STATES: Record<Subscriber['state'], { tone: Tone; word: string; rank: number }> = {
  suspended: { tone: 'bad', word: 'Suspended', rank: 0 },
  stuck: { tone: 'warn', word: 'Stuck', rank: 1 },
  disconnected: { tone: 'idle', word: 'Disconnected', rank: 2 },
  connected: { tone: 'ok', word: 'Connected', rank: 3 },
};

/** Each card loads an item. The next stuck subscribers get their cards when these have moved on. */
const MAX_STUCK = 10;

/** A subscriber that is not shared has one worker while it is connected. */
function workers(row: Subscriber): number {
  return row.workers || (row.streaming ? 1 : 0);
}

function State({ row }: { row: Subscriber }) {
  return (
    <>
      <Chip tone={STATES[row.state].tone}>{STATES[row.state].word}</Chip>
      <div class="below muted cut">{plural(row.behind, unitOf(row))} behind</div>
    </>
  );
}

const COLUMNS: Column<Subscriber>[] = [
  {
    id: 'name',
    title: 'Subscriber',
    by: (row) => row.name,
    cell: (row) => (
      <>
        <span class="peer-name cut" title={row.name}>
          {row.name}
        </span>
        {row.topics.length > 0 && (
          <div class="subscriber-topics muted cut" title={row.topics.join(', ')}>
            reads {row.topics.join(', ')}
          </div>
        )}
      </>
    ),
  },
  { id: 'state', title: 'State', width: '140px', by: (row) => STATES[row.state].rank, cell: (row) => <State row={row} /> },
  { id: 'behind', title: 'Behind', width: '140px', end: true, wide: true, by: (row) => row.behind, cell: (row) => plural(row.behind, unitOf(row)) },
  { id: 'waiting', title: 'Waiting for', width: '104px', end: true, wide: true, by: (row) => row.waitingMillis, cell: (row) => (row.behind > 0 ? span(row.waitingMillis) : NONE) },
  { id: 'rate', title: 'Rate', width: '72px', end: true, wide: true, by: (row) => row.perSecond, cell: (row) => `${rate(row.perSecond)}/s` },
  { id: 'workers', title: 'Workers', width: '84px', end: true, roomy: true, by: workers, cell: (row) => count(workers(row)) },
  { id: 'flight', title: 'In flight', width: '84px', end: true, roomy: true, by: (row) => row.unacknowledged, cell: (row) => count(row.unacknowledged) },
  {
    id: 'seen',
    title: 'Last seen',
    width: '92px',
    end: true,
    roomy: true,
    by: (row) => row.lastSeen,
    cell: (row) => <time title={exact(row.lastSeen)}>{row.streaming ? 'now' : ago(row.lastSeen, nodeTime.value)}</time>,
  },
  {
    id: 'actions',
    title: 'Actions',
    width: '78px',
    end: true,
    hiddenTitle: true,
    cell: (row) => (
      <button type="button" class="link-button" aria-label={`Rewind ${row.name}`} onClick={() => rewind(row)}>
        Rewind
      </button>
    ),
  },
];

/** Lists the applications that read from this node under a name. */
export function SubscribersPage() {
  const { data, failure, again } = useApi('subscribers', 2_000);
  const rows = data?.subscribers ?? [];
  return (
    <>
      <h1 class="unseen">Subscribers</h1>
      <Card flush title="Subscribers" aside={<span class="muted">Rates are acknowledgements over the last ten seconds.</span>}>
        <Table
          label="Subscribers"
          columns={COLUMNS}
          rows={rows}
          id={(row) => row.name}
          sort={{ by: 'state', down: false }}
          empty={
            data ? (
              <Empty icon="subscribers" title="No subscribers">
                An application appears here when it subscribes under a name.
              </Empty>
            ) : (
              <Pending failure={failure} />
            )
          }
        />
      </Card>
      {rows
        .filter((row) => row.state === 'stuck' || (row.failure && row.failure.sequence === row.next?.sequence))
        .slice(0, MAX_STUCK)
        .map((row) => row.next && <Stuck key={row.name} subscriber={row} next={row.next} again={again} />)}
      {rows
        .filter((row) => row.suspended)
        .map((row) => (
          <Card key={row.name} title={`${row.name} is suspended, because it has missed ${unitOf(row)}s`}>
            <button type="button" class="button" onClick={() => resume(row, again)}>
              Resume
            </button>
          </Card>
        ))}
      <Rejections subscribers={rows} again={again} />
    </>
  );
}
