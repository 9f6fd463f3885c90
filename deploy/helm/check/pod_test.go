//go:build namespaces

package check

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	core "k8s.io/api/core/v1"
)

// pod runs a pod's container as a kubelet would: in the image's root file system and a
// network namespace, with the user, volumes, environment and arguments of its spec.
type pod struct {
	core.Container
	ip, netns, root, user string
	env                   []string
	process               *exec.Cmd
}

func (c *cluster) newPod(name string, annotations map[string]string, spec core.PodSpec, membership *core.ConfigMap) *pod {
	c.podsMade++
	security := spec.SecurityContext
	p := &pod{
		Container: *spec.Containers[0].DeepCopy(),
		ip:        fmt.Sprintf("10.74.0.%d", 1+c.podsMade),
		netns:     fmt.Sprintf("pod%d", c.podsMade),
		user:      fmt.Sprintf("%d:%d", *security.RunAsUser, *security.RunAsGroup),
	}
	p.root = filepath.Join(c.dir, p.netns)
	c.shell(`ip netns add $1
		ip link add $1 type veth peer name eth0 netns $1
		ip link set $1 master pods up
		ip -n $1 addr add $2/24 dev eth0
		ip -n $1 link set eth0 up
		ip -n $1 link set lo up
		cp -al image $1
		ln hosts $1/etc/hosts
		mount --bind $1 $1`, p.netns, p.ip)

	volumes := map[string]string{}
	for _, v := range spec.Volumes {
		volumes[v.Name] = c.volume(p, v, annotations)
		c.shell(`chgrp -R $1 $2; chmod g+rwxs $2`, fmt.Sprint(*security.FSGroup), volumes[v.Name])
	}
	access := map[bool]string{true: "ro", false: "rw"}
	for _, m := range p.VolumeMounts {
		c.shell(`mkdir -p $3; mount --bind -o $1 "$2" $3`, access[m.ReadOnly], volumes[m.Name], p.root+m.MountPath)
	}
	c.shell(`mount -o remount,bind,$1 $2`, access[*p.SecurityContext.ReadOnlyRootFilesystem], p.root)
	p.setEnvironment(name, membership)
	return p
}

// volume returns the directory of a volume. Only a claim's outlasts its pod.
func (c *cluster) volume(p *pod, v core.Volume, annotations map[string]string) string {
	if claim := v.PersistentVolumeClaim; claim != nil {
		c.shell(`mkdir -p claims/$1/lost+found`, claim.ClaimName)
		return "claims/" + claim.ClaimName
	}
	dir := p.root + "-" + v.Name
	must(c.t, os.Mkdir(dir, 0o755))
	if v.DownwardAPI != nil {
		for _, item := range v.DownwardAPI.Items {
			key := strings.Split(item.FieldRef.FieldPath, "'")[1]
			must(c.t, os.WriteFile(filepath.Join(dir, item.Path), []byte(annotations[key]), 0o644))
		}
	}
	if v.Projected == nil {
		return dir
	}
	mode := fmt.Sprintf("%o", *v.Projected.DefaultMode)
	for _, source := range v.Projected.Sources {
		if source.Secret.Items == nil {
			c.shell(`install -m $1 secrets/$2/* $3`, mode, source.Secret.Name, dir)
		}
		for _, item := range source.Secret.Items {
			c.shell(`install -m $1 secrets/$2/$3 $4/$5`, mode, source.Secret.Name, item.Key, dir, item.Path)
		}
	}
	return dir
}

func (p *pod) setEnvironment(name string, membership *core.ConfigMap) {
	var references []string
	expand := func(s string) string { return strings.NewReplacer(references...).Replace(s) }
	set := func(key, value string) {
		p.env = append(p.env, key+"="+value)
		references = append(references, "$("+key+")", value)
	}
	for _, from := range p.EnvFrom {
		if from.ConfigMapRef.Name == membership.Name {
			for key, value := range membership.Data {
				set(key, value)
			}
		}
	}
	for _, e := range p.Env {
		if e.ValueFrom != nil && e.ValueFrom.FieldRef.FieldPath == "metadata.name" {
			e.Value = name
		}
		set(e.Name, expand(e.Value))
	}
	for i, arg := range p.Args {
		p.Args[i] = expand(arg)
	}
}

// command prepares firn in the pod, as its main process or as kubectl exec does.
func (p *pod) command(args ...string) *exec.Cmd {
	cmd := exec.Command("ip", append([]string{"netns", "exec", p.netns, "chroot", "--userspec=" + p.user, p.root, "/firn"}, args...)...)
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH")}, p.env...)
	return cmd
}

func (p *pod) passes(probe *core.Probe) bool {
	client := http.Client{
		Timeout:   time.Duration(probe.TimeoutSeconds) * time.Second,
		Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true},
	}
	get := probe.HTTPGet
	response, err := client.Get(fmt.Sprintf("%s://%s:%d%s", get.Scheme, p.ip, portNamed(p.Container, get.Port.StrVal), get.Path))
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}
