---
# Checks _report, a host command's JSON report. billet would not survive its next restart.
- name: Refuse an authority that billet cannot read
  ansible.builtin.assert:
    that: _report.inaccessible is undefined
    fail_msg: "{{ inventory_hostname }} was not restarted. {{ _report.inaccessible.remedy | default('') }}"
    quiet: true
