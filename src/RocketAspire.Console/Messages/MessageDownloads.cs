using System.Net.Mime;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Messages;

public static class MessageDownloads
{
    public static IServiceCollection AddMessages(this IServiceCollection services) => services
        .AddSingleton<ResentMessages>()
        .AddSingleton<PendingExports>()
        .AddSingleton<JobList>()
        .AddHostedService(static provider => provider.GetRequiredService<JobList>())
        .AddScoped<MessageLookup>()
        .AddScoped<WaitingMessageReader>();

    public static IEndpointRouteBuilder MapMessageDownloads(this IEndpointRouteBuilder routes)
    {
        // Handlers with HttpContext as their only parameter avoid parameter binding, which would load the expression compiler.
        routes.MapGet("/messages/export/{id}", ExportAsync);
        routes.MapGet("/messages/body", static async context =>
            await (await BodyAsync(context).ConfigureAwait(false)).ExecuteAsync(context).ConfigureAwait(false)
        );
        return routes;
    }

    private static async Task ExportAsync(HttpContext context)
    {
        if (context.RequestServices.GetRequiredService<PendingExports>().Take((string)context.GetRouteValue("id")!) is not { } export)
        {
            context.Response.StatusCode = StatusCodes.Status410Gone;
            await context
                .Response.WriteAsync("The browser has already fetched this export, or the address has expired. Start the export again on its page.\n")
                .ConfigureAwait(false);
            return;
        }

        var response = context.Response;
        response.ContentType = MessageExport.ContentType(export.Format);
        response.Headers.ContentDisposition = new ContentDisposition
        {
            FileName = export.FileName,
            DispositionType = DispositionTypeNames.Attachment,
        }.ToString();
        response.Headers.CacheControl = "no-store";
        // Reading stops when the user cancels the download in the browser.
        var (work, format) = (export.Work, export.Format);
        using var aborted = context.RequestAborted.Register(static state => ((BackgroundWork)state!).Cancel(), work);
        await work.RunAsync(
            stop => MessageExport.WriteAsync(export.Messages(work), format, response.BodyWriter, work.AddSucceeded, stop),
            static e => ClusterReader.IsClusterFault(e) || e is IOException ? e.Message : null).ConfigureAwait(false);
        // Breaks the connection, so that the browser reports an incomplete file as failed.
        if (work.State != WorkState.Done) context.Abort();
    }

    private static async Task<IResult> BodyAsync(HttpContext context)
    {
        var id = context.Request.Query["id"].ToString();
        var lookup = context.RequestServices.GetRequiredService<MessageLookup>();
        try
        {
            if (await lookup.GetAsync(id, context.RequestAborted).ConfigureAwait(false) is not { } record)
                return Results.Text("This message no longer exists.\n", statusCode: StatusCodes.Status404NotFound);
            // The content type makes the browser download the body. As a page of this site, its scripts would run.
            return Results.Bytes(new DecodedMessage(record).Body.ToArray(), MediaTypeNames.Application.Octet, $"message-{id}.bin");
        }
        catch (Exception e) when (ClusterReader.IsClusterFault(e))
        {
            return Results.Text(e.Message + "\n", statusCode: StatusCodes.Status502BadGateway);
        }
    }
}
