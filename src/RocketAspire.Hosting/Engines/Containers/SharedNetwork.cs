using System.Diagnostics;
using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Production.Programs;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// The container whose network all nodes share. It only waits, and publishes each port once. So clients and nodes use the same loopback
/// addresses, also when the container engine runs in a virtual machine.
/// </summary>
/// <remarks>
/// It waits for the end of its input, a pipe of the AppHost. So it ends with the AppHost, also without a caretaker. Aspire's command line
/// tool kills the process tree of a slow AppHost, with the caretaker. The control plane survives and stops the nodes, but doesn't know this
/// container, which holds their ports. The stopped container and its network stay until the next start.
/// </remarks>
internal sealed class SharedNetwork(ContainerProgram program, ContainerSlot slot, Caretaker caretaker)
{
    public const string Name = "network";

    /// <summary>Below the addresses of nodes on a bridge.</summary>
    private const int AddressNumber = 10;

    private const string HostName = "rocketmq";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(30);

    /// <summary>Its address for containers of the application.</summary>
    public string Address => slot.AddressOf(AddressNumber);

    /// <summary>The options of a container that joins it. Docker hands the host name on, and Podman doesn't.</summary>
    public IEnumerable<string> Options =>
    [
        "--network", "container:" + slot.ContainerName(Name),
        .. program.Name == "podman" ? ["--hostname", HostName] : Array.Empty<string>(),
    ];

    public async Task StartAsync(string image, IEnumerable<int> ports, CancellationToken cancellationToken)
    {
        string[] command =
        [
            program.Name, "run", "--interactive", "--no-healthcheck", "--name", slot.ContainerName(Name), "--hostname", HostName,
            .. slot.Label, "--network", slot.Network, "--ip", Address,
            .. ports.Distinct().SelectMany(static port => (string[])["--publish", $"{RocketMQSettings.Loopback}:{port}:{port}"]),
            // The engine's program forwards Ctrl+C, but services need the ports until they have stopped. As process 1, cat ignores it.
            "--stop-signal", "SIGKILL", "--entrypoint", "sh", image, "-c", "echo started; exec cat",
        ];
        var process = new OuterProgram(command, StartLimit).TryStart(keepsInput: true) ?? throw Failure("the program is gone");
        // This reference also keeps the garbage collector from closing the pipe.
        caretaker.AddCleanup(() => CloseAsync(process));
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            var firstLine = process.StandardOutput.ReadLineAsync(CancellationToken.None).AsTask();
            if (await firstLine.WaitAsync(StartLimit, cancellationToken).ConfigureAwait(false) is not null) return;
            var text = await errors.WaitAsync(StartLimit, cancellationToken).ConfigureAwait(false);
            throw Failure(new ProgramAnswer(1, "", text).Reason);
        }
        catch (TimeoutException)
        {
            process.Kill();
            throw Failure($"its container didn't start within {StartLimit.TotalSeconds} s");
        }
    }

    private static Task CloseAsync(Process process)
    {
        process.StandardInput.BaseStream.Dispose();
        process.Dispose();
        return Task.CompletedTask;
    }

    private RocketMQSettingException Failure(string reason) =>
        RocketMQSettingException.OfMachine($"--engine container: {program.Name} can't publish the cluster's ports: {reason}");
}
