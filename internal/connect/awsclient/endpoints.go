package awsclient

import (
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// resolveEndpoints returns the custom endpoints by service name, and restricts the host guard to
// those endpoints. cfg must already include the environment and the profile.
func (o *opening) resolveEndpoints(cfg aws.Config) (map[string]string, error) {
	addresses := map[string]string{}
	for _, service := range services {
		address := service.attribute(o.settings.Endpoints)
		if address == "" {
			address = aws.ToString(service.configured(cfg))
		}
		if address == "" {
			continue
		}
		parsed, found := setting.ParseAddress(address) // Validate has already checked an attribute
		if found.Found() {
			return nil, &setting.Error{
				Attribute: "endpoints." + service.name,
				Variable:  o.firstSet(service.variable, "AWS_ENDPOINT_URL"),
				Problem:   found.Problem, Remedy: found.Remedy,
			}
		}
		addresses[service.name] = address
		o.guard.allow(address)
		if source := o.endpointSource(service.id, parsed); !slices.Contains(o.guard.sources, source) {
			o.guard.sources = append(o.guard.sources, source)
		}
	}
	if !o.guard.active() {
		return addresses, nil
	}
	// Credential endpoints that the environment names explicitly are allowed too.
	for _, variable := range []string{
		"AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
	} {
		if address := o.env.Get(variable); address != "" {
			o.guard.allow(address)
		}
	}
	if o.env.Get("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != "" {
		o.guard.allow("http://169.254.170.2") // the ECS credentials endpoint
	}
	return addresses, nil
}

// configureSTS applies to every STS client, including the SDK's clients for a profile's roles.
func (o *opening) configureSTS(options *sts.Options) {
	if cache, ok := options.Credentials.(*aws.CredentialsCache); ok && o.inheritedRoleOf(cache) != "" {
		options.Credentials = renewAtExpiry(cache) // the source is an earlier role of the profile's chain
	}
	options.Credentials = o.replaceProcess(options.Credentials)
	setEndpoint(o.endpoints["sts"], &options.BaseEndpoint, &options.EndpointOptions.UseFIPSEndpoint,
		&options.EndpointOptions.UseDualStackEndpoint)
}

// setEndpoint points a client at address, and does nothing for "". FIPS and dual stack are turned
// off, because a machine may enable them globally and the SDK rejects them with a custom endpoint.
func setEndpoint(
	address string, base **string, fips *aws.FIPSEndpointState, dual *aws.DualStackEndpointState,
) {
	if address != "" {
		*base, *fips, *dual = &address, aws.FIPSEndpointStateDisabled, aws.DualStackEndpointStateDisabled
	}
}
