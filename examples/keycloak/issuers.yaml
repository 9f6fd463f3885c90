# For firn serve --issuers, with the realm in realm.json. See docs/guides/single-sign-on.md.
- issuer: http://localhost:8080/realms/shop
  audience: firn
  users:
    - {when: {/groups: /dba}, user: dba}
    - {when: {/azp: checkout}, user: checkout}
    - {when: {/azp: portal}, user: customer, tenant: /tenant}
  console: {name: Keycloak, client: firn-console, url: "http://127.0.0.1:7420/console/"}
