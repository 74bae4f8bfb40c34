import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { bytes, exact, plural, when } from '../format';
import { nodeTime, now } from '../live';
import { PeerName } from '../names';
import { visible } from '../payload';
import { go } from '../router';
import { api } from '../session';
import type { StoredTransaction } from '../api';
import { Card, Empty, Pending } from '../ui/bits';
import { BrowseBar, browsing, hashPrefix, Pager, repeats, useBrowsing } from '../ui/browse';
import { Identicon } from '../ui/icons';
import { type Column, Table } from '../ui/table';
import { useLoaded } from '../ui/use-loaded';
import { Transaction } from './transaction';
import { envelopeText, RowId } from './envelope';
import { MessageSearch } from './message-search';

/** The newest transactions are loaded again whenever one is added, so there are fewer of them than on a page. */
const NEWEST = 100;
const PAGE = 1_000;

/** The list shows this much of each transaction. */
const PREVIEW_BYTES = 256;

const choices = browsing('transactions');

function Start({ row: { envelope, messages, text, data } }: { row: StoredTransaction }) {
  if (messages) {
    return (
      <>
        <bdi class="cut">{visible(messages.text ?? 'binary')}</bdi>
        <div class="second-line muted cut">{envelopeText(messages)}</div>
      </>
    );
  }
  return envelope || text === undefined ? <span class="muted cut">{envelope ? 'an envelope whose messages are not delivered' : data === undefined ? 'pruned' : 'binary'}</span> : <bdi class="cut">{visible(text)}</bdi>;
}

const TIME: Column<StoredTransaction> = { id: 'at', title: 'Received', width: '122px', wide: true, cell: (row) => <time title={exact(row.receivedAt)}>{when(row.receivedAt, nodeTime.peek())}</time> };
const ID: Column<StoredTransaction> = { id: 'hash', title: 'ID', width: '116px', cell: (row) => <><RowId row={row} /><div class="below muted">{TIME.cell(row)}</div></> };

/** Beside the details of a transaction, the list has room for these columns only. */
const FEW_COLUMNS: Column<StoredTransaction>[] = [TIME, ID, { id: 'content', title: 'Content', cell: (row) => <Start row={row} /> }];

const COLUMNS: Column<StoredTransaction>[] = [
  ...FEW_COLUMNS,
  { id: 'size', title: 'Size', width: '90px', end: true, wide: true, by: (row) => row.size, cell: (row) => bytes(row.size) },
  {
    id: 'via',
    title: 'Via',
    width: '170px',
    wide: true,
    by: (row) => row.from || '0',
    cell: (row) =>
      row.from ? (
        <a class="peer-link stacked" href={`/admin/peers/${row.from}`} title={row.from}>
          <Identicon id={row.from} size={20} />
          <PeerName id={row.from} />
        </a>
      ) : (
        <span class="tag own">submitted here</span>
      ),
  },
];

async function read(range: string): Promise<StoredTransaction[]> {
  return (await api('GET', `transactions?${range}&bodies=true&bodyBytes=${PREVIEW_BYTES}`)).transactions;
}

function Rows({ rows, chosen, empty }: { rows: StoredTransaction[]; chosen: string | undefined; empty: ComponentChildren }) {
  return <Table label="Transactions" columns={chosen ? FEW_COLUMNS : COLUMNS} rows={rows} id={(row) => row.hash} chosen={chosen} onChoose={(row) => go(`/admin/transactions/${row.hash}`)} empty={empty} />;
}

/** Lists the stored messages and transactions that match a search, the newest first. */
function Found({ wanted, chosen }: { wanted: string; chosen: string | undefined }) {
  const [page, setPage] = useState({ wanted, before: 0 });
  const before = page.wanted === wanted ? page.before : 0;
  const query = `${new URLSearchParams({ q: wanted })}&limit=${NEWEST}${before ? `&before=${before}` : ''}`;
  const load = async () => {
    const { transactions, next } = await api('GET', `transactions?${query}&bodies=true&bodyBytes=${PREVIEW_BYTES}`);
    const prefix = hashPrefix(wanted);
    // A look-up by hash reads no content, so it reaches further back. It also finds envelopes.
    const byHash = prefix && !before ? await read(`prefix=${prefix}`).catch(() => []) : [];
    return { rows: [...new Map([...byHash, ...transactions].map((row) => [row.hash, row])).values()], next, query };
  };
  const loaded = useLoaded(load, `${query} ${repeats.value}`);
  const data = loaded.data?.query === query ? loaded.data : undefined;
  const found = plural(data?.rows.length ?? 0, data?.rows.some((row) => row.envelope) ? 'transaction' : 'plain transaction');
  return (
    <>
      <MessageSearch wanted={wanted} quiet={!data || data.rows.length > 0} />
      {data ? data.rows.length > 0 && <Rows rows={data.rows} chosen={chosen} empty={null} /> : <Pending failure={loaded.failure} />}
      {data && (
        <Pager
          text={data.next || before ? `This page has ${found}.${data.next ? ' There may be older ones.' : ''}` : `The node found ${found}.`}
          first={before ? () => setPage({ wanted, before: 0 }) : undefined}
          next={data.next ? () => setPage({ wanted, before: data.next }) : undefined}
        />
      )}
    </>
  );
}

function Listed({ chosen }: { chosen: string | undefined }) {
  const { start } = useBrowsing(choices);
  const [page, setPage] = useState({ start, after: 0 });
  const after = page.start === start ? page.after : 0;
  const newest = now.value?.status.lastSequence ?? 0;
  const range = start === undefined ? '' : `${after ? `after=${after}` : `since=${start}`}&limit=${PAGE}`;
  const { data, failure } = useLoaded(() => (range ? read(range) : read(`last=${NEWEST}`).then((rows) => rows.reverse())), range || String(newest));
  const last = data?.at(-1)?.sequence ?? newest;
  return (
    <>
      {data && failure && <p class="banner warn">This list may be outdated: {failure}</p>}
      <Rows key={range} rows={data ?? []} chosen={chosen} empty={data ? <Empty icon="transactions" title={range ? 'No transactions since then' : 'No transactions'} /> : <Pending failure={failure} />} />
      {data && (data.length > 0 || after > 0) && (
        <Pager
          text={`This list has ${plural(data.length, 'transaction')}, ${range ? 'oldest' : 'newest'} first.${!range && data.length === NEWEST ? ' Choose another start for older ones.' : ''}`}
          first={after ? () => setPage({ start, after: 0 }) : undefined}
          next={range && last < newest ? () => setPage({ start, after: last }) : undefined}
        />
      )}
    </>
  );
}

function List({ chosen }: { chosen: string | undefined }) {
  const wanted = choices.search.value.trim();
  return (
    <Card title="Transactions" flush>
      <BrowseBar choices={choices} what="transactions" withStart={!wanted} />
      {wanted ? <Found wanted={wanted} chosen={chosen} /> : <Listed chosen={chosen} />}
    </Card>
  );
}

/** Lists the stored transactions, and shows the one whose hash begins as given. */
export function TransactionsPage({ hash }: { hash: string | undefined }) {
  return (
    <>
      <h1 class="unseen">Transactions</h1>
      <div class={hash ? 'split detail' : ''}>
        <List chosen={hash} />
        {hash && <Transaction key={hash} prefix={hash} />}
      </div>
    </>
  );
}
