package kurrent

import (
	"fmt"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/firndb/firn"
)

// encoded is a message in its wire form. It must not be changed once it is sent.
type encoded []byte

// codec is gRPC's usual one, except that it passes an *encoded through.
type codec struct{ encoding.CodecV2 }

var messageCodec = codec{encoding.GetCodecV2(proto.Name)}

func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if m, ok := v.(*encoded); ok {
		return mem.BufferSlice{(*mem.SliceBuffer)(m)}, nil
	}
	return c.CodecV2.Marshal(v)
}

func (c codec) Unmarshal(data mem.BufferSlice, v any) error {
	if m, ok := v.(*encoded); ok {
		*m = data.Materialize()
		return nil
	}
	if m, ok := v.(protoreflect.ProtoMessage); ok && data.Len() > 2*partsMax {
		whole := data.Materialize()
		if countParts(whole, m.ProtoReflect().Descriptor(), 0) > partsMax {
			return fmt.Errorf("the message has more than %d events, properties and other parts; split it", partsMax)
		}
		data = mem.BufferSlice{mem.SliceBuffer(whole)}
	}
	return c.CodecV2.Unmarshal(data, v)
}

// A part of a message may have two bytes, and takes about partBytes once it is decoded.
const (
	partsMax  = 64 * firn.AppendEventsMax
	partBytes = 100
)

// countParts counts the nested messages and the elements of lists, up to the first malformed field.
func countParts(b []byte, message protoreflect.MessageDescriptor, depth int) (parts int) {
	for len(b) > 0 && parts <= partsMax && depth < protowire.DefaultRecursionLimit {
		number, typ, length := protowire.ConsumeField(b)
		if length < 0 {
			break
		}
		if field := message.Fields().ByNumber(number); field != nil && field.Message() != nil && typ == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(b)
			nested, _ := protowire.ConsumeBytes(b[tag:])
			parts += 1 + countParts(nested, field.Message(), depth+1)
		} else if field != nil && field.IsList() {
			parts++
		}
		b = b[length:]
	}
	return parts
}
