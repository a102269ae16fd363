package awsclient

import (
	"context"
	"io"

	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// addPlainBody hides from the transport that a request's body can write itself. The SDK closes the body
// once the head of the answer is there, and a closed one that is asked to write itself fails with io.EOF:
// the transport takes that for a broken connection and cuts it, and the rest of the answer, which says
// whether something was published, is lost. A closed body that is only read has ended.
func addPlainBody(stack *middleware.Stack) error {
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletPlainBody", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		if request, ok := in.Request.(*smithyhttp.Request); ok && request.GetStream() != nil {
			plain, err := request.SetStream(struct{ io.Reader }{request.GetStream()})
			if err != nil {
				return middleware.DeserializeOutput{}, middleware.Metadata{}, err
			}
			in.Request = plain
		}
		return next.HandleDeserialize(ctx, in)
	}), middleware.After)
}
