namespace RocketAspire.Testing.Chaos;

/// <summary>The addresses of a run's services. An address exists from its first use on, so two services can know each other.</summary>
internal sealed class ServiceAddresses(IReadOnlyCollection<ServiceInstances> services) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ServiceAddress> _byName = new(StringComparer.Ordinal);
    private bool _hasEnded;

    public Uri Of(string name)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_hasEnded, typeof(RocketMQChaosRun));
            if (!_byName.ContainsKey(name)) _byName[name] = new ServiceAddress(() => Find(name)?.NextStarted());
            return _byName[name].Uri;
        }
    }

    public void ThrowIfUnserved()
    {
        string? unserved;
        lock (_gate) unserved = _byName.Keys.FirstOrDefault(name => Find(name) is null);
        if (unserved is null) return;
        throw new InvalidOperationException(
            $"The test asked for the address of {unserved}, but started no service of that name. "
            + $"Use one of these names: {string.Join(", ", services.Select(static service => service.Name))}.");
    }

    public async ValueTask DisposeAsync()
    {
        lock (_gate) _hasEnded = true;
        foreach (var address in _byName.Values) await address.DisposeAsync().ConfigureAwait(false);
    }

    private ServiceInstances? Find(string name) => services.FirstOrDefault(service => service.Name == name);
}
