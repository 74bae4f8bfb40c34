# One scenario for each alert in alerts.yml: it fires. Further ones show that one cause fires one alert.
# A minute of the scenario is a step.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - name: PeerNodeDown
    interval: 1m
    input_series:
      - series: 'up{job="sorcha-peer", instance="a"}'
        values: '0x10'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerNodeDown", alertstate="firing", code="node.loop-silent", severity="critical"})
        eval_time: 5m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerNodeOffline
    interval: 1m
    input_series:
      - series: 'peer_service_status{state="offline", instance="a"}'
        values: '1x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerNodeOffline", alertstate="firing", code="net.offline", severity="critical"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerNodeDegraded
    interval: 1m
    input_series:
      - series: 'peer_service_status{state="degraded", instance="a"}'
        values: '1x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerNodeDegraded", alertstate="firing", code="net.degraded", severity="warning"})
        eval_time: 35m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerTransactionsDeadLettered
    interval: 1m
    input_series:
      - series: 'transaction_dead_letters_total{instance="a"}'
        values: '0 0 0 0 0 3x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerTransactionsDeadLettered", alertstate="firing", code="dead-letters.present", severity="critical"})
        eval_time: 10m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerDistributionSlow
    interval: 1m
    input_series:
      - series: 'transaction_arrival_latency_seconds_bucket{le="0.5", instance="a"}'
        values: '0+1x40'
      - series: 'transaction_arrival_latency_seconds_bucket{le="1", instance="a"}'
        values: '0+10x40'
      - series: 'transaction_arrival_latency_seconds_bucket{le="+Inf", instance="a"}'
        values: '0+10x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerDistributionSlow", alertstate="firing", code="queue.stuck", severity="warning"})
        eval_time: 20m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerQueueStuck
    interval: 1m
    input_series:
      - series: 'transaction_queue_oldest_age_seconds{instance="a"}'
        values: '900+60x20'
      - series: 'peer_service_status{state="online", instance="a"}'
        values: '1x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerQueueStuck", alertstate="firing", code="queue.stuck", severity="warning"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerQueueNearlyFull
    interval: 1m
    input_series:
      - series: 'transaction_queue_size{instance="a"}'
        values: '9000x20'
      - series: 'transaction_queue_capacity{instance="a"}'
        values: '10000x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerQueueNearlyFull", alertstate="firing", code="queue.nearly-full", severity="critical"})
        eval_time: 10m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerQueueNearlyFull by its bytes
    interval: 1m
    input_series:
      - series: 'transaction_queue_bytes{instance="a"}'
        values: '900x20'
      - series: 'transaction_queue_capacity_bytes{instance="a"}'
        values: '1000x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerQueueNearlyFull", alertstate="firing", code="queue.nearly-full", severity="critical"})
        eval_time: 10m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerSubscriberLagging
    interval: 1m
    input_series:
      - series: 'subscriber_lag_seconds{subscriber="billing", instance="a"}'
        values: '900+60x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerSubscriberLagging", alertstate="firing", code="subscriber.lagging", severity="warning"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerNetworkPartitionSuspected
    interval: 1m
    input_series:
      - series: 'network_partition_detected{instance="a"}'
        values: '1x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerNetworkPartitionSuspected", alertstate="firing", code="net.partition-suspected", severity="critical"})
        eval_time: 10m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerStorageFailing
    interval: 1m
    input_series:
      - series: 'store_failed{instance="a"}'
        values: '0x20'
      - series: 'store_disk_low{instance="a"}'
        values: '1x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerStorageFailing", alertstate="firing", code="storage.failed", severity="critical"})
        eval_time: 5m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerStorageDamaged
    interval: 1m
    input_series:
      - series: 'store_damaged{instance="a"}'
        values: '3x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerStorageDamaged", alertstate="firing", code="storage.damaged", severity="critical"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerDiscoveryStale
    interval: 1m
    input_series:
      - series: 'last_successful_discovery_timestamp_seconds{instance="a"}'
        values: '1x70'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerDiscoveryStale", alertstate="firing", code="discovery.stale", severity="warning"})
        eval_time: 60m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerCertificateExpiring
    interval: 1m
    input_series:
      - series: 'peer_certificate_not_after_timestamp_seconds{certificate="node", instance="a"}'
        values: '1000000x80'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerCertificateExpiring", alertstate="firing", code="cert.expiring", severity="warning"})
        eval_time: 70m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerDedupSaturated
    interval: 1m
    input_series:
      - series: 'store_filter_wrong_ratio{instance="a"}'
        values: '0.04x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerDedupSaturated", alertstate="firing", code="dedup.saturated", severity="info"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerMostlyOnFallback
    interval: 1m
    input_series:
      - series: 'peer_connections{protocol="grpc_stream", direction="outbound", instance="a"}'
        values: '1x40'
      - series: 'peer_connections{protocol="rest", direction="outbound", instance="a"}'
        values: '3x40'
      - series: 'health_finding{code="proto.fallback-majority", severity="warning", instance="a"}'
        values: '1x40'
      # These peers have streams over REST.
      - series: 'peer_connections{protocol="rest", direction="outbound", instance="b"}'
        values: '3x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerMostlyOnFallback", alertstate="firing", code="proto.fallback-majority", severity="info"})
        eval_time: 35m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerUnreachableFromOutside
    interval: 1m
    input_series:
      - series: 'peer_externally_reachable{instance="a"}'
        values: '0x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerUnreachableFromOutside", alertstate="firing", code="addr.unreachable", severity="info"})
        eval_time: 35m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerConnectionErrorsHigh
    interval: 1m
    input_series:
      - series: 'connection_attempts_failed_total{reason="timed_out", instance="a"}'
        values: '0+5x40'
      - series: 'connection_attempts_total{protocol="grpc", instance="a"}'
        values: '0+10x40'
      - series: 'peer_service_status{state="online", instance="a"}'
        values: '0x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerConnectionErrorsHigh", alertstate="firing", code="net.degraded", severity="warning"})
        eval_time: 30m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerFlooded
    interval: 1m
    input_series:
      - series: 'announcements_ignored_total{instance="a"}'
        values: '0+900x40'
      - series: 'peer_offences_total{offence="flood", instance="a"}'
        values: '0x40'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerFlooded", alertstate="firing", code="limits.flood", severity="warning"})
        eval_time: 20m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: PeerClockSkewed
    interval: 1m
    input_series:
      - series: 'peer_clock_offset_seconds{instance="a"}'
        values: '-7x20'
    promql_expr_test:
      - expr: count(ALERTS{alertname="PeerClockSkewed", alertstate="firing", code="clock.skew", severity="warning"})
        eval_time: 15m
        exp_samples:
          - labels: '{}'
            value: 1
  # Nothing fires at a node that does well, for two hours.
  - name: an ordinary node
    interval: 1m
    input_series:
      - series: 'up{job="sorcha-peer", instance="a"}'
        values: '1x120'
      - series: 'peer_service_status{state="online", instance="a"}'
        values: '1x120'
      - series: 'peer_service_status{state="degraded", instance="a"}'
        values: '0x120'
      - series: 'peer_service_status{state="offline", instance="a"}'
        values: '0x120'
      - series: 'transaction_dead_letters_total{instance="a"}'
        values: '3x120'
      - series: 'transaction_arrival_latency_seconds_bucket{le="0.5", instance="a"}'
        values: '0+600x120'
      - series: 'transaction_arrival_latency_seconds_bucket{le="1", instance="a"}'
        values: '0+610x120'
      - series: 'transaction_arrival_latency_seconds_bucket{le="+Inf", instance="a"}'
        values: '0+610x120'
      # Peers hold confirmations back for half a second and more: that is no delay.
      - series: 'transaction_distribution_latency_seconds_bucket{le="0.5", instance="a"}'
        values: '0+100x120'
      - series: 'transaction_distribution_latency_seconds_bucket{le="1", instance="a"}'
        values: '0+610x120'
      - series: 'transaction_distribution_latency_seconds_bucket{le="+Inf", instance="a"}'
        values: '0+610x120'
      - series: 'transaction_queue_oldest_age_seconds{instance="a"}'
        values: '1x120'
      - series: 'transaction_queue_size{instance="a"}'
        values: '40x120'
      - series: 'transaction_queue_capacity{instance="a"}'
        values: '10000x120'
      - series: 'network_partition_detected{instance="a"}'
        values: '0x120'
      - series: 'store_failed{instance="a"}'
        values: '0x120'
      - series: 'store_disk_low{instance="a"}'
        values: '0x120'
      # The scenario's clock begins at 0: a discovery at every minute, and two hours on a certificate of a year.
      - series: 'last_successful_discovery_timestamp_seconds{instance="a"}'
        values: '0+60x120'
      - series: 'peer_certificate_not_after_timestamp_seconds{certificate="node", instance="a"}'
        values: '31536000x120'
      - series: 'store_filter_wrong_ratio{instance="a"}'
        values: '0.0004x120'
      - series: 'peer_connections{protocol="grpc_stream", direction="outbound", instance="a"}'
        values: '20x120'
      - series: 'peer_connections{protocol="rest", direction="outbound", instance="a"}'
        values: '1x120'
      - series: 'peer_externally_reachable{instance="a"}'
        values: '1x120'
      # Half of the dials fail: in a large network many peers that a node hears of are gone.
      - series: 'connection_attempts_failed_total{reason="timed_out", instance="a"}'
        values: '0+5x120'
      - series: 'connection_attempts_total{protocol="grpc", instance="a"}'
        values: '0+10x120'
      # A settled node dials nobody, and the calls of one peer fail.
      - series: 'peer_service_status{state="online", instance="b"}'
        values: '0x120'
      - series: 'connection_errors_total{reason="timed_out", instance="b"}'
        values: '0+1x120'
      - series: 'connection_attempts_failed_total{reason="timed_out", instance="b"}'
        values: '0x120'
      - series: 'connection_attempts_total{protocol="grpc", instance="b"}'
        values: '7x120'
      - series: 'announcements_ignored_total{instance="a"}'
        values: '0+6x120'
      - series: 'peer_offences_total{offence="flood", instance="a"}'
        values: '0x120'
      - series: 'peer_clock_offset_seconds{instance="a"}'
        values: '0.2x120'
      # A busy subscriber always has a few.
      - series: 'subscriber_lag_seconds{subscriber="billing", instance="a"}'
        values: '10x120'
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 30m
        exp_samples: []
      - expr: count(ALERTS)
        eval_time: 120m
        exp_samples: []
  - name: PeerRetentionFilling
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="history.retention-filling", severity="warning"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerRetentionFilling", code="history.retention-filling"}'
            value: 1
  - name: PeerTransactionsLost
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="history.lost", severity="warning"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerTransactionsLost", code="history.lost"}'
            value: 1
  - name: PeerHealthCritical
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="storage.stopped", severity="critical"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerHealthCritical", code="storage.stopped"}'
            value: 1
  - name: PeerHealthWarning
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="subscriber.rejected", severity="warning"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerHealthWarning", code="subscriber.rejected"}'
            value: 1
  - name: a brief warning and a note fire nothing
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="net.silent", severity="warning"}'
        values: '1x3 0x66'
      - series: 'health_finding{instance="a", code="addr.changed", severity="info"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples: []
  - name: a finding waits for its own slower alert
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="net.degraded", severity="warning"}'
        values: '1x70'
      - series: 'peer_service_status{instance="a", state="degraded"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerNodeDegraded", code="net.degraded"}'
            value: 1
  - name: the alert of a consequence covers its cause
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="bootstrap.failing", severity="critical"}'
        values: '1x70'
      - series: 'health_finding{instance="a", code="net.offline", severity="critical", under="bootstrap.failing"}'
        values: '1x70'
      - series: 'health_finding{instance="a", code="discovery.stale", severity="warning", under="bootstrap.failing"}'
        values: '1x70'
      - series: 'peer_service_status{instance="a", state="offline"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerNodeOffline", code="net.offline"}'
            value: 1
  - name: a warning alert does not cover a critical cause
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="net.partition-suspected", severity="critical"}'
        values: '1x70'
      - series: 'health_finding{instance="a", code="net.degraded", severity="warning", under="net.partition-suspected"}'
        values: '1x70'
      - series: 'peer_service_status{instance="a", state="degraded"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerNodeDegraded", code="net.degraded"}'
            value: 1
          - labels: '{alertname="PeerHealthCritical", code="net.partition-suspected"}'
            value: 1
  - name: an alert covers no other node or finding
    interval: 1m
    input_series:
      - series: 'health_finding{instance="b", code="net.degraded", severity="warning"}'
        values: '1x70'
      - series: 'health_finding{instance="a", code="disk.filling", severity="warning"}'
        values: '1x70'
      - series: 'peer_service_status{instance="a", state="degraded"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerNodeDegraded", code="net.degraded"}'
            value: 1
          - labels: '{alertname="PeerHealthWarning", code="net.degraded"}'
            value: 1
          - labels: '{alertname="PeerHealthWarning", code="disk.filling"}'
            value: 1
  - name: a full disk fires one alert
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="disk.low", severity="critical"}'
        values: '1x70'
      - series: 'store_disk_low{instance="a"}'
        values: '1x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerStorageFailing", code="storage.failed"}'
            value: 1
  - name: the certificate of the APIs fires one alert
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="cert.api-expiring", severity="warning"}'
        values: '1x70'
      - series: 'peer_certificate_not_after_timestamp_seconds{instance="a", certificate="api"}'
        values: '86400x70'
    promql_expr_test:
      - expr: count by (alertname, code) (max_over_time(ALERTS{alertstate="firing"}[70m]))
        eval_time: 65m
        exp_samples:
          - labels: '{alertname="PeerCertificateExpiring", code="cert.expiring"}'
            value: 1
  - name: a restart of the node resolves no alert, and a dismissal does at once
    interval: 1m
    input_series:
      - series: 'health_finding{instance="a", code="history.retention-filling", severity="warning"}'
        values: '1x9 stale _ 1x7 0x10'
      - series: 'health_finding{instance="a", code="history.lost", severity="warning"}'
        values: '1x9 stale _ 1x7 0x10'
      - series: 'health_finding{instance="a", code="storage.stopped", severity="critical"}'
        values: '1x9 stale _ 1x7 0x10'
      - series: 'health_finding{instance="a", code="subscriber.rejected", severity="warning"}'
        values: '1x9 stale _ 1x7 0x10'
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{}'
            value: 4
      - expr: ALERTS{alertname="PeerTransactionsLost"}
        eval_time: 20m
        exp_samples: []
      - expr: ALERTS
        eval_time: 27m
        exp_samples: []
