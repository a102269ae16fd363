---
# The variables of README.md with their defaults. Playbook variables outrank the inventory, so these
# names differ from the names that users set. The facts of a site's earlier plays outrank playbook
# variables, so every internal name begins with _authority_.
_authority_controller_groups: "{{ ['control_plane', 'controllers'] | select('in', groups) | list }}"
_authority_controllers: "{{ _authority_controller_groups | map('extract', groups) | flatten | unique }}"

_authority_user: "{{ billet_service_user | default('billet') }}"
_authority_group: "{{ billet_service_group | default('billet') }}"
_authority_home: "{{ billet_service_home | default('/var/lib/billet') }}"
_authority_state_dir: "{{ _authority_variables.state_dir }}"

_authority_binary: "{{ authority_binary | default('/usr/local/bin/terraform-provider-billet') }}"
_authority_installs_binary: "{{ authority_binary_dir | default(none) is not none }}"
_authority_billet_binary: "{{ authority_billet_binary | default('/usr/bin/billet') }}"
_authority_billet_config_file: "{{ authority_billet_config | default('/etc/billet/billet.yaml') }}"
_authority_environment: "{{ authority_environment | default({}) }}"
_authority_fingerprint: "{{ authority_fingerprint | trim }}"
_authority_kms_key_id: "{{ authority_kms_key_id | default('', true) }}"
_authority_restart_command: "{{ authority_restart_command | default('') }}"

_authority_target:
  host: "{{ inventory_hostname }}"
  binary: "{{ _authority_binary }}"
  deployment: "{{ authority_deployment | trim | string }}"
  state_dir: "{{ _authority_state_dir }}"
  store: "{{ authority_store }}"
  region: "{{ authority_region | default('', true) }}"

_authority_unit:
  name: "{{ authority_service_unit | default('billet-server.service') }}"
  # A server that cannot reach GitHub opens its node port, and exits after about 20 seconds. In a
  # pair, the promoted standby goes through that first.
  settle_seconds: "{{ 60 if authority_settle_seconds | default(none) is none else authority_settle_seconds }}"
  start_seconds: "{{ 60 if authority_start_seconds | default(none) is none else authority_start_seconds }}"

# This file holds the new fingerprint while a running server may trust both authorities. rotate
# writes the file after its restart and retire removes the file after its restart, so an interrupted
# run knows which restarts are still due.
_authority_overlap_file: "{{ _authority_state_dir }}/authority-overlap"

# This controller's steps. Every task that changes a controller asks this variable. Unless the checks
# passed and every controller is still in the play, the answer is an error and not an empty list, so
# that a host which dropped out cannot turn a check into a skip.
_authority_steps: >-
  {{ _authority_plan.steps[inventory_hostname]
     if _authority_checks_passed and _authority_controllers is subset(ansible_play_hosts) else
     undef('A check did not run, or a controller has left the play. Run the whole playbook again.') }}

_authority_guides: https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/

_authority_failover_advice: >-
  {{ [] if _authority_controllers | length == 1 else
     ['A restart can promote the standby: check that the address reaches the controller that serves.'] }}
