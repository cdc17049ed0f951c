package main

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// provider is a running plugin process.
type provider struct {
	command    *exec.Cmd
	connection *grpc.ClientConn
	protocol   int
}

func start(program string) (*provider, error) {
	command := exec.Command(program)
	// Without a client certificate, the plugin serves its private socket without TLS.
	command.Env = append(os.Environ(), "PLUGIN_CLIENT_CERT=", "TF_LOG_SDK=off")
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	stdout, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	line, _ := bufio.NewReader(stdout).ReadString('\n')
	handshake := strings.Split(line, "|")
	if len(handshake) < 5 {
		return nil, fmt.Errorf("%s printed an invalid handshake: %q", program, line)
	}
	protocol, err := strconv.Atoi(handshake[1])
	if err != nil {
		return nil, err
	}
	connection, err := grpc.NewClient(
		"unix://"+handshake[3],
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
	)
	return &provider{command, connection, protocol}, err
}

func (p *provider) stop() {
	_ = p.connection.Close()
	_ = p.command.Process.Kill()
	_ = p.command.Wait()
}
