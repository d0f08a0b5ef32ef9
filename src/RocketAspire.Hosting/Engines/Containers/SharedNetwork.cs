using RocketAspire.Hosting.Settings;

namespace RocketAspire.Hosting.Engines.Containers;

/// <summary>
/// The container whose network all nodes share. It only waits, and publishes each port once. So clients and nodes use the same loopback
/// addresses, also when the container engine runs in a virtual machine.
/// </summary>
internal sealed class SharedNetwork(ContainerProgram program, ContainerSlot slot)
{
    public const string Name = "network";

    /// <summary>Below the addresses of nodes on a bridge.</summary>
    private const int AddressNumber = 10;

    private const string HostName = "rocketmq";

    /// <summary>Its address for containers of the application.</summary>
    public string Address => slot.AddressOf(AddressNumber);

    /// <summary>The options of a container that joins it. Docker hands the host name on, and Podman doesn't.</summary>
    public IEnumerable<string> Options =>
    [
        "--network", "container:" + slot.ContainerName(Name),
        .. program.Name == "podman" ? ["--hostname", HostName] : Array.Empty<string>(),
    ];

    /// <exception cref="RocketMQSettingException">The container engine refuses, for example because a port is taken.</exception>
    public async Task StartAsync(string image, IEnumerable<int> ports, CancellationToken cancellationToken)
    {
        var answer = await program.RunAsync(
            [
                "run", "--detach", "--no-healthcheck", "--name", slot.ContainerName(Name), "--hostname", HostName, .. slot.Label,
                "--network", slot.Network, "--ip", Address,
                .. ports.Distinct().SelectMany(static port => (string[])["--publish", $"{RocketMQSettings.Loopback}:{port}:{port}"]),
                "--entrypoint", "sh", image, "-c", "trap exit TERM; while :; do sleep 86400 & wait; done",
            ],
            cancellationToken).ConfigureAwait(false);
        if (answer.IsGood) return;
        throw new RocketMQSettingException(
            $"--engine container: {program.Name} can't publish the cluster's ports: {answer.Reason}", RocketMQSettingException.Machine);
    }
}
