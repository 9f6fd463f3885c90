# definitions/members-test.yaml
test: an old member has a full name and a language
given:
  - {stream: member-ann, type: Joined, data: {name: Ann Lee}}
expect:
  - {state: member-ann, equals: {fullName: Ann Lee, language: en}}
