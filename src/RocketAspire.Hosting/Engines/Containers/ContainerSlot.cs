using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// A number that one AppHost of this machine holds by a file lock. The names of its containers, network and volumes, and its subnet,
/// derive from that number. The system releases the lock when the AppHost ends, so the next holder can remove everything that still
/// has such a name.
/// </summary>
/// <remarks>
/// The processes of a container belong to the container engine, and so survive a killed AppHost. Slot N has the name rocketaspire-N and the
/// subnet 10.231.N.0/24.
/// </remarks>
internal sealed class ContainerSlot(ContainerProgram program, Caretaker caretaker, FileStream held, int number)
{
    private const int Slots = 200;

    // A part of 10.0.0.0/8 that container engines and home routers rarely use.
    private const int SecondByte = 231;

    // The upper half is for containers that ask for no address.
    private const int FirstOfOthers = 128;

    // After a kill the control plane removes the containers too, and one that it is just removing still holds the network.
    private const string NetworkRemoval = """
        for _ in 1 2 3 4 5 6 7 8 9 10; do "$0" network rm "$1" && exit; "$0" network inspect "$1" || exit; sleep 1; done
        """;

    private const int RemovalAttempts = 10;
    private static readonly TimeSpan RemovalPause = TimeSpan.FromMilliseconds(300);

    private readonly List<string[]> _removals = [];

    public int Number => number;

    public string Prefix => PrefixOf(Number);

    public string Network => Prefix;

    /// <summary>The options that mark a container as one that this class may remove.</summary>
    public string[] Label => ["--label", LabelOf(Number), "--label", OwnerLabel()];

    public string Subnet => AddressOf(0) + "/24";

