#!/bin/bash
# A one-node Kubernetes for tests, in namespaces of its own and with no route out. For root on Linux; tried with cgroup v1 only.
#   cluster.sh up FOLDER              starts it; state and logs go into FOLDER/cluster
#   cluster.sh run FOLDER COMMAND...  runs a command inside, such as kubectl, helm, curl or `ctr images import --no-unpack -`
#   cluster.sh down FOLDER            ends every process and deletes the state
# On PATH: etcd, kube-*, kubelet, kubectl, coredns (conda-forge); containerd, runc, iptables, ip, openssl, gcc (Debian).
# Also needs Debian's containernetworking-plugins. It does not enforce NetworkPolicies, and has no metrics and no Ingress.
set -eu
action=$1 folder=$(realpath "$2"); shift 2
state=$folder/cluster cgroup=test-cluster-$(echo "$folder" | cksum | cut -d' ' -f1) node=10.244.0.1
export KUBECONFIG=$state/kubeconfig KUBECACHEDIR=$state/cache CONTAINERD_NAMESPACE=k8s.io
running() { pid=$(cat "$state/pid" 2>/dev/null) && grep -qsF "$folder" "/proc/$pid/cmdline"; }
retry() { for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 1; done; echo "Gave up on: $*" >&2; return 1; }
start() { "$@" >"$state/log/$1.log" 2>&1 & }
cgroups() { findmnt --noheadings --list --types cgroup,cgroup2 --output TARGET | sed "s|\$|/$cgroup|"; }

isolate() {
  mount --bind lib /var/lib; mount --bind log /var/log; mount -t tmpfs tmpfs /run
  # Kernel settings are read-only, except those of this network. The kubelet gets copies of those that it writes.
  mount --bind /proc/sys /proc/sys; mount --bind /proc/sys/net /proc/sys/net; mount -o remount,bind,ro /proc/sys
  for name in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    cat /proc/sys/$name >"/run/${name##*/}"; mount --bind "/run/${name##*/}" /proc/sys/$name
  done
  mount --make-rshared / # only among the mounts of this namespace: unshare has cut them off from the machine's
  hostname node
  # Without a fixed address the bridge takes that of a pod, and the others lose their gateway when it changes.
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add $node/24 dev pods; ip link set pods up; ip link set lo up
  ip route add 10.96.0.0/24 dev pods
  cgroups | xargs mkdir -p
}

configure() {
  openssl genrsa -out accounts.key 2048
  # For the HTTPS servers that tests start on the node's address.
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -addext subjectAltName=IP:$node,IP:127.0.0.1 -keyout node.key -out node.crt
  token=$(openssl rand -hex 16); echo "$token,admin,admin,system:masters" >tokens.csv
  kubectl config set-cluster test --server https://$node:6443 --certificate-authority "$state/certificates/apiserver.crt"
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin; kubectl config use-context test
  cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "pause:1"
  restrict_oom_score_adj = true # pods get no more protection from the OOM killer than other work on the machine
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "$state/cni" }
END
  cat >cni/pods.conflist <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "10.244.0.0/24" } }] }
END
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
cgroupRoot: /$cgroup
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
failSwapOn: false
volumePluginDir: /var/lib/volume-plugins
clusterDNS: [$node]
clusterDomain: cluster.local
resolvConf: ""
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 1Gi }
END
  printf '. {\n bind %s\n kubernetes cluster.local {\n  kubeconfig %s test\n }\n}\n' $node "$KUBECONFIG" >Corefile
}

pause_image() (
  mkdir pause; cd pause
  echo 'int pause(void); int main(void) { for (;;) pause(); }' | gcc -static -x c -o pause -
  tar -cf layer.tar pause
  echo '{"os":"linux","architecture":"'"$(dpkg --print-architecture)"'","config":{"Entrypoint":["/pause"]},
    "rootfs":{"type":"layers","diff_ids":["sha256:'"$(sha256sum layer.tar | cut -c-64)"'"]}}' >config.json
  echo '[{"Config":"config.json","RepoTags":["pause:1"],"Layers":["layer.tar"]}]' >manifest.json
  tar -c manifest.json config.json layer.tar | ctr images import -
)

# Folders that everyone can write, like Minikube's volumes. Each serves one claim.
volumes() {
  for n in $(seq 8); do
    mkdir -m 777 /var/lib/volume-$n
    echo "{ apiVersion: v1, kind: PersistentVolume, metadata: { name: volume-$n },
      spec: { capacity: { storage: 1Gi }, accessModes: [ReadWriteOnce], hostPath: { path: /var/lib/volume-$n } } }" | sed '1i---'
  done | kubectl create --filename -
}

case $action in
up)
  mkdir "$state" "$state"/{lib,log,cni}; chmod 700 "$state"
  setsid env -i PATH="$PATH" unshare --net --mount --uts --ipc --pid --mount-proc --kill-child \
    bash "$(realpath "$0")" inside "$folder" >"$state/log/up.log" 2>&1 </dev/null &
  echo $! >"$state/pid"
  retry sh -c "test -e '$state/ready' || ! kill -0 $!" && test -e "$state/ready" || { tail "$state/log/up.log" >&2; exit 1; }
  ;;
inside) # Process 1 of the namespaces. When it ends, so do all their processes, mounts and links.
  cd "$state"; isolate; configure
  start containerd --config containerd.toml
  start etcd --data-dir etcd
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address $node --cert-dir certificates \
    --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP \
    --service-account-issuer test --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
  retry ctr version; pause_image; retry kubectl get --raw /readyz
  start kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --flex-volume-plugin-dir /var/lib/volume-plugins
  start kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false
  start kubelet --kubeconfig "$KUBECONFIG" --config kubelet.yaml --node-ip $node
  start kube-proxy --kubeconfig "$KUBECONFIG" --cluster-cidr 10.244.0.0/24 --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
  start coredns -conf Corefile
  volumes; retry kubectl wait --for condition=Ready node/node; retry kubectl get serviceaccount default
  touch ready; wait
  ;;
run)
  running || { echo "No cluster runs in $folder" >&2; exit 1; }
  export NODE_EXTRA_CA_CERTS=$state/node.crt
  exec nsenter --target "$pid" --net --mount --uts --ipc --pid="/proc/$pid/ns/pid_for_children" --wdns="$PWD" "$@"
  ;;
down)
  if running; then kill -KILL "$pid"; fi
  for path in $(cgroups); do [ ! -d "$path" ] || retry find "$path" -depth -type d -delete; done
  rm -rf "$state"
  ;;
esac
