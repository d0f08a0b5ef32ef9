using System.Net.Mime;

namespace RocketAspire.Console.Audit;

internal static class AuditEndpoints
{
    public const string FilePath = "/audit/file";

    public static void MapAudit(this IEndpointRouteBuilder routes) => routes.MapGet(FilePath, WriteAsync);

    private static async Task WriteAsync(HttpContext context)
    {
        context.Response.ContentType = "application/jsonl";
        context.Response.Headers.ContentDisposition = new ContentDisposition { FileName = "audit.jsonl" }.ToString();
        context.Response.Headers.CacheControl = "no-store";
        foreach (var path in context.RequestServices.GetRequiredService<AuditLog>().Files())
        {
            await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            await file.CopyToAsync(context.Response.Body, context.RequestAborted).ConfigureAwait(false);
        }
    }
}