    public static ContainerSlot Take(ContainerProgram program, Caretaker caretaker)
    {
        var folder = PortBlock.Folder();
        for (var number = 0; number < Slots; number++)
        {
            var lockFile = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"containers-{number}"));
            if (PortBlock.TryLock(lockFile) is not { } held) continue;
            // Where no caretaker runs, a killed AppHost leaves containers that hold their ports.
            string[] list = ["ps", "--all", "--quiet", "--filter", "label=" + LabelOf(number)];
            foreach (var id in program.Run([.. list, "--filter", "label=" + OwnerLabel()]).Output.Split('\n'))
                if (id.Trim().Length > 0) program.Run("rm", "--force", id.Trim());
            var isForeign = program.Run(list) is { IsGood: true } left && left.Output.Trim().Length > 0;
            // A container of the application may keep the network of an earlier run.
            if (!isForeign && (!IsTaken(number) || program.Run("network", "inspect", PrefixOf(number)).IsGood))
            {
                var slot = new ContainerSlot(program, caretaker, held, number);
                caretaker.AddCleanup(slot.RemoveAsync);
                return slot;
            }
            held.Dispose();
        }
        throw RocketMQSettingException.OfMachine(
            $"--engine container: all {Slots} networks 10.{SecondByte}.N.0/24 are taken on this machine; use --network host");
    }

    /// <param name="last">The last byte, from 2 to 127; 1 is the host's.</param>
    public string AddressOf(int last) => AddressOf(Number, last);

    public string ContainerName(string node) => $"{Prefix}-{node}";

    public string VolumeName(string node) => $"{Prefix}-{node}-data";

    /// <summary>Removes containers that an AppHost with this number left when it was killed, and sees that this one leaves none.</summary>
    public async Task ClaimContainersAsync(IEnumerable<string> nodes, CancellationToken cancellationToken)
    {
        string[] names = [.. nodes.Select(ContainerName)];
        // Docker removes a container that runs by killing it.
        string[] stop = ["stop", "-t", OrderlyEnd.Seconds, .. names];
        _removals.Add(stop);
        caretaker.AddCommand([program.Name, .. stop]);
        // Podman 4 removes none of several containers when one of them is gone already.
        foreach (var name in names) await ClaimAsync(["rm", "--force", name], cancellationToken).ConfigureAwait(false);
    }

    public async Task CreateNetworkAsync(CancellationToken cancellationToken)
    {
        // With --force, Podman would also remove the application's containers on this network.
        _removals.Add(["network", "rm", Network]);
        caretaker.AddCommand("sh", "-c", NetworkRemoval, program.Name, Network);
        if ((await program.RunAsync(["network", "inspect", Network], cancellationToken).ConfigureAwait(false)).IsGood) return;
        // Nodes use IP addresses. Podman's DNS server would keep running after the network's last container.
        IEnumerable<string> more = program.Name == "podman" ? ["--disable-dns"] : [];
        string[] addresses = ["--subnet", Subnet, "--gateway", AddressOf(1), "--ip-range", AddressOf(FirstOfOthers) + "/25"];
        var answer = await program.RunAsync(["network", "create", .. addresses, .. more, Network], cancellationToken).ConfigureAwait(false);
        if (!answer.IsGood)
        {
            throw new RocketMQSettingException(
                $"--engine container: {program.Name} can't create a network {Subnet}: {answer.Reason}; let this user do so, or use "
                    + $"--network host"
            );
        }
    }

    /// <param name="keeps">True: an existing volume is used again and kept. False: the volume is created anew and removed at the
    /// end.</param>
    public async Task CreateVolumesAsync(IReadOnlyList<string> names, bool keeps, CancellationToken cancellationToken)
    {
        if (!keeps) await ClaimAsync(["volume", "rm", "--force", .. names], cancellationToken).ConfigureAwait(false);
        foreach (var name in names)
        {
            if (keeps && (await program.RunAsync(["volume", "inspect", name], cancellationToken).ConfigureAwait(false)).IsGood) continue;
            var answer = await program.RunAsync(["volume", "create", name], cancellationToken).ConfigureAwait(false);
            if (!answer.IsGood)
            {
                throw new RocketMQSettingException(
                    $"--engine container: {program.Name} can't create a volume: {answer.Reason}; give a folder with --data-path DIR"
                );
            }
        }
    }

    private static string LabelOf(int number) => string.Create(CultureInfo.InvariantCulture, $"rocketaspire.slot={number}");

    /// <summary>Windows, WSL and development containers may share an engine, but don't see each other's locks.</summary>
    private static string OwnerLabel() => $"rocketaspire.owner={Environment.MachineName}-{Environment.OSVersion.Platform}";

    private static string PrefixOf(int number) => string.Create(CultureInfo.InvariantCulture, $"rocketaspire-{number}");

    private static string AddressOf(int number, int last) =>
        string.Create(CultureInfo.InvariantCulture, $"10.{SecondByte}.{number}.{last}");

    /// <summary>
    /// Runs a removal now, for leftovers, and again when this AppHost ends. Call it for containers first, because they hold the network and
    /// the volumes.
    /// </summary>
    private async Task ClaimAsync(string[] removal, CancellationToken cancellationToken)
    {
        _removals.Add(removal);
        caretaker.AddCommand([program.Name, .. removal]);
        await program.RunAsync(removal, cancellationToken).ConfigureAwait(false);
    }

    private async Task RemoveAsync()
    {
        try
        {
            for (var attempt = 0; attempt < RemovalAttempts; attempt++)
            {
                foreach (var removal in _removals) await program.RunAsync(removal).ConfigureAwait(false);
                // The engine does not remove a container that it is just creating, such as a proxy that starts at that moment.
                var left = await program.RunAsync(["ps", "--all", "--quiet", "--filter", $"name=^{Prefix}-"]).ConfigureAwait(false);
                // A container of the application holds the network until the control plane has removed it.
                var network = await program.RunAsync(["network", "inspect", Network]).ConfigureAwait(false);
                if (left.Output.Trim().Length == 0 && !network.IsGood) break;
                await Task.Delay(RemovalPause).ConfigureAwait(false);
            }
        }
        catch (RocketMQSettingException)
        {
            // The container engine was uninstalled, so nothing is left to remove.
        }
        await held.DisposeAsync().ConfigureAwait(false);
    }

    private static bool IsTaken(int number)
    {
        var network = new IPNetwork(IPAddress.Parse(AddressOf(number, 0)), 24);
        return LocalNetwork.Addresses(AddressFamily.InterNetwork).Any(own => network.Contains(own.Address)
            || (own.PrefixLength is > 0 and < 24 && LocalNetwork.NetworkOf(own).Contains(network.BaseAddress)));
    }
}
