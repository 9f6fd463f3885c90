# Run by ".ci/run lint", for the lines that were written since this file was added.
# vet and staticcheck have steps of their own, which see all code.
version: "2"

run:
  build-tags: [buckets, kafka, large, planted, postgres, released]

linters:
  default: none
  enable: [copyloopvar, durationcheck, errcheck, ineffassign, misspell, reassign, rowserrcheck, unconvert]
  exclusions:
    generated: strict
    presets: [std-error-handling]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
