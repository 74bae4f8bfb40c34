{{- /*
Creates the key of the network's authority, once. A job does this inside the cluster, because a key from a template
would change with each 'helm template' or Argo CD sync, and would be stored in the release. The Secret does not belong
to the release, so it outlives 'helm uninstall' as the volumes do.
*/ -}}
{{- $membership := include "sorcha-peer.membership" . | fromJson -}}
{{- if and $membership.create (not (lookup "v1" "Secret" .Release.Namespace $membership.secret)) -}}
{{- $name := $membership.secret -}}

{{- /* A second key would split the network. */ -}}
{{- if include "sorcha-peer.hasMembers" . -}}
  {{- fail (printf "the pods already belong to a network, but the Secret %s is missing (restore it from your copy, or name the secret that they use in privateNetwork)" $name) -}}
{{- end -}}

apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "sorcha-peer.hook" (dict "name" $name "weight" 0) | nindent 2 }}
---
# The job can neither read nor change a Secret.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "sorcha-peer.hook" (dict "name" $name "weight" 0) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "sorcha-peer.hook" (dict "name" $name "weight" 1) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "sorcha-peer.hook" (dict "name" $name "weight" 2) | nindent 2 }}
spec:
  backoffLimit: 3
  # 'kubectl apply' knows no hooks, and cannot change a job that still exists.
  ttlSecondsAfterFinished: 600
  # The pod has none of the nodes' labels, or the services would select it.
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      securityContext:
        {{- include "sorcha-peer.podSecurity" . | nindent 8 }}
      containers:
        - name: create-authority
          command: [/usr/lib/sorcha-peer/create-authority, {{ $membership.name | quote }}, {{ $name }}]
          {{- include "sorcha-peer.container" . | nindent 10 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            medium: Memory
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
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
      {{- with (.Values.affinity | default dict).nodeAffinity }}
      affinity:
        nodeAffinity:
          {{- toYaml . | nindent 10 }}
      {{- end }}
{{- end }}
