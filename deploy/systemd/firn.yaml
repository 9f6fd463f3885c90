# The settings of firn serve. Each key is the name of a flag; firn serve --help explains them.
# After a change, run this, and then restart the node:
#
#   sudo -u firn sh -ac '. /etc/firn/firn.env; firn serve --config /etc/firn/firn.yaml --check'

# As installed, this is a single node that only this machine can reach. For a cluster, give each
# node its own id and addresses before its first start, and all of them the same bootstrap list.
id: n1
dir: /var/lib/firn/n1
listen: 127.0.0.1:7400
peer: 127.0.0.1:7410
http: 127.0.0.1:7420
bootstrap:
  - n1=127.0.0.1:7410

# A node that comes later has no bootstrap list, but the client address of another node.
#join: 10.0.0.2:7400

# Addresses beyond this machine need certificates.
#tls: /etc/firn/certs

# OpenID Connect providers whose tokens act as users. The user firn must be able to read the file.
# Create an admin first. systemctl reload firn reads the file again.
#issuers: /etc/firn/issuers.yaml

#cache: 1GiB

#log-level: info
#log-format: json
#slow-query: 1s
#max-query-time: 5m

# Continuous backup to object storage, the same on all nodes. Leave out the endpoint for AWS. The
# credentials are in firn.env. The user firn must be able to read the key for encryption, which
# age-keygen makes. For a file:// bucket, add its directory to ReadWritePaths= with systemctl edit firn.
#bucket: s3://firn/shop
#bucket-endpoint: https://s3.example.com
#bucket-every: 1s
#bucket-keep: 30d
#bucket-provider-keeps: 7d
#bucket-key: /etc/firn/bucket.key

# Further names under which the HTTP API and the web console are reached, as through a proxy.
#http-host: [firn.example.com]

# A port for KurrentDB's clients.
#kurrentdb: 127.0.0.1:2113
#kurrentdb-show-deleted: true
