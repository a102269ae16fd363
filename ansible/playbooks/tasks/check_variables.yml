---
- name: Require the variables that Terraform outputs
  ansible.builtin.assert:
    that: lookup('ansible.builtin.vars', item, default='') | default('', true) | trim | length > 0
    fail_msg: >-
      {{ item }} is not set. Run "terraform output -json ansible_vars >authority.json" and pass
      "-e @authority.json". Nothing was changed.
    quiet: true
  loop:
    - authority_deployment
    - authority_store
    - authority_fingerprint
