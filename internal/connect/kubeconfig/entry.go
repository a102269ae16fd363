package kubeconfig

import (
	"cmp"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// layer is what the selected cluster and user say.
func (s *selection) layer() (layer, *setting.Error) {
	at := s.clusterEntry()
	if s.cluster.Server == "" {
		return layer{}, at.err(setting.Wrong("it has no server", "Correct the kubeconfig"))
	}
	ca, err := dataOrFile(at.field("certificate-authority"), s.cluster.CertificateAuthorityData,
		s.cluster.CertificateAuthority)
	l := layer{
		server:        value{s.cluster.Server, at},
		serverName:    value{s.cluster.TLSServerName, at},
		proxy:         value{s.cluster.ProxyURL, at},
		ca:            ca,
		noCompression: s.cluster.DisableCompression,
		user:          s.readUser,
	}
	if s.cluster.InsecureSkipTLSVerify {
		l.insecure = value{"true", at}
	}
	return l, err
}

func (s *selection) readUser() (user, *setting.Error) {
	if s.user == nil {
		return user{}, nil
	}
	at := s.userEntry()
	u := user{AuthInfo: *s.user.DeepCopy(), describe: at.entry, at: at}
	cert, certErr := dataOrFile(at.field("client-certificate"), u.ClientCertificateData,
		u.ClientCertificate)
	key, keyErr := dataOrFile(at.field("client-key"), u.ClientKeyData, u.ClientKey)
	token, tokenErr := dataOrFile(at.field("tokenFile"), nil, u.TokenFile)
	cert.text = setting.WithoutKeys(cert.text) // the kubelet has both in one file
	u.cert, u.key, u.Token = cert, key, cmp.Or(token.text, u.Token)
	if u.Exec != nil {
		u.Exec.Config = s.cluster.Extensions[execGroup+"exec"]
	}
	return u, cmp.Or(certErr, keyErr, tokenErr)
}

// impersonation ignores the user's credential, which may be overridden and unusable.
func (s *selection) impersonation() (transport.ImpersonationConfig, *setting.Error) {
	config, err := user{AuthInfo: clientcmdapi.AuthInfo{
		Impersonate: s.user.Impersonate, ImpersonateGroups: s.user.ImpersonateGroups,
		ImpersonateUID: s.user.ImpersonateUID, ImpersonateUserExtra: s.user.ImpersonateUserExtra,
	}}.transportConfig()
	if err != nil {
		return transport.ImpersonationConfig{}, s.userEntry().err(setting.Wrong(err.Error(), `Set "as"`))
	}
	return config.Impersonate, nil
}
