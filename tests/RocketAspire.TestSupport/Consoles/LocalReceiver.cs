using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace RocketAspire.TestSupport.Consoles;

public sealed record ReceivedRequest(Uri Url, IReadOnlyDictionary<string, string> Headers, string Body);

/// <summary>A webhook or chat robot at a free port of this machine.</summary>
public sealed class LocalReceiver : IAsyncDisposable
{
    private readonly WebApplication _app;

    private LocalReceiver(WebApplication app) => _app = app;

    public ConcurrentQueue<ReceivedRequest> Requests { get; } = new();

    public string Url => _app.Urls.First();

    public int Status { get; set; } = StatusCodes.Status200OK;

    public string Answer { get; set; } = "{}";

    /// <summary>The header Content-Type of answers; null: none.</summary>
    public string? ContentType { get; set; }

    public static async Task<LocalReceiver> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var receiver = new LocalReceiver(builder.Build());
        receiver._app.Urls.Add("http://127.0.0.1:0");
        receiver._app.Run(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var request = context.Request;
            receiver.Requests.Enqueue(
                new ReceivedRequest(
                    new Uri($"{request.Scheme}://{request.Host}{request.Path}{request.QueryString}"),
                    request.Headers.ToDictionary(static header => header.Key, static header => header.Value.ToString()),
                    await reader.ReadToEndAsync(context.RequestAborted)
                )
            );
            context.Response.StatusCode = receiver.Status;
            context.Response.ContentType = receiver.ContentType;
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(receiver.Answer), context.RequestAborted);
        });
        await receiver._app.StartAsync();
        return receiver;
    }

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();
}
