# Alerts for Prometheus 2.42 or later. 'promtool check rules alerts.yml' and 'promtool test rules alerts-test.yml' check them.
# Adapt the thresholds to your network. docs/runbook.md has a row for each alert: what it means, where to look, what to do.
# 'sorcha-peer explain CODE' describes the finding in the label 'code'. No label names a peer or a transaction.
groups:
  - name: sorcha-peer
    rules:
      - alert: PeerNodeDown
        expr: >-
          up{job="sorcha-peer"} == 0
        for: 2m
        labels:
          severity: critical
          code: node.loop-silent
        annotations:
          summary: Node does not answer
          description: >-
            {{ $labels.instance }} has not answered Prometheus for 2 minutes.
          runbook: docs/runbook.md, row PeerNodeDown; or 'sorcha-peer explain node.loop-silent'
      - alert: PeerNodeOffline
        expr: >-
          peer_service_status{state="offline"} == 1
        for: 10m
        labels:
          severity: critical
          code: net.offline
        annotations:
          summary: Node reaches no peer
          description: >-
            {{ $labels.instance }} has reached no peer for 10 minutes. It keeps submissions on disk and receives nothing.
          runbook: docs/runbook.md, row PeerNodeOffline; or 'sorcha-peer explain net.offline'
      - alert: PeerNodeDegraded
        expr: >-
          peer_service_status{state="degraded"} == 1
        for: 30m
        labels:
          severity: warning
          code: net.degraded
        annotations:
          summary: Node has too few peers
          description: >-
            {{ $labels.instance }} has had fewer peers than wanted for 30 minutes.
          runbook: docs/runbook.md, row PeerNodeDegraded; or 'sorcha-peer explain net.degraded'
      - alert: PeerTransactionsDeadLettered
        expr: >-
          increase(transaction_dead_letters_total[15m]) > 0
        for: 0m
        labels:
          severity: critical
          code: dead-letters.present
        annotations:
          summary: Peers did not take submissions
          description: >-
            {{ $labels.instance }} gave up {{ $value | humanize }} submissions that no peer took. 'sorcha-peer dead' shows why.
          runbook: docs/runbook.md, row PeerTransactionsDeadLettered; or 'sorcha-peer explain dead-letters.present'
      - alert: PeerDistributionSlow
        expr: >-
          histogram_quantile(0.95, sum by (instance, le) (rate(transaction_arrival_latency_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
          code: queue.stuck
        annotations:
          summary: Transactions spread slowly
          description: >-
            On {{ $labels.instance }}, 1 of 20 copies of a submission takes {{ $value | humanizeDuration }} or more to its peer.
          runbook: docs/runbook.md, row PeerDistributionSlow; or 'sorcha-peer explain queue.stuck'
      - alert: PeerQueueStuck
        expr: >-
          transaction_queue_oldest_age_seconds > 900 and on (instance) peer_service_status{state="online"} == 1
        for: 5m
        labels:
          severity: warning
          code: queue.stuck
        annotations:
          summary: Submission waits too long
          description: >-
            On {{ $labels.instance }}, the oldest submission has waited for {{ $value | humanizeDuration }}, although the node is online.
          runbook: docs/runbook.md, row PeerQueueStuck; or 'sorcha-peer explain queue.stuck'
      - alert: PeerQueueNearlyFull
        expr: >-
          ((transaction_queue_size - transaction_queue_copied) or transaction_queue_size)
          / transaction_queue_capacity > 0.8
          or transaction_queue_bytes / transaction_queue_capacity_bytes > 0.8
        for: 5m
        labels:
          severity: critical
          code: queue.nearly-full
        annotations:
          summary: Outbox is nearly full
          description: >-
            The outbox of {{ $labels.instance }} is {{ $value | humanizePercentage }} full. At 100 % the node refuses submissions.
          runbook: docs/runbook.md, row PeerQueueNearlyFull; or 'sorcha-peer explain queue.nearly-full'
      - alert: PeerSubscriberLagging
        expr: >-
          subscriber_lag_seconds > 900
        for: 5m
        labels:
          severity: warning
          code: subscriber.lagging
        annotations:
          summary: Application or sink is behind
          description: >-
            On {{ $labels.instance }}, {{ $labels.subscriber }} has not acknowledged a transaction for {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md, row PeerSubscriberLagging; or 'sorcha-peer explain subscriber.lagging'
      - alert: PeerNetworkPartitionSuspected
        expr: >-
          network_partition_detected == 1
        for: 5m
        labels:
          severity: critical
          code: net.partition-suspected
        annotations:
          summary: Node may be cut off from a part of the network
          description: >-
            {{ $labels.instance }} sees signs of a partition. 'sorcha-peer health' names them.
          runbook: docs/runbook.md, row PeerNetworkPartitionSuspected; or 'sorcha-peer explain net.partition-suspected'
      - alert: PeerStorageFailing
        expr: >-
          store_failed == 1 or store_disk_low == 1
        for: 1m
        labels:
          severity: critical
          code: storage.failed
        annotations:
          summary: Node cannot write to its disk
          description: >-
            {{ $labels.instance }} refuses submissions: its disk is full or has failed.
          runbook: docs/runbook.md, row PeerStorageFailing; or 'sorcha-peer explain storage.failed'
      - alert: PeerStorageDamaged
        expr: >-
          store_damaged > 0
        for: 10m
        labels:
          severity: critical
          code: storage.damaged
        annotations:
          summary: Stored transactions are damaged
          description: >-
            {{ $labels.instance }} has {{ $value }} damaged transactions that no peer has restored.
          runbook: docs/runbook.md, row PeerStorageDamaged; or 'sorcha-peer explain storage.damaged'
      - alert: PeerDiscoveryStale
        expr: >-
          time() - last_successful_discovery_timestamp_seconds > 2700 and last_successful_discovery_timestamp_seconds > 0
        for: 5m
        labels:
          severity: warning
          code: discovery.stale
        annotations:
          summary: Peer discovery is stale
          description: >-
            No peer has sent {{ $labels.instance }} a list of peers for {{ $value | humanizeDuration }}.
          runbook: docs/runbook.md, row PeerDiscoveryStale; or 'sorcha-peer explain discovery.stale'
      - alert: PeerCertificateExpiring
        expr: >-
          peer_certificate_not_after_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
          code: cert.expiring
        annotations:
          summary: Certificate needs renewal
          description: >-
            The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. Replace the file of a configured certificate, which needs no restart. With invitations, check that the authority is running.
          runbook: docs/runbook.md, row PeerCertificateExpiring; or 'sorcha-peer explain cert.expiring'
      - alert: PeerDedupSaturated
        expr: >-
          store_filter_wrong_ratio > 0.01
        for: 10m
        labels:
          severity: info
          code: dedup.saturated
        annotations:
          summary: Duplicate filter is saturated
          description: >-
            The Bloom filter of {{ $labels.instance }} sends {{ $value | humanizePercentage }} of new IDs to the database in vain. No transaction is lost.
          runbook: docs/runbook.md, row PeerDedupSaturated; or 'sorcha-peer explain dedup.saturated'
      - alert: PeerMostlyOnFallback
        expr: >-
          sum by (instance) (peer_connections{protocol!="grpc_stream"}) / sum by (instance) (peer_connections) > 0.5
          and on (instance) health_finding{code="proto.fallback-majority"} == 1
        for: 30m
        labels:
          severity: info
          code: proto.fallback-majority
        annotations:
          summary: Most peers are on a fallback transport
          description: >-
            {{ $labels.instance }} reaches {{ $value | humanizePercentage }} of its peers without a stream, which is slower.
          runbook: docs/runbook.md, row PeerMostlyOnFallback; or 'sorcha-peer explain proto.fallback-majority'
      - alert: PeerUnreachableFromOutside
        expr: >-
          peer_externally_reachable == 0
        for: 30m
        labels:
          severity: info
          code: addr.unreachable
        annotations:
          summary: Peers cannot dial the node
          description: >-
            {{ $labels.instance }} takes part only over the links that it opens.
          runbook: docs/runbook.md, row PeerUnreachableFromOutside; or 'sorcha-peer explain addr.unreachable'
      - alert: PeerConnectionErrorsHigh
        expr: >-
          sum by (instance) (rate(connection_attempts_failed_total[10m])) / (sum by (instance) (rate(connection_attempts_total[10m])) > 0) > 0.3 and on (instance) peer_service_status{state="online"} == 0
        for: 15m
        labels:
          severity: warning
          code: net.degraded
        annotations:
          summary: Many dials fail
          description: >-
            {{ $labels.instance }} is not online, and {{ $value | humanizePercentage }} of its dials fail.
          runbook: docs/runbook.md, row PeerConnectionErrorsHigh; or 'sorcha-peer explain net.degraded'
      - alert: PeerFlooded
        expr: >-
          sum by (instance) (rate(announcements_ignored_total[5m])) + sum by (instance) (rate(peer_offences_total[5m])) > 10
        for: 10m
        labels:
          severity: warning
          code: limits.flood
        annotations:
          summary: Peers send too much
          description: >-
            {{ $labels.instance }} ignores {{ $value | humanize }} announcements and protocol violations per second. 'sorcha-peer events' names the peers.
          runbook: docs/runbook.md, row PeerFlooded; or 'sorcha-peer explain limits.flood'
      - alert: PeerClockSkewed
        expr: >-
          abs(peer_clock_offset_seconds) > 5
        for: 10m
        labels:
          severity: warning
          code: clock.skew
        annotations:
          summary: Clock is wrong
          description: >-
            The clock of {{ $labels.instance }} differs by {{ $value | humanizeDuration }} from the clocks of its peers.
          runbook: docs/runbook.md, row PeerClockSkewed; or 'sorcha-peer explain clock.skew'
      - alert: PeerRetentionFilling
        expr: >-
          max without (under) (health_finding{code="history.retention-filling"}) == 1
        for: 0m
        keep_firing_for: 5m
        labels:
          severity: warning
          code: history.retention-filling
        annotations:
          summary: A member may lose transactions
          description: >-
            What a member has not read takes at least half of the retention of {{ $labels.instance }}. 'sorcha-peer health' names the member.
          runbook: docs/runbook.md, row PeerRetentionFilling; or 'sorcha-peer explain history.retention-filling'
      # The last sample bridges a restart. Unlike keep_firing_for, it lets a dismissal end the alert at once.
      - alert: PeerTransactionsLost
        expr: >-
          max without (under) (last_over_time(health_finding{code="history.lost"}[5m])) == 1
        for: 0m
        labels:
          severity: warning
          code: history.lost
        annotations:
          summary: Node has missed transactions
          description: >-
            Peers pruned transactions before {{ $labels.instance }} had read them. 'sorcha-peer health' says whether the loss is certain.
          runbook: docs/runbook.md, row PeerTransactionsLost; or 'sorcha-peer explain history.lost'

      # The findings for which an alert above is pending or firing. Rules run in order, so keep this one after them.
      # Two alerts also cover a second code, and PeerDistributionSlow says nothing about a stuck outbox.
      - record: instance_code:peer_alerts:active
        expr: >-
          group by (instance, code, severity) (
            ALERTS{alertname=~"Peer.+", alertname!~"PeerHealth.+|PeerDistributionSlow", certificate!="api"}
            or label_replace(ALERTS{alertname="PeerCertificateExpiring", certificate="api"}, "code", "cert.api-expiring", "code", ".*")
            or label_replace(ALERTS{alertname="PeerStorageFailing"}, "code", "disk.low", "code", ".*"))

      # Every other finding: these stay quiet while an alert of at least their severity covers it or one of its consequences.
      - alert: PeerHealthCritical
        expr: >-
          health_finding{severity="critical", under=""} == 1
          unless on (instance, code) instance_code:peer_alerts:active{severity="critical"}
          unless on (instance, code) label_replace(
            group by (instance, under) (
              health_finding{under!=""} == 1
              and on (instance, code) instance_code:peer_alerts:active{severity="critical"}),
            "code", "$1", "under", "(.+)")
        for: 1m
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: Node is unhealthy
          description: >-
            {{ $labels.instance }} reports {{ $labels.code }}. 'sorcha-peer health' shows the cause and the remedy.
          runbook: docs/runbook.md, row PeerHealthCritical; or 'sorcha-peer explain {{ $labels.code }}'
      # The two history alerts always cover their findings. They are excluded by name, because a scrape that ends
      # between two rules shows a new finding to this rule first.
      - alert: PeerHealthWarning
        expr: >-
          health_finding{severity="warning", under="", code!~"history.lost|history.retention-filling"} == 1
          unless on (instance, code) instance_code:peer_alerts:active{severity=~"warning|critical"}
          unless on (instance, code) label_replace(
            group by (instance, under) (
              health_finding{under!=""} == 1
              and on (instance, code) instance_code:peer_alerts:active{severity=~"warning|critical"}),
            "code", "$1", "under", "(.+)")
        for: 5m
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node needs attention
          description: >-
            {{ $labels.instance }} reports {{ $labels.code }}. 'sorcha-peer health' shows the cause and the remedy.
          runbook: docs/runbook.md, row PeerHealthWarning; or 'sorcha-peer explain {{ $labels.code }}'
