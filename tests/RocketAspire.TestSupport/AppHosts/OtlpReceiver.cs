using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text;

namespace RocketAspire.TestSupport.AppHosts;

/// <summary>Takes telemetry by OTLP over HTTP, as Aspire's dashboard does.</summary>
public sealed class OtlpReceiver : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly ConcurrentQueue<(string Kind, string Service, byte[] Body)> _received = [];

    public OtlpReceiver()
    {
        Address = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{FreePorts.Next()}");
        _listener.Prefixes.Add(Address + "/");
        _listener.Start();
        _ = Task.Run(ReceiveAsync);
    }

    public string Address { get; }

    public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

    /// <summary>Whether a service sent something of a kind (<c>logs</c>, <c>metrics</c>, <c>traces</c>) in which a text occurs.</summary>
    public bool Has(string service, string kind, string text) =>
        _received.Any(r => r.Kind == kind && r.Service == service && r.Body.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);

    public void Clear() => _received.Clear();

    public void Dispose() => _listener.Close();

    private async Task ReceiveAsync()
    {
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync();
                using var body = new MemoryStream();
                await context.Request.InputStream.CopyToAsync(body);
                _received.Enqueue((context.Request.Url!.Segments[^1], ServiceOf(body.ToArray()), body.ToArray()));
                context.Response.StatusCode = (int)Status;
                context.Response.ContentType = "application/x-protobuf";
                context.Response.Close();
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    /// <remarks>
    /// One request comes from one process. Its resource has the attribute <c>service.name</c>, which protobuf writes as the key, the tag
    /// and length of the value, the tag and length of the text (one byte each), and the text.
    /// </remarks>
    private static string ServiceOf(byte[] body)
    {
        var key = "service.name"u8;
        var value = body.AsSpan(body.AsSpan().IndexOf(key) + key.Length);
        return Encoding.UTF8.GetString(value.Slice(4, value[3]));
    }
}
