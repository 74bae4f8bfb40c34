import { ago, exact, until } from '../format';
import { everyPeer, nodeTime } from '../live';
import { PeerLink } from '../names';
import { isRemoved } from '../removal';
import type { Network } from '../api';
import { AsCommand, Card, Pending } from '../ui/bits';
import { useApi } from '../ui/use-api';

/** Events of operators who changed the network on this node. */
const CHANGES = '/admin/events?kind=action&filter=network';

/** Describes the nodes that this one accepts. */
function trust({ trust, name, self }: Network): string {
  switch (trust) {
    case 'ca':
      return self ? 'members only' : 'nodes with a certificate of a trusted authority';
    case 'list':
      return 'nodes in the list of allowed peers';
    case 'open':
      return self ? 'members, and nodes without a certificate' : name ? 'nodes that name the same network' : 'all nodes';
  }
}

/** Shows the network that this node belongs to, and its certificate. */
export function NetworkFacts() {
  const { data, failure } = useApi('network', 3_000);
  if (!data) {
    return (
      <Card>
        <Pending failure={failure} />
      </Card>
    );
  }
  return data.trust === 'open' && !data.name && !data.self ? (
    <OpenNetwork />
  ) : (
    <>
      <Facts network={data} />
      {data.self && data.trust === 'open' && <Strangers network={data} />}
    </>
  );
}

function OpenNetwork() {
  return (
    <Card title="Network">
      <p class="lead">This network is open: any node can join it. To start a private one, stop this node, run the command, and start the node again. With --open it still accepts its present peers.</p>
      <AsCommand command="sorcha-peer network create acme" label="To start a private network named acme" />
    </Card>
  );
}

function Facts({ network }: { network: Network }) {
  const { name, self, authority, issues, problem, rootUntil } = network;
  const time = nodeTime.value;
  return (
    <div class="pair network">
      <Card title="Network" aside={self && <a href={CHANGES}>Changes in the event log</a>}>
        <dl class="facts">
          <dt>Name</dt>
          <dd>{name || 'unnamed'}</dd>
          <dt>Accepts</dt>
          <dd>{trust(network)}</dd>
          {authority && (
            <>
              <dt>Authority</dt>
              <dd>{issues ? 'on this node' : <Authority {...authority} />}</dd>
            </>
          )}
          {rootUntil && (
            <>
              <dt>Root certificate</dt>
              <dd title={exact(rootUntil)}>{rootUntil < time ? `expired ${ago(rootUntil, time)}` : `expires ${until(rootUntil, time)}`}</dd>
            </>
          )}
        </dl>
      </Card>
      {self && (
        <Card title="Certificate of this node">
          <dl class="facts">
            <dt>Member</dt>
            <dd>{self.name}</dd>
            <dt>Role</dt>
            {isRemoved.value ? <dd class="wrong">none: this node was removed from the network</dd> : <dd>{self.role}</dd>}
            <dt>{self.until < time ? 'Expired' : 'Expires'}</dt>
            <dd title={exact(self.until)}>{self.until < time ? ago(self.until, time) : `${until(self.until, time)}; ${isRemoved.value ? 'members already refuse it' : 'the node renews its certificate automatically'}`}</dd>
            {problem && (
              <>
                <dt>Not renewed</dt>
                <dd class="wrong">{problem}</dd>
              </>
            )}
          </dl>
        </Card>
      )}
    </div>
  );
}

/** Names the node on which members are invited and removed. */
function Authority({ id, addresses }: { id: string; addresses: string[] }) {
  const at = everyPeer.value.get(id)?.address || addresses[0];
  return (
    <>
      <PeerLink id={id} />
      {at && <span class="muted"> {at}</span>}
    </>
  );
}

/** Shows connected peers that a private network would refuse. */
function Strangers({ network: { strangers } }: { network: Network }) {
  return (
    <Card title="Connected peers without a certificate">
      {strangers.length === 0 ? (
        <p>None: every connected peer is a member.</p>
      ) : (
        <ul class="groups">
          {strangers.map((peer) => (
            <li key={peer.id}>
              <PeerLink id={peer.id} /> <span class="muted">{peer.address}</span>
            </li>
          ))}
        </ul>
      )}
      <AsCommand command="sorcha-peer network close" label="To accept only members after the next start" />
    </Card>
  );
}
