# Only the job that rotates defines outputs.
all:
  vars:
    authority_kms_key_id: "{{ outputs.key }}"
    authority_restart_command: "{{ outputs.restart }}"
    authority_abandoned_nodes: "{{ outputs.gone }}"
