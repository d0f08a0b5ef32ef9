using DotNetCore.CAP;
using DotNetCore.CAP.Messages;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RocketAspire.Cap;

/// <summary>
/// Refuses names that can't become topics, before CAP stores the event. CAP only logs the failures of a transport, so the caller would
/// commit an event that can never be sent.
/// </summary>
/// <remarks>No method is async, because CAP keeps its transaction in the caller's execution context.</remarks>
internal sealed class CheckedPublisher(ICapPublisher inner, RocketMQCapOptions options, CapOptions cap) : ICapPublisher
{
    public IServiceProvider ServiceProvider => inner.ServiceProvider;

    public ICapTransaction? Transaction
    {
        get => inner.Transaction;
        set => inner.Transaction = value;
    }

    public static void Register(IServiceCollection services) => CapServices.Wrap<ICapPublisher>(services, static (inner, provider) =>
        new CheckedPublisher(
            inner,
            provider.GetRequiredService<IOptions<RocketMQCapOptions>>().Value,
            provider.GetRequiredService<IOptions<CapOptions>>().Value));

    public Task PublishAsync<T>(string name, T? contentObj, string? callbackName = null, CancellationToken cancellationToken = default) =>
        inner.PublishAsync(Checked(name, callbackName), contentObj, callbackName, cancellationToken);

    public Task PublishAsync<T>(
        string name, T? contentObj, IDictionary<string, string?> headers, CancellationToken cancellationToken = default) =>
        inner.PublishAsync(Checked(name, headers), contentObj, headers, cancellationToken);

    public void Publish<T>(string name, T? contentObj, string? callbackName = null) =>
        inner.Publish(Checked(name, callbackName), contentObj, callbackName);

    public void Publish<T>(string name, T? contentObj, IDictionary<string, string?> headers) =>
        inner.Publish(Checked(name, headers), contentObj, headers);

    public Task PublishDelayAsync<T>(
        TimeSpan delayTime, string name, T? contentObj, IDictionary<string, string?> headers,
        CancellationToken cancellationToken = default) =>
        inner.PublishDelayAsync(delayTime, Checked(name, headers), contentObj, headers, cancellationToken);

    public Task PublishDelayAsync<T>(
        TimeSpan delayTime, string name, T? contentObj, string? callbackName = null, CancellationToken cancellationToken = default) =>
        inner.PublishDelayAsync(delayTime, Checked(name, callbackName), contentObj, callbackName, cancellationToken);

    public void PublishDelay<T>(TimeSpan delayTime, string name, T? contentObj, IDictionary<string, string?> headers) =>
        inner.PublishDelay(delayTime, Checked(name, headers), contentObj, headers);

    public void PublishDelay<T>(TimeSpan delayTime, string name, T? contentObj, string? callbackName = null) =>
        inner.PublishDelay(delayTime, Checked(name, callbackName), contentObj, callbackName);

    private string Checked(string name, IDictionary<string, string?> headers) =>
        Checked(name, headers.TryGetValue(Headers.CallbackName, out var callbackName) ? callbackName : null);

    private string Checked(string name, string? callbackName)
    {
        if (WhyImpossible(name) is { } reason) throw new ArgumentException(reason, nameof(name));
        // The subscriber publishes its result to this name.
        if (WhyImpossible(callbackName) is { } callbackReason) throw new ArgumentException(callbackReason, nameof(callbackName));
        return name;
    }

    private string? WhyImpossible(string? name)
    {
        // CAP refuses an empty name itself.
        if (string.IsNullOrEmpty(name)) return null;
        var prefixed = string.IsNullOrEmpty(cap.TopicNamePrefix) ? name : $"{cap.TopicNamePrefix}.{name}";
        return CapNames.WhyNoTopic(prefixed, options) is { } reason ? $"CAP can't publish with RocketMQ: the event {reason}" : null;
    }
}
