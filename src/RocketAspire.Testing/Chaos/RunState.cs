using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Testing.Chaos;

/// <summary>The server and the services of one run.</summary>
internal sealed class RunState : IAsyncDisposable
{
    // A consumer that the first run had at its end may start only on demand.
    private static readonly TimeSpan LateConsumerTime = TimeSpan.FromSeconds(2);

    private readonly RocketMQChaosOptions _options;
    private readonly ReferenceRun _reference;
    private readonly List<ServiceInstances> _services = [];
    private readonly Settling _settling;
    private readonly SubscribedTopics _topics;
    private volatile bool _isSettled;
    private int _compared;

    public RunState(RocketMQTestServer server, RocketMQChaosOptions options, ReferenceRun reference, int? seed)
    {
        (Server, _options, _reference, Seed) = (server, options, reference, seed);
        _topics = new SubscribedTopics(server);
        _settling = new Settling(server, _services, options.QuietTime);
    }

    public RocketMQTestServer Server { get; }

    public int? Seed { get; }

    public async Task<ServiceInstances> StartServiceAsync(int instances, Func<string, IHost> create)
    {
        var (number, token) = (0, _options.CancellationToken);
        ServiceInstances service;
        lock (_services)
        {
            number = _services.Count;
            _services.Add(service = new ServiceInstances(number == 0 ? "" : $"service {number + 1}, ", Server, _topics, create, token));
        }

        _isSettled = false;
        for (var started = 0; started < instances; started++) await service.AddAsync().ConfigureAwait(false);
        var (known, began) = (_reference.Consumers.ElementAtOrDefault(number), Stopwatch.GetTimestamp());
        await Server.View.Waiter.UntilAsync(
            "the service to start",
            async _ =>
            {
                await _settling.ThrowIfBrokenAsync().ConfigureAwait(false);
                return await service.WhyUnreadyAsync(Stopwatch.GetElapsedTime(began) < LateConsumerTime ? known : 0).ConfigureAwait(false);
            },
            _settling.Explain, _options.Timeout, token).ConfigureAwait(false);
        _settling.NoteSubscriptions();
        return service;
    }

    public Task SendAsync(RocketMQMessage message)
    {
        _settling.Inputs[Server.FullName(message.Topic)] = true;
        return RepeatAsync($"a send to topic {message.Topic}", async () =>
        {
            await Server.SendAsync(message, _options.CancellationToken).ConfigureAwait(false);
            return true;
        });
    }

    /// <summary>Repeats work that returns false or meets a fault. Without faults, an error of RocketMQ ends it at once.</summary>
    public async Task RepeatAsync(string what, Func<Task<bool>> attempt)
    {
        _isSettled = false;
        _settling.NoteSubscriptions();
        for (var started = Stopwatch.GetTimestamp(); ; await Task.Delay(10, _options.CancellationToken).ConfigureAwait(false))
        {
            Exception? failure = null;
            try
            {
                if (await attempt().ConfigureAwait(false)) return;
            }
            catch (Exception e) when (Seed is not null && IsOfRocketMQ(e))
            {
                failure = e;
            }

            await _settling.ThrowIfBrokenAsync().ConfigureAwait(false);
            if (Stopwatch.GetElapsedTime(started) > _options.Timeout)
            {
                throw new TimeoutException(
                    $"Repeated {what} for {_options.Timeout.TotalSeconds:0.###} s in vain. {failure?.Message}", failure);
            }
        }

        static bool IsOfRocketMQ(Exception? e) =>
            e is RocketMQException or RocketMQTestServerException || (e is not null && IsOfRocketMQ(e.InnerException));
    }

    public async Task SettleAsync(Func<bool>? isIdle)
    {
        await Server.View.Waiter.UntilAsync(
            "the run to settle", token => _settling.LookAsync(isIdle, token), _settling.Explain, _options.Timeout,
            _options.CancellationToken).ConfigureAwait(false);
        _isSettled = true;
    }

    public void Compare<T>(T value, string name)
    {
        if (!_isSettled)
            throw new InvalidOperationException("Call SettleAsync before SameAsWithoutFaults, or the value depends on timing.");
        var json = ValueComparison.ToJson(value, name);
        if (Seed is null) _reference.Values.Add(json);
        else if (_compared >= _reference.Values.Count) throw new RocketMQChaosException($"The run without faults didn't compare {name}.");
        else if (ValueComparison.Difference(_reference.Values[_compared], json) is { } difference)
            throw new RocketMQChaosException($"{name} differs from the run without faults: {difference}");
        _compared++;
    }

    /// <summary>Called after the test has returned.</summary>
    public void Complete()
    {
        if (!_isSettled)
            throw new InvalidOperationException("Call SettleAsync after the last send, or the test ends before its faults do.");
        if (_compared < _reference.Values.Count)
            throw new RocketMQChaosException($"The run compared {_compared} values, and the run without faults {_reference.Values.Count}.");
        if (Seed is not null) return;
        _reference.Consumers.AddRange(_services.Select(static service => service.All.Min(static instance => instance.Sessions.Count)));
        _reference.Messages.AddRange(Server.Cluster.Faults.Plan.Ledger.All());
        foreach (var group in Server.View.Groups.Names()) _reference.Members[group] = Server.View.Groups.Members(group).Count;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_services.Select(static service => service.StopAsync())).ConfigureAwait(false);
        await Server.DisposeAsync().ConfigureAwait(false);
    }
}
