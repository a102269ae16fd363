---
# Runs on the controllers. _server_runs says whether billet may be asked for its nodes.
- name: Find the hosts that may be nodes # noqa: run-once[task]
  billetdev.authority.find_nodes:
    groups: "{{ _node_groups + _controller_groups }}"
  register: _candidates
  run_once: true

# Later plays need these values of any controller, and hostvars lacks a play's variables.
- name: Record how to run billet
  ansible.builtin.set_fact:
    _deployment: "{{ _target.deployment }}"
    _installation:
      user: "{{ _user }}"
      binary: "{{ _billet_binary }}"
      config: "{{ _billet_config_file }}"

# Unless the server runs, billet would create or migrate its ledger, also under --check.
- name: List the admitted nodes
  billetdev.authority.admission_info:
    binary: "{{ _billet_binary }}"
    config: "{{ _billet_config_file }}"
    user: "{{ _user }}"
    group: "{{ _group }}"
  register: _admissions
  when: _server_runs | bool
  # The report on the nodes mentions a failure, as a warning.
  failed_when: false
