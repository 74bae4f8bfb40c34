import type { ValueTable } from '../api';
import { word } from '../commands';
import { ago, bytes, count, exact, plural } from '../format';
import { nodeTime, now } from '../live';
import { kept } from '../router';
import { AsCommand, Card, Chip, Empty, Pending } from '../ui/bits';
import { Pager } from '../ui/browse';
import { Icon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { originName } from './message';
import { PublishExample } from './publish-example';
import { TableKeys } from './table-keys';
import { TableSites } from './table-sites';

const after = kept<string>('values', 'after', '');
const picked = kept<string>('values', 'table', '');

const idOf = (row: ValueTable) => `${row.topic},${row.origin.id}`;

function ownerOf({ origin, role }: ValueTable): string {
  const note = role !== 'reader' ? ' (this node)' : origin.standing === 'removed' ? ' (removed)' : '';
  return originName(origin) + note;
}

/** An incomplete table says so even if it is paused too. */
function State({ row }: { row: ValueTable }) {
  if (!row.complete) {
    return <Chip tone="warn">Incomplete</Chip>;
  }
  return row.role === 'paused' ? <Chip tone="warn" icon="pause">Paused</Chip> : <Chip tone="ok">Complete</Chip>;
}

const COLUMNS: Column<ValueTable>[] = [
  {
    id: 'topic',
    title: 'Topic',
    by: (row) => row.topic,
    cell: (row) => (
      <>
        <button type="button" class="link-button row-button peer-name cut" title={row.topic} onClick={() => (picked.value = idOf(row))}>
          {row.topic}
        </button>
        <div class="below muted cut">
          {ago(row.confirmedAt, nodeTime.value)}, <bdi>{ownerOf(row)}</bdi>
        </div>
      </>
    ),
  },
  {
    id: 'owner',
    title: 'Owner',
    wide: true,
    by: ownerOf,
    cell: (row) => (
      <bdi class="cut" title={row.origin.id}>
        {ownerOf(row)}
      </bdi>
    ),
  },
  { id: 'version', title: 'Version', width: '150px', end: true, roomy: true, by: (row) => row.version, cell: (row) => row.version },
  { id: 'keys', title: 'Keys', width: '96px', end: true, wide: true, by: (row) => row.keys, cell: (row) => count(row.keys) },
  { id: 'size', title: 'Size', width: '96px', end: true, roomy: true, by: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
  { id: 'confirmed', title: 'Confirmed', width: '140px', end: true, wide: true, by: (row) => row.confirmedAt, cell: (row) => <time title={exact(row.confirmedAt)}>{ago(row.confirmedAt, nodeTime.value)}</time> },
  { id: 'state', title: 'State', width: '150px', by: (row) => (row.complete ? row.role : ''), cell: (row) => <State row={row} /> },
];

function NoTables({ patterns, unreceived }: { patterns: string[]; unreceived: string[] }) {
  const awaited = patterns.filter((pattern) => !unreceived.includes(pattern));
  const [first] = awaited;
  if (!first && unreceived.length > 0) {
    return <Empty icon="values" title="No tables" />;
  }
  return (
    <div class="empty">
      <Icon name="values" size={28} />
      <p class="empty-title">{first ? 'No tables yet' : 'This node keeps no tables of values'}</p>
      {first ? (
        <>
          <p class="wrap">A table appears here when its owner's first snapshot in {awaited.join(', ')} reaches this node.</p>
          <PublishExample patterns={awaited} name="prices" command={(topic) => `sorcha-peer values replace ${topic} prices.csv`} />
        </>
      ) : (
        <p>
          A table gives every site the latest value of each key, such as prices or set-points. Name its topic in the setting <code>Topics.Values</code>, or start the node with <code>--values TOPIC</code>.
        </p>
      )}
    </div>
  );
}

function NoRight({ patterns }: { patterns: string[] }) {
  return (
    <>
      <p class="banner warn wrap">This leaf has no right to receive {patterns.join(', ')}, so no such table will reach it.</p>
      <AsCommand command={`sorcha-peer network rights ${word(now.value?.status.memberName ?? '')} --add-receive ${word(patterns.join(','))}`} label="To grant it, on the authority" elsewhere />
    </>
  );
}

function ListCommand({ row }: { row: ValueTable }) {
  const { id, name, standing } = row.origin;
  // A removed member's name may belong to another one by now.
  const origin = row.role === 'reader' ? ` --origin ${standing === 'member' && /^[\w.-]+$/.test(name) ? name : word(id)}` : '';
  return <AsCommand command={`sorcha-peer values list ${word(row.topic)}${origin}${row.complete ? '' : ' --allow-incomplete'}`} label="To list its values" />;
}

function Warnings({ row }: { row: ValueTable }) {
  return (
    <>
      {!row.complete && <p class="banner warn wrap">{row.topic} is incomplete: keys may be missing or outdated until this node stores its next snapshot.</p>}
      {row.role === 'paused' && (
        <p class="banner warn wrap">
          This node does not publish {row.topic} until you have checked its values. The <a href="/admin/peers">Overview</a> has the command that resumes it.
        </p>
      )}
    </>
  );
}

/** Lists the tables of values that this node keeps. */
export function ValuesPage() {
  const { data, failure } = useApi(`values?after=${encodeURIComponent(after.value)}`, 2_000);
  const { tables = [], patterns = [], unreceived = [], next } = data ?? {};
  const chosen = tables.find((row) => idOf(row) === picked.value) ?? tables.find((row) => !row.complete || row.role === 'paused') ?? tables[0];
  return (
    <>
      <h1 class="unseen">Values</h1>
      <Card flush title="Tables of values" aside={tables.length > 0 && <span class="muted">A complete table can still be old.</span>}>
        <Table
          label="Tables of values"
          columns={COLUMNS}
          rows={tables}
          id={idOf}
          sort={{ by: 'topic', down: false }}
          chosen={chosen && idOf(chosen)}
          onChoose={(row) => (picked.value = idOf(row))}
          empty={data ? <NoTables patterns={patterns} unreceived={unreceived} /> : <Pending failure={failure} />}
        />
        {(next || after.value) && <Pager text={`This page has ${plural(tables.length, 'table')}.`} first={after.value ? () => (after.value = '') : undefined} next={next ? () => (after.value = next) : undefined} />}
      </Card>
      {unreceived.length > 0 && !tables.some((row) => row.role !== 'reader') && <NoRight patterns={unreceived} />}
      {chosen && (
        <>
          <Warnings row={chosen} />
          <TableKeys key={idOf(chosen)} table={chosen} />
          {chosen.role !== 'reader' && <TableSites topic={chosen.topic} />}
          <ListCommand row={chosen} />
        </>
      )}
    </>
  );
}
