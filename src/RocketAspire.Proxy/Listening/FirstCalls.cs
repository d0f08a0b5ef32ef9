using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;

namespace RocketAspire.Proxy.Listening;

/// <summary>
/// Calls the new proxy as a client does, so that no client's first call has to wait for what a process loads and compiles then: on a busy
/// machine that is longer than the three seconds that clients have.
/// </summary>
internal static class FirstCalls
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    // gRPC's frames: not compressed, length, message. The first asks for the route of a topic named x, the others for nothing.
    private static readonly (string Method, byte[] Body)[] Calls =
    [
        ("QueryRoute", [0, 0, 0, 0, 5, 0x0A, 3, 0x12, 1, (byte)'x']),
        ("SendMessage", [0, 0, 0, 0, 0]),
        ("ReceiveMessage", [0, 0, 0, 0, 0]),
        ("Telemetry", [0, 0, 0, 0, 0]),
    ];

    public static async Task MakeAsync(IPEndPoint endpoint, bool hasTls, CancellationToken cancellationToken)
    {
        var address = !endpoint.Address.Equals(IPAddress.Any) && !endpoint.Address.Equals(IPAddress.IPv6Any) ? endpoint.Address
            : endpoint.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Loopback : IPAddress.Loopback;
        // Most of these calls are refused on purpose, so neither side records a span.
        using var handler = new SocketsHttpHandler { UseProxy = false, ActivityHeadersPropagator = null };
        // The proxy calls itself, so the certificate needs no check.
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null;
        using var client = new HttpClient(handler)
        {
            BaseAddress = new Uri(
                $"{(hasTls ? "https" : "http")}://{new IPEndPoint(address, endpoint.Port)}/apache.rocketmq.v2.MessagingService/"
            ),
            Timeout = Limit,
        };
        try
        {
            foreach (var (method, body) in Calls)
            {
                using var content = new ByteArrayContent(body);
                content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
                using var request = new HttpRequestMessage(HttpMethod.Post, method)
                {
                    Content = content,
                    Version = HttpVersion.Version20,
                    VersionPolicy = HttpVersionPolicy.RequestVersionExact,
                };
                request.Headers.TE.Add(new("trailers"));
                request.Headers.Add("traceparent", $"00-{ActivityTraceId.CreateRandom()}-{ActivitySpanId.CreateRandom()}-00");
                if (method == "QueryRoute") request.Headers.Add("x-mq-client-id", "first-call");
                using var response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException)
        {
            // The first client's call will be slower instead.
        }
    }
}
