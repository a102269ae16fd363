---
_node_groups: "{{ ['linux', 'macos'] | select('in', groups) | list }}"
# The controllers' plan, for a play that also has nodes.
_shared_plan: "{{ hostvars[_controllers[0]]._plan }}"
_candidate_hosts: "{{ hostvars[_controllers[0]]._candidates.hosts }}"
# In a play's hosts, characters such as a space or a colon are operators. The wildcard "?" matches them.
_candidate_patterns: >-
  {{ _candidate_hosts | map('regex_replace', '[^\w.-]', '?') | list }}

# All hosts must agree, so the active controller's value wins. hostvars lacks the variables of
# import_playbook.
_abandoned_value: >-
  {{ hostvars[_shared_plan.active].authority_abandoned_nodes | default(authority_abandoned_nodes) | default([], true) }}
# "-e name=a,b" gives a string, in which "n1" would match "n10".
_abandoned: >-
  {{ (_abandoned_value.split(',') if _abandoned_value is string else _abandoned_value)
     | map('string') | map('trim') | select | list }}
