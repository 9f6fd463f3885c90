# ".ci/run analyze" reports what govet, staticcheck and unused find in all code, and what the other linters find in the
# lines that were written since this file was added.
version: "2"

run:
  build-tags: [buckets, integration, kafka, large, postgres, released] # "planted" would compile the whole module again

linters:
  default: none
  enable: [copyloopvar, durationcheck, errcheck, govet, ineffassign, misspell, reassign, rowserrcheck, staticcheck, unconvert, unused]
  settings:
    govet:
      disable: [inline] # is not one of "go vet"
    staticcheck:
      # As the command's default, without the last five: they analyse every function of every library. ".ci/long static" has them.
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023, -S1011, -SA4017, -SA4018, -SA4023, -SA5012]
  exclusions:
    generated: strict
    presets: [std-error-handling]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false # a finding that counts only on new lines must not hide one that always counts
