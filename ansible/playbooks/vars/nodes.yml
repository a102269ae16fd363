---
_authority_node_groups: "{{ ['linux', 'macos'] | select('in', groups) | list }}"
# The controllers' plan, for a play that also has nodes.
_authority_shared_plan: "{{ hostvars[_authority_controllers[0]]._authority_plan }}"
_authority_candidate_hosts: "{{ hostvars[_authority_controllers[0]]._authority_candidates.hosts }}"
# In a play's hosts, characters such as a space or a colon are operators. The wildcard "?" matches them.
_authority_candidate_patterns: >-
  {{ _authority_candidate_hosts | map('regex_replace', '[^\w.-]', '?') | list }}

# All hosts must agree, so the active controller's value wins. hostvars lacks the variables of
# import_playbook.
_authority_abandoned_value: >-
  {{ hostvars[_authority_shared_plan.active].authority_abandoned_nodes | default(authority_abandoned_nodes) | default([], true) }}
# "-e name=a,b" gives a string, in which "n1" would match "n10".
_authority_abandoned: >-
  {{ (_authority_abandoned_value.split(',') if _authority_abandoned_value is string else _authority_abandoned_value)
     | map('string') | map('trim') | select | list }}
