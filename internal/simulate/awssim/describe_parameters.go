package awssim

import "cmp"

// parameterFilter is a filter of DescribeParameters. Only exact names are simulated.
type parameterFilter struct {
	Key, Option string
	Values      []string
}

func (a *Account) describeParameters(c Call, in input) (output, *Refusal) {
	filters := in.ParameterFilters
	if len(filters) != 1 || filters[0].Key != "Name" || filters[0].Option != "Equals" {
		return nil, refused("InvalidFilterKey", "Only the filter Name Equals is simulated.")
	}
	list := []output{}
	for _, name := range filters[0].Values {
		if found := a.state.parameters[place{SSM, c.Region, name}]; found != nil {
			list = append(list, output{"Name": name, "KeyId": cmp.Or(found.newest().key, "alias/aws/ssm")})
		}
	}
	return output{"Parameters": list}, nil
}
