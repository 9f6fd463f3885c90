bucket:
  url: s3://firn/shop
  endpoint: https://s3.example.com
  every: 500ms
  keep: 7d
  credentialsSecret: "123"
  keySecret: age
serviceAccountName: firn
restore: {from: bucket}
