---
# status has no plan and no active controller, and --limit may exclude any controller. These values
# replace those of nodes.yml.
_asked: "{{ (_controllers | map('extract', hostvars) | selectattr('_candidates', 'defined') | first).inventory_hostname }}"
_candidate_hosts: "{{ hostvars[_asked]._candidates.hosts }}"
_abandoned_value: >-
  {{ hostvars[_asked].authority_abandoned_nodes | default(authority_abandoned_nodes) | default([], true) }}
