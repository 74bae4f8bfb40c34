import { useMemo, useState } from 'preact/hooks';
import type { ValueTable } from '../api';
import { bytes, count, plural } from '../format';
import { type Body, oneLine, previewOf, visible } from '../payload';
import { kept } from '../router';
import { api } from '../session';
import { Card, Empty, Pending } from '../ui/bits';
import { Pager, SearchField } from '../ui/browse';
import { type Column, Table } from '../ui/table';
import { useLoaded } from '../ui/use-loaded';
import { Payload } from './content';

const PAGE_KEYS = 50;

const search = kept<string>('values', 'key', '');

interface Row extends Body {
  key: string;
}

function rowOf([key, value]: [string, string | { data: string }]): Row {
  if (typeof value === 'string') {
    return { key, size: new Blob([value]).size, ...previewOf({ text: value }) };
  }
  return { key, size: Math.floor((value.data.replace(/=+$/, '').length * 3) / 4), ...previewOf(value) };
}

function columns(pick: (key: string) => void): Column<Row>[] {
  return [
    {
      id: 'key',
      title: 'Key',
      cell: ({ key }) => (
        <button type="button" class="link-button row-button cut" title={key} onClick={() => pick(key)}>
          <bdi>{visible(key)}</bdi>
        </button>
      ),
    },
    { id: 'value', title: 'Value', cell: (row) => <bdi class="cut">{oneLine(row, 'auto')}</bdi> },
    { id: 'size', title: 'Size', width: '96px', end: true, wide: true, cell: (row) => bytes(row.size) },
  ];
}

/** Pages through the keys of a table, finds them by their start, and shows the chosen one's value. */
export function TableKeys({ table }: { table: ValueTable }) {
  const prefix = search.value;
  const [page, setPage] = useState({ prefix, from: '' });
  const [picked, setPicked] = useState('');
  const from = page.prefix === prefix ? page.from : '';
  const query = new URLSearchParams({ origin: table.origin.id, prefix, from, limit: String(PAGE_KEYS) }).toString();
  const load = async () => {
    const { values, next, keys } = await api('GET', `values/${table.topic}?${query}`);
    // An object lists the keys that are numbers first.
    const entries = Object.entries(values).sort(([a], [b]) => (a < b ? -1 : 1));
    return { rows: entries.map(rowOf), next, keys, query };
  };
  const loaded = useLoaded(load, [query, table.version, table.complete, table.bytes].join());
  const data = loaded.data?.query === query ? loaded.data : undefined;
  const shown = useMemo(() => columns(setPicked), []);
  const chosen = data?.rows.find(({ key }) => key === picked) ?? data?.rows.find(({ key }) => key === prefix);
  return (
    <Card flush title={<span class="wrap">Keys of {table.topic}</span>}>
      <div class="bar">
        <SearchField text={search} label="Find keys" placeholder="Key, or its start" />
      </div>
      {data && loaded.failure && <p class="banner warn">These values may be outdated: {loaded.failure}</p>}
      {chosen && (
        <div class="message">
          <bdi class="wrap">{visible(chosen.key)}</bdi>
          <Payload key={chosen.key} body={chosen} format="auto" />
        </div>
      )}
      <Table
        label="Keys and values"
        columns={shown}
        rows={data?.rows ?? []}
        id={(row) => row.key}
        chosen={chosen?.key}
        onChoose={(row) => setPicked(row.key)}
        empty={data ? <Empty icon="search" title={prefix ? 'No key begins with that' : 'No keys'} /> : <Pending failure={loaded.failure} />}
      />
      {data && (
        <Pager
          text={`This page has ${count(data.rows.length)} of ${plural(data.keys, 'key')}.`}
          first={from ? () => setPage({ prefix, from: '' }) : undefined}
          next={data.next ? () => setPage({ prefix, from: data.next ?? '' }) : undefined}
        />
      )}
    </Card>
  );
}
