# Three nodes in a Kubernetes cluster. They form a private network: see docs/operate/deploy.md.
# Rendered from deploy/helm/sorcha-peer by 'deploy/helm/check --update'. Change the chart, not this file.
---
# Source: sorcha-peer/templates/network-policy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sorcha-peer
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: sorcha-peer
      app.kubernetes.io/instance: sorcha-peer
  policyTypes: [Ingress]
  ingress:
    # Whoever reaches the peer port of an open network can read and submit transactions.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: sorcha-peer
              app.kubernetes.io/instance: sorcha-peer
      ports:
        - port: peers
    # The APIs are closed to all other pods.
    - from:
        - podSelector:
            matchLabels:
              sorcha-peer-client: "true"
      ports:
        - port: api
        - port: api-grpc
---
# Source: sorcha-peer/templates/network-policy.yaml
# Members may connect from anywhere. The label leaves out pods that are still open during an upgrade.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sorcha-peer-members
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: sorcha-peer
      app.kubernetes.io/instance: sorcha-peer
      sorcha-peer-trust: members
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: peers
---
# Source: sorcha-peer/templates/disruption-budget.yaml
# One node at a time: a transaction has copies on at least two others.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: sorcha-peer
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
spec:
  maxUnavailable: 1
  # Unready pods must not block the drain of a machine. Their outboxes stay on their volumes.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: sorcha-peer
      app.kubernetes.io/instance: sorcha-peer
---
# Source: sorcha-peer/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: sorcha-peer
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
data:
  peer.yaml: |
    NetworkAddress:
      HttpLookupServices: []
      StunServers: []
    PeerDiscovery:
      BootstrapNodes:
      - sorcha-peer-0.sorcha-peer-peers:5001
      - sorcha-peer-1.sorcha-peer-peers:5001
      - sorcha-peer-2.sorcha-peer-peers:5001
---
# Source: sorcha-peer/templates/services.yaml
# Gives each node a name, also before it is ready: nodes find each other while they start.
apiVersion: v1
kind: Service
metadata:
  name: sorcha-peer-peers
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
    sorcha-peer-service: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
  ports:
    - name: peers
      port: 5001
      targetPort: peers
    - name: telemetry
      port: 5003
      targetPort: telemetry
---
# Source: sorcha-peer/templates/services.yaml
# Any ready node, for submissions. A subscriber's cursor belongs to one node: call that one by its own name.
apiVersion: v1
kind: Service
metadata:
  name: sorcha-peer
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
spec:
  selector:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
  ports:
    - name: https
      port: 5002
      targetPort: api
    - name: grpc
      port: 5004
      targetPort: api-grpc
---
# Source: sorcha-peer/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sorcha-peer
  labels:
    app.kubernetes.io/name: sorcha-peer
    app.kubernetes.io/instance: sorcha-peer
    app.kubernetes.io/version: "0.6.0"
spec:
  replicas: 3
  serviceName: sorcha-peer-peers
  # A node becomes ready without the others, so none has to wait for them.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: sorcha-peer
      app.kubernetes.io/instance: sorcha-peer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: sorcha-peer
        app.kubernetes.io/instance: sorcha-peer
        app.kubernetes.io/version: "0.6.0"
        sorcha-peer-trust: members
      annotations:
        kubectl.kubernetes.io/default-container: node
        checksum/config: 48222d9cecf4d40edf0a9c2c00692e3393d7db66783ef79355700e00cdedcba2
    spec:
      automountServiceAccountToken: false
      # Links would set variables such as SORCHA_PEER_PORT, which look like the node's own.
      enableServiceLinks: false
      # The drain, ten seconds for the stop, and some for the start of the command.
      terminationGracePeriodSeconds: 50
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would open the node's key to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: sorcha-peer
              app.kubernetes.io/instance: sorcha-peer
      # Holds a pod back while its name is a key of the config map sorcha-peer-suspended, to check or restore its data.
      initContainers:
        - name: suspended
          command: [sh, -c, 'trap "exit 1" TERM; while [ -e "/suspended/$POD_NAME" ]; do sleep 1; done']
          image: "sorcha-peer:0.6.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 640Mi
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
          image: "sorcha-peer:0.6.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 640Mi
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
            - name: PeerService__Api__HostNames
              value: "sorcha-peer,sorcha-peer.$(POD_NAMESPACE).svc,$(POD_NAME).sorcha-peer-peers,$(POD_NAME).sorcha-peer-peers.$(POD_NAMESPACE).svc"
            - name: PeerService__Api__OptionalHostNames
              value: "sorcha-peer,sorcha-peer.$(POD_NAMESPACE),sorcha-peer.$(POD_NAMESPACE).svc,sorcha-peer.$(POD_NAMESPACE).svc.cluster.local,sorcha-peer-peers,sorcha-peer-peers.$(POD_NAMESPACE),sorcha-peer-peers.$(POD_NAMESPACE).svc,sorcha-peer-peers.$(POD_NAMESPACE).svc.cluster.local,$(POD_NAME).sorcha-peer-peers,$(POD_NAME).sorcha-peer-peers.$(POD_NAMESPACE),$(POD_NAME).sorcha-peer-peers.$(POD_NAMESPACE).svc,$(POD_NAME).sorcha-peer-peers.$(POD_NAMESPACE).svc.cluster.local"
            - name: PeerService__ApiAddress
              value: 0.0.0.0
            - name: PeerService__ApiGrpcAddress
              value: 0.0.0.0
            - name: PeerService__TelemetryAddress
              value: 0.0.0.0
            - name: PeerService__Security__AuthorityCertificate
              value: "/etc/sorcha-peer-network/ca.crt"
            - name: PeerService__Security__AuthorityKey
              value: "/etc/sorcha-peer-network/ca.key"
            - name: PeerService__Security__Trust
              value: "ca"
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
                command: [sorcha-peer, drain, --timeout, 30s]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            - name: config
              mountPath: /etc/sorcha-peer
              readOnly: true
            - name: network
              mountPath: /etc/sorcha-peer-network
              readOnly: true
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap:
            name: sorcha-peer
        - name: suspended
          configMap:
            name: sorcha-peer-suspended
            optional: true
        - name: network
          secret:
            secretName: "sorcha-peer-authority"
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 4Gi
---
# Source: sorcha-peer/templates/authority.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: sorcha-peer-authority
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
---
# Source: sorcha-peer/templates/authority.yaml
# The job can neither read nor change a Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: sorcha-peer-authority
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
# Source: sorcha-peer/templates/authority.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: sorcha-peer-authority
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: sorcha-peer-authority
subjects:
  - kind: ServiceAccount
    name: sorcha-peer-authority
---
# Source: sorcha-peer/templates/authority.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: sorcha-peer-authority
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  # 'kubectl apply' knows no hooks, and cannot change a job that still exists.
  ttlSecondsAfterFinished: 600
  # The pod has none of the nodes' labels, or the services would select it.
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: sorcha-peer-authority
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        # Otherwise each start would open the node's key to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: create-authority
          command: [/usr/lib/sorcha-peer/create-authority, "sorcha-peer", sorcha-peer-authority]
          image: "sorcha-peer:0.6.0"
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 640Mi
            requests:
              cpu: 250m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            medium: Memory
