---
# Restarts the controller in _authority_restart, and checks that billet is back. Only then does it record what
# the server has loaded: the overlap that ends in the fingerprint _authority_loaded_overlap, or no overlap if
# that variable is empty.
- name: Restart the {{ _authority_restart.role }}
  billetdev.authority.restart:
    host: "{{ inventory_hostname }}"
    unit: "{{ _authority_unit }}"
    command: "{{ _authority_restart_command }}"
    failure_advice: "{{ _authority_restart.failure_advice }}"
  register: _authority_restarted
  when: "'restart' in _authority_steps and inventory_hostname == _authority_restart.host"

# Every controller is probed, because the restart may have promoted the standby. Without a unit to
# watch, the node port must show that the server stays up.
- name: Probe the node port after restarting the {{ _authority_restart.role }}
  billetdev.authority.listener_info:
    listen: "{{ _authority_controller.listen }}"
    settle_seconds: &port_settle_seconds >-
      {{ _authority_unit.settle_seconds
         if _authority_controller.unit_state == 'absent' and inventory_hostname == _authority_restart.host else 0 }}
  register: _authority_probe
  when: _authority_controller.listen is not none

- name: Wait for the node port after restarting the {{ _authority_restart.role }}
  billetdev.authority.listener_info:
    listen: "{{ _authority_controller.listen }}"
    wait_seconds: "{{ _authority_unit.start_seconds }}"
    settle_seconds: *port_settle_seconds
  register: _authority_late_probe
  vars:
    _authority_presented: >-
      {{ _authority_controllers | map('extract', hostvars, '_authority_probe') | map(attribute='presented', default='') }}
  when:
    - _authority_controller.listen is not none
    - _authority_probe.error is not none or _authority_plan.must_answer and _authority_presented is not any

- name: Check that billet is back after restarting the {{ _authority_restart.role }} # noqa: run-once[task]
  billetdev.authority.check_serving:
    plan: "{{ _authority_plan }}"
    restart: "{{ _authority_restart }}"
  register: _authority_serving
  run_once: true

- name: Record the restart
  when: "'restart' in _authority_steps and inventory_hostname == _authority_restart.host and _authority_serving.passed"
  block:
    - name: Record that the server has loaded the overlap
      ansible.builtin.import_tasks: record_overlap.yml
      when: _authority_loaded_overlap | length > 0

    - name: Record that the server has dropped the old authority
      ansible.builtin.file:
        path: "{{ _authority_overlap_file }}"
        state: absent
      when: _authority_loaded_overlap | length == 0

    - name: Report the restart of the {{ _authority_restart.role }}
      ansible.builtin.debug:
        msg: "{{ _authority_serving.summary }}"
