# Only the job that provisions defines outputs.
all:
  vars:
    billet_ledger_volume_id: "{{ outputs.volume }}"
    billet_service_home: "{{ outputs.home }}"
    authority_binary_dir: "{{ outputs.downloads }}"
