{{- define "sorcha-peer.name" -}}
{{- if contains .Chart.Name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name .Chart.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "sorcha-peer.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "sorcha-peer.labels" -}}
{{ include "sorcha-peer.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- end -}}

{{- define "sorcha-peer.bootstrap" -}}
{{- $peers := printf "%s-peers" (include "sorcha-peer.name" .) -}}
{{- $nodes := list -}}
{{- range until (min 3 (int .Values.replicas) | int) -}}
{{- $nodes = append $nodes (printf "%s-%d.%s:5001" (include "sorcha-peer.name" $) . $peers) -}}
{{- end -}}
{{- $nodes | toJson -}}
{{- end -}}

{{- define "sorcha-peer.image" -}}
"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
{{- end -}}

{{- define "sorcha-peer.podSecurity" -}}
{{- $user := .Values.runAsUser | default 10001 -}}
runAsNonRoot: true
{{- if ne (toString $user) "auto" }}
runAsUser: {{ int64 $user }}
runAsGroup: {{ int64 $user }}
fsGroup: {{ int64 $user }}
{{- end }}
# Otherwise each start would open the node's key to the group.
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}

{{- /* The settings that all containers share. */ -}}
{{- define "sorcha-peer.container" -}}
image: {{ include "sorcha-peer.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{- /*
The entries of .Values.config by their paths in lower case, such as "security.trustedcas", as JSON. The node accepts
each key in several spellings, and inside a section PeerService.
*/ -}}
{{- define "sorcha-peer.settings" -}}
{{- $root := dict -}}
{{- range $key, $value := .Values.config -}}
  {{- if and (eq (include "sorcha-peer.key" $key) "peerservice") (kindIs "map" $value) -}}
    {{- $root = merge $root (deepCopy $value) -}}
  {{- else -}}
    {{- $_ := set $root $key $value -}}
  {{- end -}}
{{- end -}}
{{- $settings := dict -}}
{{- range $section, $entries := $root -}}
  {{- if kindIs "map" $entries -}}
    {{- range $key, $value := $entries -}}
      {{- $_ := set $settings (include "sorcha-peer.key" (printf "%s.%s" $section $key)) $value -}}
    {{- end -}}
  {{- else -}}
    {{- $_ := set $settings (include "sorcha-peer.key" $section) $entries -}}
  {{- end -}}
{{- end -}}
{{- toJson $settings -}}
{{- end -}}

{{- define "sorcha-peer.key" -}}
{{- . | lower | replace "-" "" | replace "_" "" -}}
{{- end -}}

{{- /* Every name under which the cluster's DNS knows a pod. */ -}}
{{- define "sorcha-peer.dnsNames" -}}
{{- $name := include "sorcha-peer.name" . -}}
{{- $domain := .Values.clusterDomain | default "cluster.local" -}}
{{- $names := list -}}
{{- range $host := list $name (printf "%s-peers" $name) (printf "$(POD_NAME).%s-peers" $name) -}}
  {{- range list "" ".$(POD_NAMESPACE)" ".$(POD_NAMESPACE).svc" (printf ".$(POD_NAMESPACE).svc.%s" $domain) -}}
    {{- $names = append $names (print $host .) -}}
  {{- end -}}
{{- end -}}
{{- join "," $names -}}
{{- end -}}

{{- /* The variables with the chart's host names and the configured ones. A pod reissues api.crt if a required name is
missing, which invalidates its clients' copies. Only the names that every release of the chart has set are therefore required. */ -}}
{{- define "sorcha-peer.hostNames" -}}
{{- $name := include "sorcha-peer.name" . -}}
{{- $pod := printf "$(POD_NAME).%s-peers" $name -}}
{{- $settings := include "sorcha-peer.settings" . | fromJson -}}
{{- $required := list $name (print $name ".$(POD_NAMESPACE).svc") $pod (print $pod ".$(POD_NAMESPACE).svc") -}}
{{- $variables := dict "HostNames" $required "OptionalHostNames" (list (include "sorcha-peer.dnsNames" .)) -}}
{{- range $key, $names := $variables }}
{{- $names = concat $names (get $settings (lower (print "api." $key)) | default list | join "," | list | compact) }}
- name: PeerService__Api__{{ $key }}
  {{- /* The file's ${NAME} is $(NAME) in a variable. */}}
  value: {{ regexReplaceAll "\\$\\{(\\w+)\\}" (join "," $names) "$$(${1})" | quote }}
{{- end }}
{{- end -}}
