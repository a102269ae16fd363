package awssim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Limits of the Parameter Store.
const (
	standardLimit = 4_096
	advancedLimit = 8_192
	historyLimit  = 100
)

const (
	standardTier    = "Standard"
	advancedTier    = "Advanced"
	intelligentTier = "Intelligent-Tiering"
)

func noParameter(name string) *Refusal {
	return refused("ParameterNotFound", "Parameter %s not found.", name)
}

func (a *Account) getParameter(c Call, in input) (output, *Refusal) {
	name, selector, selected := strings.Cut(parameterName(c, in.Name), ":")
	at := place{SSM, c.Region, name}
	found := a.state.parameters[at]
	if old := a.lagging(at); old != nil {
		found = old.parameter
	}
	if found == nil {
		return nil, noParameter(name)
	}
	chosen := found.newest()
	if selected {
		number, _ := strconv.Atoi(selector)
		i := slices.IndexFunc(found.versions, func(v parameterVersion) bool {
			return v.number == number
		})
		if i < 0 {
			return nil, refused("ParameterVersionNotFound", "Systems Manager could not find version "+
				"%s of %s. Verify the version and try again.", selector, name)
		}
		chosen = found.versions[i]
	}
	out := chosen.output(c, name, in.WithDecryption)
	if selected {
		out["Selector"] = ":" + selector
	}
	return output{"Parameter": out}, nil
}

func parameterName(c Call, name string) string {
	prefix := fmt.Sprintf("arn:aws:ssm:%s:%s:parameter", c.Region, AccountID)
	if path, found := strings.CutPrefix(name, prefix); found {
		return path
	}
	return name
}

func (v parameterVersion) output(c Call, name string, decrypt bool) output {
	value := v.value
	if v.kind == "SecureString" && !decrypt {
		value = "AQICAHh" + strconv.Itoa(v.number) + "=="
	}
	return output{
		"Name": name, "Type": v.kind, "Value": value, "Version": v.number, "DataType": "text",
		"LastModifiedDate": seconds(v.modified),
		"ARN": fmt.Sprintf("arn:aws:ssm:%s:%s:parameter/%s", c.Region, AccountID,
			strings.TrimPrefix(name, "/")),
	}
}

func (a *Account) putParameter(c Call, in input) (output, *Refusal) {
	at := place{SSM, c.Region, parameterName(c, in.Name)}
	found := a.state.parameters[at]
	if refusal := checkName(at.name); refusal != nil {
		return nil, refusal
	}
	next := parameterVersion{number: 1, value: in.Value, kind: in.Type, key: in.KeyID, modified: a.now()}
	var history []parameterVersion
	tags := in.Tags
	if in.Overwrite && len(tags) > 0 {
		return nil, refused("ValidationException", "Invalid request: tags and overwrite can't be "+
			"used together.")
	}
	if found != nil {
		if !in.Overwrite {
			return nil, refused("ParameterAlreadyExists", "The parameter already exists. To "+
				"overwrite this value, set the overwrite option in the request to true.")
		}
		last := found.newest()
		next.number, history, tags = last.number+1, found.versions, found.tags
		if next.kind == "" {
			next.kind = last.kind
		}
		next.tier = last.tier
	}
	tier, refusal := next.tierFor(in.Tier)
	switch {
	case len(in.Value) == 0:
		return nil, refused("ValidationException", "1 validation error detected: Value '' at 'value' "+
			"failed to satisfy constraint: Member must have length greater than or equal to 1.")
	case next.kind == "":
		return nil, refused("ValidationException",
			"A parameter type is required when you create a parameter.")
	case refusal != nil:
		return nil, refusal
	}
	next.tier = tier
	history = append(slices.Clone(history), next)
	if len(history) > historyLimit {
		history = history[len(history)-historyLimit:]
	}
	a.recordWrite(c, at, strconv.Itoa(next.number))
	a.state.parameters[at] = &parameter{versions: history, tags: tags}
	return output{"Version": next.number, "Tier": next.tier}, nil
}

// tierFor returns the tier of a new version. The tier must fit the value, and cannot be lower than
// the previous tier.
func (v parameterVersion) tierFor(asked string) (string, *Refusal) {
	tier := asked
	if asked == "" || asked == intelligentTier {
		tier = v.tier
		if len(v.value) > standardLimit && (asked == intelligentTier || v.tier == advancedTier) {
			tier = advancedTier
		}
		if tier == "" {
			tier = standardTier
		}
	}
	switch {
	case tier == standardTier && v.tier == advancedTier:
		return "", refused("ValidationException", "This parameter uses the advanced-parameter tier. "+
			"You can't downgrade a parameter from the advanced-parameter tier to the "+
			"standard-parameter tier. If necessary, you can delete the advanced parameter and "+
			"recreate it as a standard parameter.")
	case tier == standardTier && len(v.value) > standardLimit:
		return "", refused("ValidationException", "Standard tier parameters support a maximum "+
			"parameter value of %d characters. To create a larger parameter value, upgrade the "+
			"parameter to use the advanced-parameter tier.", standardLimit)
	case len(v.value) > advancedLimit:
		return "", refused("ValidationException", "Advanced tier parameters support a maximum "+
			"parameter value of %d characters.", advancedLimit)
	}
	return tier, nil
}

func checkName(name string) *Refusal {
	bare := strings.ToLower(strings.TrimLeft(name, "/"))
	switch {
	case strings.HasPrefix(bare, "aws") && strings.Count(name, "/") > 1:
		return refused("AccessDeniedException", "No access to reserved parameter name: %s.", name)
	case strings.HasPrefix(bare, "aws") || strings.HasPrefix(bare, "ssm"):
		return refused("ValidationException",
			`Parameter name: can't be prefixed with "aws" or "ssm" (case-insensitive).`)
	}
	return nil
}

func (a *Account) deleteParameter(c Call, in input) (output, *Refusal) {
	at := place{SSM, c.Region, parameterName(c, in.Name)}
	if a.state.parameters[at] == nil {
		return nil, noParameter(in.Name)
	}
	a.recordWrite(c, at, "")
	delete(a.state.parameters, at)
	return output{}, nil
}

func (a *Account) getParameterHistory(c Call, in input) (output, *Refusal) {
	at := place{SSM, c.Region, parameterName(c, in.Name)}
	found := a.state.parameters[at]
	if found == nil {
		return nil, noParameter(in.Name)
	}
	list := []output{}
	for _, one := range found.versions {
		out := one.output(c, at.name, in.WithDecryption)
		delete(out, "ARN")
		out["Tier"] = one.tier
		list = append(list, out)
	}
	return output{"Parameters": list}, nil
}
