---
# Restarts the controller in _restart, and checks that billet is back. Only then does it record what
# the server has loaded: the overlap that ends in the fingerprint _loaded_overlap, or no overlap if
# that variable is empty.
- name: Restart the {{ _restart.role }}
  billetdev.authority.restart:
    host: "{{ inventory_hostname }}"
    unit: "{{ _unit }}"
    command: "{{ _restart_command }}"
    failure_advice: "{{ _restart.failure_advice }}"
  register: _restarted
  when: "'restart' in _steps and inventory_hostname == _restart.host"

# Every controller is probed, because the restart may have promoted the standby. Without a unit to
# watch, the node port must show that the server stays up.
- name: Probe the node port after restarting the {{ _restart.role }}
  billetdev.authority.listener_info:
    listen: "{{ _controller.listen }}"
    settle_seconds: &port_settle_seconds >-
      {{ _unit.settle_seconds if _controller.unit_state == 'absent' and inventory_hostname == _restart.host else 0 }}
  register: _probe
  when: _controller.listen is not none

- name: Wait for the node port after restarting the {{ _restart.role }}
  billetdev.authority.listener_info:
    listen: "{{ _controller.listen }}"
    wait_seconds: "{{ _unit.start_seconds }}"
    settle_seconds: *port_settle_seconds
  register: _late_probe
  vars:
    _answers: "{{ _controllers | map('extract', hostvars, '_probe') | map(attribute='presented', default='') }}"
  when: _controller.listen is not none and (_probe.error is not none or _plan.must_answer and _answers is not any)

- name: Check that billet is back after restarting the {{ _restart.role }} # noqa: run-once[task]
  billetdev.authority.check_serving:
    plan: "{{ _plan }}"
    restart: "{{ _restart }}"
  register: _serving
  run_once: true

- name: Record the restart
  when: "'restart' in _steps and inventory_hostname == _restart.host and _serving.passed"
  block:
    - name: Record that the server has loaded the overlap
      ansible.builtin.import_tasks: record_overlap.yml
      when: _loaded_overlap | length > 0

    - name: Record that the server has dropped the old authority
      ansible.builtin.file:
        path: "{{ _overlap_file }}"
        state: absent
      when: _loaded_overlap | length == 0

    - name: Report the restart of the {{ _restart.role }}
      ansible.builtin.debug:
        msg: "{{ _serving.summary }}"
