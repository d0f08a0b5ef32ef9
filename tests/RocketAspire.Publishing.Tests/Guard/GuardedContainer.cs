using RocketAspire.Production.Publishing.Containers;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Guard;

/// <summary>The scripts of a broker's container in a folder, with a launcher that only says that it has run.</summary>
internal sealed class GuardedContainer : IDisposable
{
    public const string FirstLogFile = "store/commitlog/00000000000000000000";
    public const string Jar = "lib/rocketmq-common-5.3.3.jar";

    private const string Launched = "the broker is launched";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly TemporaryFolder _folder;
    private RunningProgram? _script;

    public GuardedContainer()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "containers run Linux");
        _folder = new();
        foreach (var (name, text) in ContainerFiles.ScriptsWith(offsetsRepair: false)) Write(name, text);
        Write("bin/mqbroker", "echo " + Launched);
        Write(Jar);
    }

    private Dictionary<string, string> Variables =>
        new() { ["HOME"] = _folder.Path, ["ROCKETMQ_HOME"] = _folder.Path, ["POD_IP"] = "127.0.0.1" };

    public string this[string name] => _folder[name];

    public void Write(string name, string text = "") => _folder.Write(name, text);

    public void Start(params string[] settings)
    {
        string[] lines = ["brokerName=broker-a", "haSendHeartbeatInterval=100", "storePathRootDir=" + _folder["store"], .. settings, ""];
        Write("broker.conf", string.Join('\n', lines));
        _script?.Dispose();
        _script = new(Programs.Command(_folder.Path, Variables, "sh", "run-node.sh", "mqbroker", "-c", "broker.conf"));
    }

    /// <summary>Waits until the health check fails with the verdict, while the container runs without its broker.</summary>
    public async Task HoldsAsync(string verdict)
    {
        await _script!.SaysAsync(verdict, Limit);
        var (code, output) = await Programs.RunAsync(_folder.Path, Variables, "bash", "health.sh", "tcp", $"{FreePorts.Next()}");
        Assert.Equal(1, code);
        Assert.Contains(verdict, output, StringComparison.Ordinal);
        Assert.DoesNotContain(Launched, _script.Output, StringComparison.Ordinal);
        Assert.False(_script.HasExited);
    }

    public async Task LaunchesAsync()
    {
        await _script!.SaysAsync(Launched, Limit);
        Assert.Equal(0, await _script.ExitAsync(Limit));
        Assert.False(File.Exists(_folder["start-verdict"]));
    }

    public void Dispose()
    {
        _script?.Dispose();
        _folder.Dispose();
    }
}
