{{- /*
How the pods become members of a private network, as JSON. It is empty if the node's own settings say whom it accepts.
  name     the network's name, if the chart knows it
  secret   the Secret that each pod mounts at /etc/sorcha-peer-network
  create   whether the chart creates that Secret
  env      the variables that make the node use it
'helm upgrade --reuse-values' ignores the defaults in values.yaml, so any value may be missing.
*/ -}}
{{- define "sorcha-peer.membership" -}}
{{- $network := .Values.privateNetwork | default dict -}}
{{- $secrets := compact (list $network.authoritySecret $network.invitationSecret $network.certificatesSecret) -}}
{{- if gt (len $secrets) 1 -}}
  {{- fail "privateNetwork: set only one of authoritySecret, invitationSecret and certificatesSecret" -}}
{{- end -}}
{{- $settings := include "sorcha-peer.settings" . | fromJson -}}
{{- $name := $network.name -}}
{{- if not (or $name $secrets (include "sorcha-peer.namesTrust" .)) -}}
  {{- $name = $settings.network | default (include "sorcha-peer.name" . | replace "." "-") | toString -}}
  {{- $choices := printf "set privateNetwork.name=%s for a new private network, or config.Security.Trust=open to accept anyone" $name -}}
  {{- /* A new private network would cut the pods off from the peers that they have, or are meant to have. */ -}}
  {{- if and .Release.IsUpgrade (not (include "sorcha-peer.hasMembers" .)) -}}
    {{- fail (printf "this release was not told whom to accept (%s)" $choices) -}}
  {{- else if get $settings "peerdiscovery.bootstrapnodes" -}}
    {{- fail (printf "config.PeerDiscovery.BootstrapNodes is set, but not whom to accept (%s)" $choices) -}}
  {{- end -}}
{{- end -}}
{{- $membership := dict -}}
{{- if or $name $secrets -}}
  {{- $trust := get $settings "security.trust" | default "ca" | toString -}}
  {{- if ne (lower $trust) "ca" -}}
    {{- fail (printf "config.Security.Trust: %s (expected: ca or nothing, because privateNetwork is set)" $trust) -}}
  {{- end -}}
  {{- if and $network.name $settings.network (ne (toString $settings.network) $network.name) -}}
    {{- fail (printf "config.Network: %v (expected: nothing, because privateNetwork.name is %s)" $settings.network $network.name) -}}
  {{- end -}}

  {{- $env := dict "PeerService__Security__Trust" "ca" -}}
  {{- with $network.name -}}
    {{- $_ := set $env "PeerService__Network" . -}}
  {{- end -}}
  {{- if $network.invitationSecret -}}
    {{- $_ := set $env "PeerService__Security__InvitationFile" "/etc/sorcha-peer-network/invitation" -}}
  {{- else if $network.certificatesSecret -}}
    {{- $_ := set $env "PeerService__Security__TrustedCAs" "/etc/sorcha-peer-network/ca.crt" -}}
    {{- $_ := set $env "PeerService__Security__CertificatePath" "/etc/sorcha-peer-network/$(POD_NAME).pem" -}}
  {{- else -}}
    {{- $_ := set $env "PeerService__Security__AuthorityKey" "/etc/sorcha-peer-network/ca.key" -}}
    {{- $_ := set $env "PeerService__Security__AuthorityCertificate" "/etc/sorcha-peer-network/ca.crt" -}}
  {{- end -}}
  {{- $secret := first $secrets | default (printf "%s-authority" (include "sorcha-peer.name" .)) -}}
  {{- $membership = dict "name" $name "secret" $secret "create" (empty $secrets) "env" $env -}}
{{- end -}}
{{- toJson $membership -}}
{{- end -}}

{{- /* Not empty if config or env has one of the node's own settings about whom it accepts. */ -}}
{{- define "sorcha-peer.namesTrust" -}}
{{- $settings := include "sorcha-peer.settings" . | fromJson -}}
{{- range .Values.env -}}
  {{- $_ := set $settings (.name | lower | trimPrefix "peerservice__" | replace "__" ".") true -}}
{{- end -}}
{{- range list "trust" "trustedcas" "allowedpeers" "invitation" "invitationfile" "authoritykey" -}}
  {{- if get $settings (print "security." .) }}true{{ end -}}
{{- end -}}
{{- end -}}

{{- /* "true" if the installed pods are members of a private network. */ -}}
{{- define "sorcha-peer.hasMembers" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "sorcha-peer.name" .) -}}
{{- range dig "spec" "template" "spec" "volumes" list $installed -}}
  {{- if eq .name "network" }}true{{ end -}}
{{- end -}}
{{- end -}}

{{- /* "true" if the nodes themselves refuse strangers, through privateNetwork or through config.Security. */ -}}
{{- define "sorcha-peer.refusesStrangers" -}}
{{- $settings := include "sorcha-peer.settings" . | fromJson -}}
{{- $trust := get $settings "security.trust" | default "" | toString | lower -}}
{{- $restricted := or (get $settings "security.trustedcas") (get $settings "security.allowedpeers") -}}
{{- if or (include "sorcha-peer.membership" . | fromJson) (has $trust (list "ca" "list")) (and $restricted (not $trust)) -}}
true
{{- end -}}
{{- end -}}

{{- /* The metadata of an object that exists only before an installation or upgrade. */ -}}
{{- define "sorcha-peer.hook" -}}
name: {{ .name }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-weight: {{ .weight | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
