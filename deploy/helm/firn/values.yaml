# NAME below is the name of the release, followed by "-firn" unless it contains "firn".
fullnameOverride: ""

image:
  repository: firn # where you pushed the image
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: []

replicas: 3
# How many nodes with empty volumes start a new cluster: the same as replicas. Set it to 0 once the
# cluster runs. A node with an empty volume then joins it, and replicas can change.
bootstrap: 3

# RollingUpdate restarts the pods after a change, and refuses the change while a node is down.
# With OnDelete you restart them yourself.
updateStrategy: RollingUpdate

storage:
  size: 20Gi # to raise it later, see firn docs guides/kubernetes#grow-the-volumes
  className: "" # default: that of the Kubernetes cluster

cache: 512MiB # give a node 1.5 GiB of memory more than this
resources:
  requests: {cpu: 500m, memory: 2Gi}
  limits: {memory: 2Gi}

tls:
  secret: "" # has ca.crt, node-NAME-0.crt, node-NAME-0.key and so on; default: NAME-tls
  certManager: false # instead, cert-manager makes an authority and renews the certificates

# Its key "token" makes a caller an admin, and is used by kubectl exec. Default: NAME-operator
operatorSecret: ""

# OpenID Connect providers whose tokens act as users: the list of firn serve --issuers. A change
# restarts the pods. Put ids in quotes. See firn docs guides/identity-providers.
issuers: []
issuersSecret: "" # has the files that issuers names, such as a provider's CA; mounted at /issuers

# Further names under which browsers and other HTTP clients reach the nodes.
httpHosts: []

kurrentdb:
  enabled: false # serve KurrentDB's clients on port 2113

# Further settings of firn serve, under the names of its flags, such as "audit: true" or
# "log-format: json". A change restarts the pods.
config:
  log-level: info

extraArgs: [] # for firn serve; they win over config, but must not repeat the chart's flags
extraEnv: []

bucket: # continuous backup to object storage; see firn docs guides/backups
  url: "" # s3://BUCKET/PREFIX
  endpoint: "" # the URL of a provider other than AWS
  every: "" # default: 1s
  keep: "" # default: 30d
  # Has AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and perhaps AWS_REGION. Default: the role of
  # serviceAccountName
  credentialsSecret: ""
  keySecret: "" # its key "key" is a file from age-keygen; default: no encryption

serviceAccountName: "" # one of yours for the nodes and the restore, with a role that may use the bucket

backup: # to a volume
  enabled: true
  schedule: "17 * * * *" # in UTC
  keep: 48
  claim: "" # a PersistentVolumeClaim of yours; default: NAME-backup
  secret: "" # its key "token" is that of a user who may back up; default: NAME-backup
  deadlineSeconds: 21600
  extraArgs: [] # for firn backup create, such as --rate=16MiB/s
  resources: # also for a restore
    requests: {cpu: 100m, memory: 512Mi}

restore:
  enabled: false # run no nodes, but a Job that fills the first node's volume
  from: claim # backup.claim, or "bucket" for bucket.url
  extraArgs: [] # for firn restore, such as --at=2026-03-01T14:32:07Z

podMonitor: # for the Prometheus Operator
  enabled: false
  secret: "" # its key "token" is that of a user who may see metrics; default: NAME-metrics
  labels: {}

antiAffinity: required # "preferred" lets nodes share a machine, as on kind or minikube
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
clusterDomain: cluster.local
