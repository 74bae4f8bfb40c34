{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sorcha-peer.name" . }}
  labels:
    {{- include "sorcha-peer.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sorcha-peer.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Whoever reaches the peer port of an open network can read and submit transactions.
    - from:
        - podSelector:
            matchLabels:
              {{- include "sorcha-peer.selector" . | nindent 14 }}
        {{- with .Values.networkPolicy.peersFrom }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - port: peers
    {{- if .Values.networkPolicy.monitoringFrom }}
    # Metrics need no token, and name subscribers. No policy applies to the kubelet's probes.
    - from:
        {{- toYaml .Values.networkPolicy.monitoringFrom | nindent 8 }}
      ports:
        - port: telemetry
    {{- else if .Values.metrics.serviceMonitor.enabled }}
      {{- fail "networkPolicy.monitoringFrom is empty, so Prometheus cannot reach the metrics (expected: its pods, such as [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}])" }}
    {{- end }}
    {{- if not .Values.networkPolicy.clientLabels }}
      {{- fail "networkPolicy.clientLabels is empty, which would open the APIs to every pod (expected: at least one label)" }}
    {{- end }}
    # The APIs are closed to all other pods.
    - from:
        - podSelector:
            matchLabels:
              {{- toYaml .Values.networkPolicy.clientLabels | nindent 14 }}
      ports:
        - port: api
        - port: api-grpc
{{- if and (include "sorcha-peer.refusesStrangers" .) (not .Values.networkPolicy.peersFrom) }}
---
# Members may connect from anywhere. The label leaves out pods that are still open during an upgrade.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sorcha-peer.name" . }}-members
  labels:
    {{- include "sorcha-peer.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "sorcha-peer.selector" . | nindent 6 }}
      sorcha-peer-trust: members
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: peers
{{- end }}
{{- end }}
