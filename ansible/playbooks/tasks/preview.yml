---
- name: Report the steps that a real run would take
  ansible.builtin.debug:
    msg: "{{ _authority_steps.values() | list }}"
  changed_when: true
  when: ansible_check_mode and _authority_steps | length > 0

- name: Stop in check mode
  ansible.builtin.meta: end_play
  when: ansible_check_mode
