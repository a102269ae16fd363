---
# The variables of README.md with their defaults. Playbook variables outrank the inventory, so these
# names differ from the names that users set.
_controller_groups: "{{ ['control_plane', 'controllers'] | select('in', groups) | list }}"
_controllers: "{{ _controller_groups | map('extract', groups) | flatten | unique }}"

_user: "{{ billet_service_user | default('billet') }}"
_group: "{{ billet_service_group | default('billet') }}"
_home: "{{ billet_service_home | default('/var/lib/billet') }}"
_state_dir: "{{ _variables.state_dir }}"

_binary: "{{ authority_binary | default('/usr/local/bin/terraform-provider-billet') }}"
_billet_binary: "{{ authority_billet_binary | default('/usr/bin/billet') }}"
_billet_config_file: "{{ authority_billet_config | default('/etc/billet/billet.yaml') }}"
_environment: "{{ authority_environment | default({}) }}"
_fingerprint: "{{ authority_fingerprint | trim }}"
_kms_key_id: "{{ authority_kms_key_id | default('', true) }}"
_restart_command: "{{ authority_restart_command | default('') }}"

_target:
  host: "{{ inventory_hostname }}"
  binary: "{{ _binary }}"
  deployment: "{{ authority_deployment | string }}"
  state_dir: "{{ _state_dir }}"
  store: "{{ authority_store }}"
  region: "{{ authority_region | default('', true) }}"

_unit:
  name: "{{ authority_service_unit | default('billet-server.service') }}"
  # A server that cannot reach GitHub opens its node port, and exits after about 20 seconds. In a
  # pair, the promoted standby goes through that first.
  settle_seconds: "{{ authority_settle_seconds | default(60) }}"
  start_seconds: "{{ authority_start_seconds | default(60) }}"

# This file holds the new fingerprint while a running server may trust both authorities. rotate
# writes the file after its restart and retire removes the file after its restart, so an interrupted
# run knows which restarts are still due.
_overlap_file: "{{ _state_dir }}/authority-overlap"

# This controller's steps. Every task that changes a controller asks this variable. Unless the checks
# passed and every controller is still in the play, the answer is an error and not an empty list, so
# that a host which dropped out cannot turn a check into a skip.
_steps: >-
  {{ _plan.steps[inventory_hostname] if _checks_passed and _controllers is subset(ansible_play_hosts) else
     undef('A check did not run, or a controller has left the play. Run the whole playbook again.') }}

_guides: https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/

_failover_advice: >-
  {{ [] if _controllers | length == 1 else
     ['A restart can promote the standby: check that the address reaches the controller that serves.'] }}
