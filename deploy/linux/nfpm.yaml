# The .deb and .rpm packages. deploy/pack sets the variables.
name: firn
version: ${VERSION}
release: "1"
arch: ${ARCH}
section: database
priority: optional
maintainer: The Firn authors
license: Apache-2.0
description: |-
  Event-sourcing database
  Firn stores streams of events, replicates them with Raft, and reads them as of
  any past moment. This package has the server and the command line.
recommends: [ca-certificates]
overrides:
  rpm: {depends: [/usr/sbin/useradd]}
deb: {predepends: [passwd]}
rpm: {buildhost: localhost}
scripts:
  preinstall: deploy/linux/preinstall
  postinstall: deploy/linux/postinstall
  preremove: deploy/linux/preremove
  postremove: deploy/linux/postremove

# Every mode is given, so that the builder's umask does not matter.
contents:
  - {src: "${STAGED}/firn", dst: /usr/bin/firn, expand: true, file_info: {mode: 0755}}
  - {dst: /etc/firn, type: dir, file_info: {mode: 0750, group: firn}}
  - {dst: /etc/firn/certs, type: dir, file_info: {mode: 0750, group: firn}}
  - {src: deploy/systemd/firn.env, dst: /etc/firn/firn.env, type: config|noreplace, file_info: {mode: 0640, group: firn}}
  # The template from which postinstall creates /etc/firn/firn.yaml.
  - {dst: /usr/share/firn, type: dir, file_info: {mode: 0755}}
  - {src: deploy/systemd/firn.yaml, dst: /usr/share/firn/firn.yaml, file_info: {mode: 0644}}
  - &staged {src: "${STAGED}/firn.service", dst: /usr/lib/systemd/system/firn.service, expand: true, file_info: {mode: 0644}}
  - {<<: *staged, src: "${STAGED}/firn.1.gz", dst: /usr/share/man/man1/firn.1.gz}
  - {<<: *staged, src: "${STAGED}/completions/firn.bash", dst: /usr/share/bash-completion/completions/firn}
  - {<<: *staged, src: "${STAGED}/completions/firn.fish", dst: /usr/share/fish/vendor_completions.d/firn.fish}
  - {<<: *staged, src: "${STAGED}/completions/firn.zsh", dst: /usr/share/zsh/vendor-completions/_firn, packager: deb}
  - {<<: *staged, src: "${STAGED}/completions/firn.zsh", dst: /usr/share/zsh/site-functions/_firn, packager: rpm}
  - {dst: /usr/share/doc/firn, type: dir, file_info: {mode: 0755}}
  - {<<: *staged, src: "${STAGED}/LICENSE", dst: /usr/share/doc/firn/copyright}
  - {<<: *staged, src: "${STAGED}/THIRD-PARTY-LICENSES", dst: /usr/share/doc/firn/THIRD-PARTY-LICENSES}
