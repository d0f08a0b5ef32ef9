using RocketAspire.Testing.Hosts;

namespace RocketAspire.Testing.Chaos;

/// <summary>Copies a request for each attempt, and reads the whole response, because an instance can crash while it writes.</summary>
internal sealed class BalancedHttpHandler(TestCalls calls) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Concurrent requests get their numbers in the order of the test's calls, so nothing is awaited before that.
        var body = request.Content?.ReadAsByteArrayAsync(cancellationToken);
        return await calls.RequestAsync(request.Method, request.RequestUri!, AttemptAsync, cancellationToken).ConfigureAwait(false);

        async Task<HttpResponseMessage> AttemptAsync(Uri address, string call, CancellationToken token)
        {
            var copy = new HttpRequestMessage(request.Method, address) { Version = request.Version, VersionPolicy = request.VersionPolicy };
            foreach (var (name, values) in request.Headers) copy.Headers.TryAddWithoutValidation(name, values);
            copy.Headers.Add(WebServer.CallHeader, call);
            if (body is not null)
            {
                copy.Content = new ByteArrayContent(await body.ConfigureAwait(false));
                foreach (var (name, values) in request.Content!.Headers) copy.Content.Headers.TryAddWithoutValidation(name, values);
            }

            var response = await base.SendAsync(copy, token).ConfigureAwait(false);
            await response.Content.LoadIntoBufferAsync(token).ConfigureAwait(false);
            return response;
        }
    }

    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        throw new NotSupportedException("The client of a chaos test has only async methods. Use SendAsync.");
}
