# Packs the tree that scripts/package staged; nothing is built here.

# The host's tools cannot process the files of another architecture.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# RHEL 8 reads these formats, also in FIPS mode.
%global _binary_payload w2.xzdio
%global _binary_filedigest_algorithm 8
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: praetor
Version: %{praetor_version}
Release: 1
Summary: Cluster node for service discovery
License: %{praetor_license}
# The bundled libraries must not satisfy the requirements of other packages.
AutoReqProv: no
Requires: glibc >= %{glibc}
Requires(pre): /usr/sbin/useradd
Requires(post): coreutils
Recommends: ca-certificates

%description
praetor implements the HTTP API, DNS interface, configuration files and command
line of HashiCorp Consul.

Built from commit %{commit}.

%package consul
Summary: Symlink by which the consul command runs praetor
BuildArch: noarch
AutoReqProv: no
Requires: praetor >= %{version}
Conflicts: consul

%description consul
Installs /usr/bin/consul for existing scripts.

%install
mkdir -p "%{buildroot}"
cp -a "%{tree}/." "%{buildroot}"
ln -s praetor "%{buildroot}/usr/bin/consul"
# Minimal systems install no documentation, but they do install licences.
install -D -m 644 -t "%{buildroot}/usr/share/licenses/praetor" \
  "%{tree}/usr/share/doc/praetor/NOTICES"

%pre
getent group praetor >/dev/null || groupadd --system praetor
getent passwd praetor >/dev/null || useradd --system --gid praetor \
  --home-dir /var/lib/praetor --shell /sbin/nologin praetor

%post
# The package does not own these, so that an upgrade never resets their owner.
for directory in /var/lib/praetor /var/backups/praetor; do
  [ -e $directory ] || install -d -o praetor -g praetor -m 0750 $directory
done
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :

%preun
if [ "$1" = 0 ]; then
  systemctl disable --quiet praetor.service 2>/dev/null || :
  [ ! -d /run/systemd/system ] || systemctl stop praetor.service || :
fi

%postun
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  [ "$1" = 0 ] || systemctl try-restart praetor.service || :
fi

%files
%dir %attr(0750, root, praetor) /etc/praetor.d
%config(noreplace) /etc/praetor.d/praetor.hcl
/usr/bin/praetor
/usr/lib/praetor
/usr/lib/systemd/system/praetor.service
/usr/lib/sysusers.d/praetor.conf
/usr/share/bash-completion/completions/praetor
/usr/share/doc/praetor
/usr/share/fish/vendor_completions.d/praetor.fish
%license /usr/share/licenses/praetor
/usr/share/man/man?/*
/usr/share/praetor
/usr/share/zsh/site-functions/_praetor

%files consul
/usr/bin/consul
