# Installs the published authority on every controller. With billet's role, a new controller takes
# four steps: converge that host alone with its services disabled, run this playbook, start billet
# once, and converge again. Start billet only if this playbook succeeded: a billet that starts
# without the authority creates its own.
# https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/controllers.md
- name: Adopt the published authority
  ansible.builtin.import_playbook: billetdev.authority.adopt
