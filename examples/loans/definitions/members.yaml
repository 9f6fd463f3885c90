# definitions/members.yaml
upcaster: members
category: member
steps:
  - {type: Joined, from: 1, to: 2, rename: {/name: /fullName}, default: {/language: en}}
