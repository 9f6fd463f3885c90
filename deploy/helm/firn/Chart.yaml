apiVersion: v2
name: firn
description: An event-sourcing database, replicated with Raft
kubeVersion: ">=1.27.0-0"
# deploy/release replaces both with the version of the release.
version: 0.7.0
appVersion: devel
