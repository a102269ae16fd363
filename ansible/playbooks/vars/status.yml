---
# status has no plan and no active controller, so these values replace those of nodes.yml.
# A controller lacks _authority_deployment if --limit excludes the controller, or if its variables were refused.
_authority_asked: >-
  {{ (_authority_controllers | map('extract', hostvars)
      | selectattr('_authority_deployment', 'defined') | first).inventory_hostname }}
_authority_candidate_hosts: "{{ hostvars[_authority_asked]._authority_candidates.hosts }}"
_authority_abandoned_value: >-
  {{ hostvars[_authority_asked].authority_abandoned_nodes | default(authority_abandoned_nodes) | default([], true) }}
