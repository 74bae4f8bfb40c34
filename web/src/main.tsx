import { render } from 'preact';
import { prefixLinks } from './links';
import { follow } from './live';
import { ConfigPage } from './pages/config';
import { EventsPage } from './pages/events';
import { OverviewPage } from './pages/overview';
import { PeerPage } from './pages/peer';
import { QueuePage } from './pages/queue';
import { TargetsPage } from './pages/scoreboard';
import { SignIn } from './pages/sign-in';
import { StoragePage } from './pages/storage';
import { SubscribersPage } from './pages/subscribers';
import { TopicPage } from './pages/topic';
import { TopicsPage } from './pages/topics';
import { TopologyPage } from './pages/topology';
import { TransactionsPage } from './pages/transactions';
import { ValuesPage } from './pages/values';
import { listen, route } from './router';
import { key, useLink } from './session';
import './style.css';
import './members.css';
import './topics.css';
import { followTheme } from './theme';
import { Card, Empty } from './ui/bits';
import { followVerdict, Shell } from './ui/shell';

function Page() {
  const [page, of] = route.value;
  switch (page) {
    case 'transactions':
      return <TransactionsPage hash={of} />;
    case 'topology':
      return <TopologyPage />;
    case 'outbox':
      return <QueuePage />;
    case 'topics':
      return of ? <TopicPage name={of} /> : <TopicsPage />;
    case 'values':
      return <ValuesPage />;
    case 'subscribers':
      return <SubscribersPage />;
    case 'storage':
      return <StoragePage />;
    case 'targets':
      return <TargetsPage />;
    case 'events':
      return <EventsPage sequence={of} />;
    case 'config':
      return <ConfigPage />;
    case 'peers':
      return of ? <PeerPage id={of} /> : <OverviewPage />;
    default:
      return (
        <Card>
          <Empty icon="unknown" title={`Page '${page ?? ''}' does not exist`}>
            <a href="/admin/peers">Overview</a>
          </Empty>
        </Card>
      );
  }
}

function App() {
  return key.value ? (
    <Shell>
      <Page />
    </Shell>
  ) : (
    <SignIn />
  );
}

prefixLinks();
followTheme();
listen();
await useLink();
// Opening a sign-in link in a tab with this page only changes the fragment of the address.
addEventListener('hashchange', () => void useLink());
follow();
followVerdict();
const root = document.getElementById('app');
if (root) {
  render(<App />, root);
}
