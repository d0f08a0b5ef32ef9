using DotNetCore.CAP;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RocketAspire.Client;

namespace RocketAspire.Cap;

/// <summary>The application's producer, whose connections also serve administration.</summary>
internal sealed class SharedProducer : IAsyncDisposable
{
    // CAP stores messages and sends them again, so its callers wait less than the client's 10 s for an absent broker.
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(5);

    private readonly Lazy<RocketMQProducerOptions> _options;
    private readonly Lazy<Task<RocketMQProducer>> _producer;

    public SharedProducer(IOptions<RocketMQCapOptions> options, IOptions<CapOptions> cap, ILoggerFactory logs, IServiceProvider services)
    {
        _options = new(() =>
        {
            var made = options.Value.Apply(new RocketMQProducerOptions
            {
                Group = CapNames.Group(cap.Value.DefaultGroupName, "publisher"),
                SendTimeout = SendTimeout,
                NewTopicQueues = options.Value.QueuesPerBroker,
                LoggerFactory = logs,
            });
            return CapKeys.Configure(services, CapKeys.Producer, made, options.Value.ConfigureProducer);
        });
        _producer = new(async () => await RocketMQProducer.StartAsync(Options).ConfigureAwait(false));
    }

    public RocketMQProducerOptions Options => _options.Value;

    public Task<RocketMQProducer> GetAsync() => _producer.Value;

    public async ValueTask DisposeAsync()
    {
        if (_producer is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await _producer.Value.Result.DisposeAsync().ConfigureAwait(false);
    }
}
