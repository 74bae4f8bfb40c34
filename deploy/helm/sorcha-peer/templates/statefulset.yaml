{{- $name := include "sorcha-peer.name" . -}}
{{- $membership := include "sorcha-peer.membership" . | fromJson -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "sorcha-peer.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # A node becomes ready without the others, so none has to wait for them.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "sorcha-peer.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "sorcha-peer.labels" . | nindent 8 }}
        {{- if include "sorcha-peer.refusesStrangers" . }}
        sorcha-peer-trust: members
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: node
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      # Links would set variables such as SORCHA_PEER_PORT, which look like the node's own.
      enableServiceLinks: false
      # The drain, ten seconds for the stop, and some for the start of the command.
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 20 }}
      securityContext:
        {{- include "sorcha-peer.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "sorcha-peer.selector" . | nindent 14 }}
      # Holds a pod back while its name is a key of the config map {{ $name }}-suspended, to check or restore its data.
      initContainers:
        - name: suspended
          command: [sh, -c, 'trap "exit 1" TERM; while [ -e "/suspended/$POD_NAME" ]; do sleep 1; done']
          {{- include "sorcha-peer.container" . | nindent 10 }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: SORCHA_PEER_DATA_DIR
              value: /data/node
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: suspended
              mountPath: /suspended
      containers:
        - name: node
          {{- include "sorcha-peer.container" . | nindent 10 }}
          args: [run, --config, /etc/sorcha-peer/peer.yaml]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: PeerService__NodeId
              value: $(POD_NAME)
            # A folder of the node's own: the volume's root belongs to the cluster.
            - name: SORCHA_PEER_DATA_DIR
              value: /data/node
            {{- include "sorcha-peer.hostNames" . | trim | nindent 12 }}
            - name: PeerService__ApiAddress
              value: 0.0.0.0
            - name: PeerService__ApiGrpcAddress
              value: 0.0.0.0
            - name: PeerService__TelemetryAddress
              value: 0.0.0.0
            {{- range $variable, $value := $membership.env }}
            - name: {{ $variable }}
              value: {{ $value | quote }}
            {{- end }}
            {{- if .Values.api.certificateSecret }}
            - name: PeerService__Api__CertificatePath
              value: /etc/sorcha-peer-api/certificate/tls.crt
            - name: PeerService__Api__KeyPath
              value: /etc/sorcha-peer-api/certificate/tls.key
            {{- end }}
            {{- if .Values.api.tokensSecret }}
            - name: PeerService__Api__Tokens
              value: /etc/sorcha-peer-api/tokens/tokens
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: peers
              containerPort: 5001
            - name: api
              containerPort: 5002
            - name: telemetry
              containerPort: 5003
            - name: api-grpc
              containerPort: 5004
          # Ten minutes: an upgrade may migrate a large database.
          startupProbe:
            httpGet:
              path: /startupz
              port: telemetry
            periodSeconds: 2
            failureThreshold: 300
          # A node without peers is ready, since it keeps what it accepts.
          readinessProbe:
            httpGet:
              path: /readyz
              port: telemetry
            periodSeconds: 5
          # Fails only if a restart can help.
          livenessProbe:
            httpGet:
              path: /livez
              port: telemetry
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec:
                command: [sorcha-peer, drain, --timeout, {{ .Values.drainSeconds }}s]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/sorcha-peer
              readOnly: true
            {{- if .Values.api.certificateSecret }}
            - name: certificate
              mountPath: /etc/sorcha-peer-api/certificate
              readOnly: true
            {{- end }}
            {{- if .Values.api.tokensSecret }}
            - name: tokens
              mountPath: /etc/sorcha-peer-api/tokens
              readOnly: true
            {{- end }}
            {{- if $membership }}
            - name: network
              mountPath: /etc/sorcha-peer-network
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: {{ $name }}
        - name: suspended
          configMap:
            name: {{ $name }}-suspended
            optional: true
        {{- with .Values.api.certificateSecret }}
        - name: certificate
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        {{- with .Values.api.tokensSecret }}
        - name: tokens
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        {{- with $membership.secret }}
        - name: network
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
            {{- if ($.Values.privateNetwork | default dict).invitationSecret }}
            # Only a pod that is not a member yet needs the invitation.
            optional: true
            {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
