---
# status has no plan and no active controller, so these values replace those of nodes.yml.
# A controller lacks _deployment if --limit excludes the controller, or if its variables were refused.
_asked: "{{ (_controllers | map('extract', hostvars) | selectattr('_deployment', 'defined') | first).inventory_hostname }}"
_candidate_hosts: "{{ hostvars[_asked]._candidates.hosts }}"
_abandoned_value: >-
  {{ hostvars[_asked].authority_abandoned_nodes | default(authority_abandoned_nodes) | default([], true) }}
