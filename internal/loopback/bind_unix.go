//go:build unix

package loopback

import (
	"net/netip"
	"os"
	"runtime"
	"sync"
	"syscall"
)

// bind fails if the address is in use, and otherwise keeps it where the system allows that.
//
// On Linux, sockets with SO_REUSEADDR share a port as long as at most one of them listens, and
// the kernel chooses that port for nobody else. Other systems would refuse the server, so
// there the socket is closed before a child can inherit it.
func bind(address netip.AddrPort) (release func(), err error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	syscall.CloseOnExec(socket)
	release = sync.OnceFunc(func() { _ = syscall.Close(socket) })
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		release()
		return nil, os.NewSyscallError("setsockopt", err)
	}
	if err := syscall.Bind(socket, &syscall.SockaddrInet4{Addr: address.Addr().As4(), Port: int(address.Port())}); err != nil {
		release()
		return nil, os.NewSyscallError("bind", err)
	}
	if runtime.GOOS != "linux" {
		release()
	}
	return release, nil
}
