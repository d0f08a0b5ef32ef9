using System.Collections.Concurrent;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Containers.Long.Tests.Publishing.Life;

/// <summary>Hosts with their own systemd and sshd, under systemd-nspawn. Each writes to an overlay of the same root file system.</summary>
internal sealed class SystemdHosts(ProgressLog log, string root, ReleasePair releases) : HostsSite(log)
{
    /// <summary>The exit code with which systemd-nspawn asks for another boot.</summary>
    private const int Reboot = 133;

    /// <summary>The hierarchies in which systemd keeps its units, with cgroups version 1 or 2.</summary>
    private const string Hierarchies = "/sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd";

    private static readonly TimeSpan BootLimit = TimeSpan.FromMinutes(4);

    private readonly ConcurrentDictionary<string, RunningProgram> _machines = [];

    public override string[] RestartOptions => ["--with", $"ssh -F {SshConfig} root@{{host}}"];

    protected override string Distribution => IsUpgraded ? "/opt/rocketmq-new" : "/opt/rocketmq-old";

    private string SshConfig => Hosts["ssh_config"];

    public override string[] PublishSwitches(bool hasThirdHost) =>
        [.. base.PublishSwitches(hasThirdHost), "--image-tag", releases.Number(IsUpgraded), .. IsUpgraded ? Proxy : []];

    public async Task AddAsync()
    {
        await Hosts.AddAsync(3);
        await ShellAsync($"""
            ssh-keygen -q -t ed25519 -N '' -f key
            printf '%s\n' 'IdentityFile {Hosts["key"]}' 'IdentitiesOnly yes' 'UserKnownHostsFile {Hosts["known_hosts"]}' \
              'StrictHostKeyChecking accept-new' 'BatchMode yes' 'ConnectTimeout 10' 'LogLevel ERROR' >ssh_config
            """);
        await Task.WhenAll(Hosts.Addresses.Select(CreateAsync));
    }

    public override async Task InstallAsync()
    {
        foreach (var host in Record.Hosts)
        {
            await ShellAsync($"""
                tar -C {Output}/{host} -c . | ssh -F ssh_config root@{host} 'rm -rf published && mkdir published &&
                  tar -C published -x && ROCKETMQ_HOME={Distribution} published/install.sh'
                """);
        }
    }

    public override Task SetUpAsync() => OnAsync(Record.Hosts[^1], "sh setup.sh");

    public override Task KillAsync(RecordedNode node) => OnAsync(node.Host, $"systemctl kill --signal KILL rocketmq-{node.Name}");

    public override async Task LoseAsync(string host)
    {
        await Hosts.LosePowerAsync(host);
        await PowerOffAsync(host);
        await ShellAsync($"rm -r {host}");
        await Hosts.RestorePowerAsync(host);
        await CreateAsync(host);
    }

    /// <summary>Returns when the host runs again.</summary>
    public async Task RebootAsync(string host)
    {
        // The delay lets this call end before sshd does.
        await OnAsync(host, "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1ms systemctl reboot");
        Assert.Equal(Reboot, await _machines[host].ExitAsync(BootLimit));
        _machines[host].Dispose();
        await BootAsync(host);
    }

    public override Task<string> TroubleAsync() => ShellAsync($"""
        for file in $(find */upper/var/lib/rocketmq */upper/srv -name '*.log' -o -name '*.out'); do
          install -D "$file" "{Log.Folder}/$file"
          grep -HE ' (WARN|ERROR) ' "$file" | tail -n 3 | cut -c 1-300
        done
        """);

    public override async ValueTask DisposeAsync()
    {
        foreach (var host in _machines.Keys) await PowerOffAsync(host);
        await base.DisposeAsync();
    }

    protected override Task<string> OnAsync(string host, string script) => PublishedShop.RunAsync(
        "/", null, "ssh", "-F", SshConfig, "root@" + host, "set -e; [ ! -d published ] || cd published\n" + script);

    private Task<string> ShellAsync(string script) => PublishedShop.RunAsync(Hosts[""], null, "sh", "-ec", script);

    private async Task CreateAsync(string host)
    {
        var index = host.Split('.')[^1];
        // Bash reads .bashrc also for a command that comes from sshd.
        await ShellAsync($"""
            umask 022
            mkdir -p {host}/work {host}/root {host}/upper/etc {host}/upper/root/.ssh {host}/upper/data/rocketmq
            cp key.pub {host}/upper/root/.ssh/authorized_keys
            cd {host}/upper
            echo 'umask 027' >root/.bashrc
            echo host-{index} >etc/hostname
            printf '127.0.0.1 localhost\n{host} host-{index}\n' >etc/hosts
            tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
            """);
        await BootAsync(host);
    }

    private async Task PowerOffAsync(string host)
    {
        var machine = _machines[host];
        machine.Kill();
        await machine.ExitAsync(BootLimit);
        machine.Dispose();
        await Eventually.TrueAsync($"the end of the processes of {host}", async () =>
            (await Programs.RunAsync("/", null, "sh", "-ec", RemoveCgroups(host))).Code == 0);
    }

    private string RemoveCgroups(string host) => $"""
        for tree in {Hierarchies}; do
          [ ! -d $tree/{Hosts.NameOf(host)} ] || find $tree/{Hosts.NameOf(host)} -depth -type d -delete
        done
        """;

    /// <summary>Each host needs its own cgroup, because its units have the same names as those of the others.</summary>
    private async Task BootAsync(string host)
    {
        var (name, folder) = (Hosts.NameOf(host), Hosts[host]);
        var script = $"""
            umask 022
            {RemoveCgroups(host)}
            for tree in {Hierarchies}; do
              [ -f $tree/cgroup.procs ] || continue
              mkdir $tree/{name}
              echo $$ >$tree/{name}/cgroup.procs
            done
            mount -t overlay overlay -o 'lowerdir={root},upperdir={folder}/upper,workdir={folder}/work' {folder}/root
            export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 SYSTEMD_NSPAWN_LOCK=0
            exec systemd-nspawn --quiet --directory {folder}/root --machine {name.Replace('.', '-')} --boot --register=no --keep-unit \
              --console=passive --resolv-conf=off --link-journal=no --network-namespace-path /run/netns/{name} \
              --bind-ro '{releases.Old}:/opt/rocketmq-old' --bind-ro '{releases.New}:/opt/rocketmq-new'
            """;
        _machines[host] = new(
            new("unshare", ["--mount", "sh", "-ec", script]) { WorkingDirectory = "/" }, line => Log.Write($"{host}: {line}"));
        await Eventually.TrueAsync($"sshd on {host}", async () =>
            await Programs.RunAsync("/", null, "ssh", "-F", SshConfig, "root@" + host, "umask") is (0, "0027\n"), BootLimit);
    }
}
