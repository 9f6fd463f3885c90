# ".ci/run lint" runs the enabled linters, for the lines that were written since this file was added.
# ".ci/run analyze" runs govet, staticcheck and unused instead, for all code.
version: "2"

run:
  build-tags: [buckets, kafka, large, postgres, released] # "planted" would compile the whole module again

linters:
  default: none
  enable: [copyloopvar, durationcheck, errcheck, ineffassign, misspell, reassign, rowserrcheck, unconvert]
  settings:
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023] # as the command's default
  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
      - linters: [staticcheck] # these have a lint:ignore, which golangci-lint does not read
        source: sqlite3\.(CreateModule|ExtensionInit)\(
        text: SA1019

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
