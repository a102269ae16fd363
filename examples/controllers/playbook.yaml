# Installs the published authority on every controller. Run billet's own playbook afterwards, and
# only if this one succeeded: a billet that starts without the authority creates its own.
- name: Adopt the published authority
  ansible.builtin.import_playbook: billetdev.authority.adopt
