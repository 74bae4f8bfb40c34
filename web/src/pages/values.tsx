import { useState } from 'preact/hooks';
import type { ValueTable } from '../api';
import { word } from '../commands';
import { ago, bytes, count, exact, plural } from '../format';
import { nodeTime } from '../live';
import { kept } from '../router';
import { AsCommand, Card, Chip, Pending } from '../ui/bits';
import { Pager } from '../ui/browse';
import { Icon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useApi } from '../ui/use-api';
import { originName } from './message';

const after = kept<string>('values', 'after', '');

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
        <span class="peer-name cut" title={row.topic}>
          {row.topic}
        </span>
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
  { id: 'keys', title: 'Keys', width: '96px', end: true, wide: true, by: (row) => row.keys, cell: (row) => count(row.keys) },
  { id: 'size', title: 'Size', width: '96px', end: true, roomy: true, by: (row) => row.bytes, cell: (row) => bytes(row.bytes) },
  { id: 'confirmed', title: 'Confirmed', width: '140px', end: true, wide: true, by: (row) => row.confirmedAt, cell: (row) => <time title={exact(row.confirmedAt)}>{ago(row.confirmedAt, nodeTime.value)}</time> },
  { id: 'state', title: 'State', width: '150px', by: (row) => (row.complete ? row.role : ''), cell: (row) => <State row={row} /> },
];

function NoTables({ patterns }: { patterns: string[] }) {
  const [first] = patterns;
  return (
    <div class="empty">
      <Icon name="values" size={28} />
      <p class="empty-title">{first ? 'No tables yet' : 'This node keeps no tables of values'}</p>
      {first ? (
        <>
          <p class="wrap">A table appears here when its owner's first snapshot in {patterns.join(', ')} reaches this node.</p>
          <AsCommand command={`sorcha-peer values replace ${word(first.replace('*', 'prices'))} prices.csv`} label="To publish one" />
        </>
      ) : (
        <p>
          A table gives every site the latest value of each key, such as prices or set-points. Name its topic in the setting <code>Topics.Values</code>, or start the node with <code>--values TOPIC</code>.
        </p>
      )}
    </div>
  );
}

function Advice({ row }: { row: ValueTable }) {
  const { id, name, standing } = row.origin;
  // A removed member's name may belong to another one by now.
  const origin = row.role === 'reader' ? ` --origin ${standing === 'member' && /^[\w.-]+$/.test(name) ? name : word(id)}` : '';
  return (
    <>
      {!row.complete && <p class="banner warn wrap">{row.topic} is incomplete: keys may be missing or outdated until this node stores its next snapshot.</p>}
      {row.role === 'paused' && (
        <p class="banner warn wrap">
          This node does not publish {row.topic} until you have checked its values. The <a href="/admin/peers">Overview</a> has the command that resumes it.
        </p>
      )}
      <AsCommand command={`sorcha-peer values list ${word(row.topic)}${origin}${row.complete ? '' : ' --allow-incomplete'}`} label="To see its values" />
    </>
  );
}

/** Lists the tables of values that this node keeps. */
export function ValuesPage() {
  const [picked, setPicked] = useState('');
  const { data, failure } = useApi(`values?after=${encodeURIComponent(after.value)}`, 2_000);
  const { tables = [], patterns = [], next } = data ?? {};
  const chosen = tables.find((row) => idOf(row) === picked) ?? tables.find((row) => !row.complete || row.role === 'paused') ?? tables[0];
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
          onChoose={(row) => setPicked(idOf(row))}
          empty={data ? <NoTables patterns={patterns} /> : <Pending failure={failure} />}
        />
        {(next || after.value) && <Pager text={`This page has ${plural(tables.length, 'table')}.`} first={after.value ? () => (after.value = '') : undefined} next={next ? () => (after.value = next) : undefined} />}
      </Card>
      {chosen && <Advice row={chosen} />}
    </>
  );
}
