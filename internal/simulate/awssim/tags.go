package awssim

import "slices"

// retag returns a copy of tags with the request's Tags set and its TagKeys removed. The limits on
// the number and the characters of tags are not simulated.
func retag(tags []tag, in input) []tag {
	kept := slices.DeleteFunc(slices.Clone(tags), func(old tag) bool {
		return slices.Contains(in.TagKeys, old.Key) ||
			slices.ContainsFunc(in.Tags, func(set tag) bool { return set.Key == old.Key })
	})
	return append(kept, in.Tags...)
}

// tagSecret handles TagResource and UntagResource.
func (a *Account) tagSecret(c Call, in input) (output, *Refusal) {
	at, found, refusal := a.writable(c, in.SecretID)
	if refusal != nil {
		return nil, refusal
	}
	a.store(c, at, found.with(func(s *secret) { s.tags = retag(s.tags, in) }), "")
	return output{}, nil
}

// tagParameter handles AddTagsToResource and RemoveTagsFromResource. Tags belong to the parameter,
// so no version is added.
func (a *Account) tagParameter(c Call, in input) (output, *Refusal) {
	at := place{SSM, c.Region, parameterName(c, in.ResourceID)}
	found := a.state.parameters[at]
	if found == nil {
		return nil, noResource(in.ResourceID)
	}
	a.recordWrite(c, at, "")
	a.state.parameters[at] = &parameter{versions: found.versions, tags: retag(found.tags, in)}
	return output{}, nil
}

func (a *Account) listParameterTags(c Call, in input) (output, *Refusal) {
	found := a.state.parameters[place{SSM, c.Region, parameterName(c, in.ResourceID)}]
	if found == nil {
		return nil, noResource(in.ResourceID)
	}
	return output{"TagList": append([]tag{}, found.tags...)}, nil
}

func noResource(id string) *Refusal {
	return refused("InvalidResourceId", "The resource ID %s is not valid.", id)
}
