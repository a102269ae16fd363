package playbooks_test

// inventory is Ansible's YAML inventory, by group name.
type inventory map[string]group

type group struct {
	Hosts map[string]*hostVariables `json:"hosts"`
}

type hostVariables struct {
	Connection    string `json:"ansible_connection"`
	Become        bool   `json:"ansible_become"`
	BecomeCommand string `json:"ansible_become_exe,omitempty"`
	Python        string `json:"ansible_python_interpreter,omitempty"`
	SSHExecutable string `json:"ansible_ssh_executable,omitempty"`

	Config       billetConfig `json:"billet_config,omitzero"`
	User         string       `json:"billet_service_user,omitempty"`
	Group        string       `json:"billet_service_group,omitempty"`
	LedgerVolume string       `json:"billet_ledger_volume_id,omitempty"`

	BilletBinary     string            `json:"authority_billet_binary,omitempty"`
	BilletConfigFile string            `json:"authority_billet_config,omitempty"`
	RestartCommand   string            `json:"authority_restart_command,omitempty"`
	Environment      map[string]string `json:"authority_environment,omitempty"`
}

type billetConfig struct {
	Server serverConfig `json:"server,omitzero"`
	Node   nodeConfig   `json:"node,omitzero"`
}

type serverConfig struct {
	StateDir    string `json:"state_dir,omitempty"`
	IdentityDir string `json:"identity_dir,omitempty"`
}

type nodeConfig struct {
	TLS nodeTLS `json:"tls,omitzero"`
}

type nodeTLS struct {
	Certificate string `json:"cert"`
	TrustBundle string `json:"ca"`
}

// extraVariables is the file that is passed with -e.
type extraVariables struct {
	Deployment       string   `json:"authority_deployment,omitempty"`
	Store            string   `json:"authority_store,omitempty"`
	Fingerprint      string   `json:"authority_fingerprint,omitempty"`
	Binary           string   `json:"authority_binary,omitempty"`
	BinaryDir        string   `json:"authority_binary_dir,omitempty"`
	Abandoned        []string `json:"authority_abandoned_nodes,omitempty"`
	ActiveController string   `json:"authority_active_controller,omitempty"`
	// The simulated systemd units change state immediately, so the playbooks need not wait.
	SettleSeconds *int `json:"authority_settle_seconds,omitempty"`
	StartSeconds  int  `json:"authority_start_seconds"`
}

func (i inventory) add(groupName, host string, variables *hostVariables) {
	if i[groupName].Hosts == nil {
		i[groupName] = group{Hosts: map[string]*hostVariables{}}
	}
	variables.Connection = "local"
	i[groupName].Hosts[host] = variables
}

func (i inventory) host(name string) *hostVariables {
	for _, g := range i {
		if variables, ok := g.Hosts[name]; ok {
			return variables
		}
	}
	return nil
}
