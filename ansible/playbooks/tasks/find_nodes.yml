---
# Runs on the controllers. _authority_server_runs says whether billet may be asked for its nodes.
- name: Find the hosts that may be nodes # noqa: run-once[task]
  billetdev.authority.find_nodes:
    groups: "{{ _authority_node_groups + _authority_controller_groups }}"
  register: _authority_candidates
  run_once: true

# Later plays need these values of any controller, and hostvars lacks a play's variables.
- name: Record how to run billet
  ansible.builtin.set_fact:
    _authority_deployment: "{{ _authority_target.deployment }}"
    _authority_installation:
      user: "{{ _authority_user }}"
      binary: "{{ _authority_billet_binary }}"
      config: "{{ _authority_billet_config_file }}"

# Unless the server runs, billet would create or migrate its ledger, also under --check.
- name: List the admitted nodes
  billetdev.authority.admission_info:
    binary: "{{ _authority_billet_binary }}"
    config: "{{ _authority_billet_config_file }}"
    user: "{{ _authority_user }}"
    group: "{{ _authority_group }}"
  register: _authority_admissions
  when: _authority_server_runs | bool
  # The report on the nodes mentions a failure, as a warning.
  failed_when: false
