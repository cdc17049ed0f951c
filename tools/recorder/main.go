// Command recorder runs a provider plugin behind a gRPC proxy that records its requests.
//
//	recorder PROVIDER
//
// RECORDER_LOG names the file to which it appends one line of JSON for each recorded request.
//
// RECORDER_LENIENT makes the provider usable with generated configurations. Validation always succeeds, and a crash or a
// slow response fails only the call that caused it.
package main

import (
	"context"
	"errors"
	"io"
	"log"
	"math"
	"os"
	"path"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/go-plugin"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

const lenientTimeout = 10 * time.Second

// message holds any protobuf message as unknown fields.
type message = emptypb.Empty

type call struct {
	method  string
	request *message
}

type proxy struct {
	plugin.NetRPCUnsupportedPlugin
	lenient bool
	// mutex serializes lenient calls, which can replace provider.
	mutex     sync.Mutex
	provider  *provider
	configure *call
}

func (*proxy) GRPCServer(*plugin.GRPCBroker, *grpc.Server) error { return nil }

func (*proxy) GRPCClient(context.Context, *plugin.GRPCBroker, *grpc.ClientConn) (any, error) {
	return nil, errors.ErrUnsupported
}

// handle forwards one call. Every RPC that an engine makes has a single request.
func (p *proxy) handle(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	current := call{method, &message{}}
	if err := stream.RecvMsg(current.request); err != nil {
		return err
	}
	name := path.Base(method)
	if err := record(name, current.request.ProtoReflect().GetUnknown()); err != nil {
		return err
	}
	if !p.lenient {
		return p.forward(stream.Context(), current, stream.SendMsg)
	}
	if strings.HasPrefix(name, "ValidateResource") {
		return stream.SendMsg(&message{})
	}

	p.mutex.Lock()
	defer p.mutex.Unlock()
	ctx := stream.Context()
	if strings.HasPrefix(name, "Configure") {
		p.configure = &current
	} else if name == "PlanResourceChange" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, lenientTimeout)
		defer cancel()
	}
	err := p.forward(ctx, current, stream.SendMsg)
	if status.Code(err) == codes.Unavailable {
		return errors.Join(errors.New("the provider crashed"), p.restart())
	}
	return err
}

func (p *proxy) forward(ctx context.Context, c call, respond func(any) error) error {
	stream, err := p.provider.connection.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, c.method)
	if err != nil {
		return err
	}
	if err := stream.SendMsg(c.request); err != nil {
		return err
	}
	for {
		response := &message{}
		if err := stream.RecvMsg(response); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := respond(response); err != nil {
			return err
		}
	}
}

func (p *proxy) restart() error {
	p.provider.stop()
	started, err := start(os.Args[1])
	if err != nil {
		return err
	}
	p.provider = started
	if p.configure == nil {
		return nil
	}
	return p.forward(context.Background(), *p.configure, func(any) error { return nil })
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: recorder PROVIDER")
	}
	// The provider is killed when the thread that started it ends.
	runtime.LockOSThread()
	started, err := start(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	p := &proxy{provider: started, lenient: os.Getenv("RECORDER_LENIENT") != ""}
	const cookie = "TF_PLUGIN_MAGIC_COOKIE"
	plugin.Serve(&plugin.ServeConfig{
		HandshakeConfig:  plugin.HandshakeConfig{MagicCookieKey: cookie, MagicCookieValue: os.Getenv(cookie)},
		VersionedPlugins: map[int]plugin.PluginSet{started.protocol: {"provider": p}},
		Logger:           hclog.NewNullLogger(),
		GRPCServer: func(options []grpc.ServerOption) *grpc.Server {
			options = append(options, grpc.UnknownServiceHandler(p.handle), grpc.MaxRecvMsgSize(math.MaxInt32))
			return grpc.NewServer(options...)
		},
	})
	p.provider.stop()
}
