package awsclient

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/aws/aws-sdk-go-v2/config"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// readFiles has the SDK read the environment and the profile, and checks the files that they name.
// The SDK reads files of any size, ignores a missing shared file, and prints a path that it cannot
// open, which may be a pasted secret.
func (o *opening) readFiles(ctx context.Context) (err error) {
	if o.sdkEnv, err = config.NewEnvConfig(); err != nil {
		return o.loadError(err)
	}
	o.configFiles, err = o.paths("shared_config_files", o.settings.SharedConfigFiles,
		"AWS_CONFIG_FILE", o.sharedFile(o.sdkEnv.SharedConfigFile, config.DefaultSharedConfigFilename()))
	if err != nil {
		return err
	}
	o.credentialsFiles, err = o.paths("shared_credentials_files", o.settings.SharedCredentialsFiles,
		"AWS_SHARED_CREDENTIALS_FILE",
		o.sharedFile(o.sdkEnv.SharedCredentialsFile, config.DefaultSharedCredentialsFilename()))
	if err != nil {
		return err
	}
	var tokens []string
	if web := o.settings.AssumeRoleWithWebIdentity; web != nil && web.TokenFile != "" {
		tokens = []string{web.TokenFile}
	}
	tokens, err = o.paths(attrWebFile, tokens, "AWS_WEB_IDENTITY_TOKEN_FILE",
		o.sdkEnv.WebIdentityTokenFilePath)
	if err != nil {
		return err
	}
	o.tokenFile = tokens[0]

	o.shared, err = o.loadProfile(ctx, o.profile())
	name := o.profile()
	if missing, ok := errors.AsType[config.SharedConfigProfileNotExistError](err); ok {
		name = missing.Profile // LoadDefaultConfig decides later whether the profile may be missing
	} else if err != nil {
		return cmp.Or(o.loginSourceError(ctx, err), o.loadError(err))
	}
	return cmp.Or(o.checkIgnoredLines(name),
		checkSize(attrBundle,
			cmp.Or(o.settings.CustomCABundle, o.sdkEnv.CustomCABundle, o.shared.CustomCABundle)),
		checkSize("profile", o.sourceProfile().WebIdentityTokenFile),
		checkSize("", o.env.Get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")))
}

func (o *opening) loadProfile(ctx context.Context, name string) (config.SharedConfig, error) {
	return config.LoadSharedConfigProfile(ctx, name, func(l *config.LoadSharedConfigOptions) {
		l.ConfigFiles, l.CredentialsFiles = o.configFiles, o.credentialsFiles
	})
}

// paths returns the attribute's expanded paths, which must exist. If none is configured, paths
// returns the fallback: the variable's value or the SDK's default.
func (o *opening) paths(
	attribute string, configured []string, variable, fallback string,
) ([]string, error) {
	if found := setting.CheckPath(o.env.Get(variable)); found.Found() {
		return nil, &setting.Error{Attribute: attribute, Variable: variable, Problem: found.Problem,
			Remedy: found.Remedy}
	}
	if len(configured) == 0 {
		return []string{fallback}, checkSize(attribute, fallback)
	}
	var paths []string
	for _, path := range configured {
		path, found := setting.ExpandHome(path, o.env)
		switch info, err := os.Stat(path); {
		case found.Found():
			return nil, &setting.Error{Attribute: attribute, Problem: found.Problem, Remedy: found.Remedy}
		case err != nil:
			return nil, &setting.Error{Attribute: attribute, Problem: "cannot be used: " + err.Error(),
				Remedy: "Correct or remove the path", Cause: err}
		case info.IsDir():
			return nil, &setting.Error{Attribute: attribute, Problem: path + " is a directory",
				Remedy: "Use the path of a file"}
		}
		if err := checkSize(attribute, path); err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// peek reads a file that the SDK reads too. The result is empty for a path that cannot be reached,
// such as another user's home, and for a pipe, which can be read only once.
func peek(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && info.Mode()&fs.ModeNamedPipe == 0 {
		return setting.ReadLimited(path, setting.MaxFileSize)
	}
	return nil, nil
}

// checkSize refuses an oversized file. Other read errors matter only once the file is used.
func checkSize(attribute, path string) error {
	_, err := peek(path)
	if large, ok := errors.AsType[*setting.TooLargeError](err); ok {
		return &setting.Error{Attribute: attribute, Problem: path + " " + large.Error(),
			Remedy: "Check that the path names the right file", Cause: err}
	}
	return nil
}
