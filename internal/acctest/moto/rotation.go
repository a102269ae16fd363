package moto

import (
	"net/http"
	"sync/atomic"
)

// AutomaticRotation makes DescribeSecret report a rotation schedule, until CancelRotateSecret is called.
func AutomaticRotation() []Fault {
	var cancelled atomic.Bool
	return []Fault{
		{Operation: "DescribeSecret", Act: func(x *Exchange) Response {
			return x.Forward().Edit(func(object map[string]any) { object["RotationEnabled"] = !cancelled.Load() })
		}},
		{Operation: "CancelRotateSecret", Act: func(*Exchange) Response {
			cancelled.Store(true)
			return Response{Status: http.StatusOK, Body: []byte("{}")}
		}},
	}
}
