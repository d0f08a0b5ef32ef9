using System.Text.RegularExpressions;
using RocketAspire.Clusters.Waits;
using RocketAspire.Testing.Hosts;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Chaos;

internal sealed partial class TestCalls(RunState run, ServiceInstances service)
{
    // Without faults, a 5xx is the service's answer to this request.
    private const int AttemptsWithoutFaults = 3;

    public Task CallAsync(Func<IServiceProvider, CancellationToken, Task> call)
    {
        if (run.AsksForIdle)
        {
            return run.Repetition.CallAsync(
                $"a call of {service.Name}", () => service.CallAsync(instance => instance.CallInScopeAsync(call, MessageCause.None)));
        }

        var tracked = run.BeginCall(service, "call", service.Name, isRead: false);
        return run.Repetition.CallAsync($"a call of {service.Name}", () => service.CallAsync(instance =>
        {
            run.Note(tracked, $"{instance.Name}: the call begins");
            return instance.CallInScopeAsync(call, MessageCause.Of(tracked));
        }));
    }

    public async Task<T> QueryAsync<T>(Func<IServiceProvider, CancellationToken, Task<T>> query)
    {
        T result = default!;
        await run.Repetition.CallAsync($"a query of {service.Name}", () => service.CallAsync(instance => instance.CallInScopeAsync(
            async (services, token) => result = await query(services, token).ConfigureAwait(false), MessageCause.None)))
            .ConfigureAwait(false);
        return result;
    }

    /// <param name="send">Sends the request to this address with this value of <see cref="WebServer.CallHeader"/>.</param>
    public async Task<HttpResponseMessage> RequestAsync(
        HttpMethod method, Uri target, Func<Uri, string, CancellationToken, Task<HttpResponseMessage>> send, CancellationToken token)
    {
        var (what, isRead) = ($"{method} {target.PathAndQuery}", method == HttpMethod.Get || method == HttpMethod.Head || run.AsksForIdle);
        var tracked = run.BeginCall(service, $"{method} {Id().Replace(target.AbsolutePath, "*")}", $"{what} to {service.Name}", isRead);
        var (mayFail, failures) = (run.Seed is null || run.Reference.FailedCalls.ContainsKey(tracked.Name), 0);
        HttpResponseMessage? response = null;
        await run.Repetition.CallAsync($"{what} to {service.Name}", async () =>
        {
            token.ThrowIfCancellationRequested();
            response?.Dispose();
            if (!await service.CallAsync(AttemptAsync).ConfigureAwait(false)) return false;
            if ((int)response!.StatusCode < 500) return true;
            if (mayFail && ++failures < AttemptsWithoutFaults) return false;
            if (run.Seed is null) run.Reference.FailedCalls[tracked.Name] = true;
            if (mayFail) return true;
            var text = MessageLine.Shorten(await response.Content.ReadAsStringAsync(token).ConfigureAwait(false), 300);
            throw new HttpRequestException($"The status is {(int)response.StatusCode}. {text}", null, response.StatusCode);
        }).ConfigureAwait(false);
        return response!;

        async Task AttemptAsync(ServiceInstance instance)
        {
            var address = instance.Host.Address
                ?? throw new InvalidOperationException($"{service.Name} has no web server with a port. Use CallAsync for a worker.");
            using var either = CancellationTokenSource.CreateLinkedTokenSource(token, instance.CrashToken, run.Options.CancellationToken);
            if (!isRead) run.Note(tracked, $"{instance.Name}: the request begins");
            var cause = service.Register(MessageCause.Of(tracked));
            response = await send(new Uri(address, target.PathAndQuery), cause, either.Token).WaitAsync(run.Options.Timeout, token)
                .ConfigureAwait(false);
            if (!isRead && !instance.IsStopped)
                run.Note(tracked, $"{instance.Name}: the response has the status {(int)response.StatusCode}");
        }
    }

    /// <summary>A segment of a path that has a digit, except for a version such as v1.</summary>
    [GeneratedRegex(@"(?<=/)(?!v\d+(/|$))[^/]*\d[^/]*")]
    private static partial Regex Id();
}
