# Values that take the branches of the templates that the defaults do not.
image: {repository: "registry.example.com:5000/firn", tag: "1.2"}
imagePullSecrets: [{name: registry}]
replicas: 5
bootstrap: 0
storage: {size: 1Ti, className: fast}
tls: {certManager: true}
operatorSecret: "123"
issuers:
  - issuer: https://login.example/realms/shop
    audience: firn
    ca: /issuers/ca.crt
    users: [{when: {/azp: portal, /verified: true}, user: customer, tenant: /tenant}]
issuersSecret: "456"
httpHosts: [firn.example.com]
kurrentdb: {enabled: true}
config: {log-format: json, max-connections: 1000000, audit: true, scrub: off}
extraArgs: [--heartbeat=1s]
extraEnv: [{name: NOTE, value: "a: b # c"}]
backup: {keep: 1000000, deadlineSeconds: 1000000, claim: backups, secret: token, extraArgs: [--local]}
restore: {extraArgs: ["--at=2026-03-01T14:32:07Z"]}
podMonitor: {enabled: true, labels: {release: prometheus}}
antiAffinity: preferred
nodeSelector: {disk: ssd}
tolerations: [{key: database, operator: Exists}]
priorityClassName: high
podAnnotations: {example.com/team: shop}
