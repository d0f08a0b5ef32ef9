using System.CommandLine.Completions;
using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Operations;

namespace RocketAspire.Tool.Commands;

internal static class NameCompletion
{
    /// <summary>A shell that waits longer for a key seems to hang.</summary>
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(1);

    public static Func<CompletionContext, IEnumerable<CompletionItem>> Of(
        ToolHost host, ConnectionOptions connection, InputSubject subject) => context =>
    {
        try
        {
            // Completion is synchronous, and this process does nothing else.
            var options = (connection.Read(context.ParseResult) with { Timeout = host.RequestTimeout ?? LookupTimeout }).ToOptions(host);
            var names = Task.Run(() => FindAsync(options, subject)).GetAwaiter().GetResult();
            // A name that begins with a hyphen would become an option.
            return names.Where(name => !name.StartsWith('-') && name.StartsWith(context.WordToComplete, StringComparison.OrdinalIgnoreCase))
                .Select(static name => new CompletionItem(name));
        }
        catch (Exception e) when (Failures.IsCluster(e) || e is ToolException or OperationCanceledException)
        {
            return [];
        }
    };

    private static async Task<IReadOnlyList<string>> FindAsync(RocketMQClientOptions options, InputSubject subject)
    {
        using var limit = new CancellationTokenSource(options.RequestTimeout);
        await using var connection = new RocketMQConnection(options);
        var admin = new RocketMQAdmin(connection, AdminScope.OfService).WithAllGaps(static (_, _) => { });
        return subject switch
        {
            InputSubject.Topic => await TopicsAsync(admin, limit.Token),
            InputSubject.Group => [.. (await admin.Groups.ListAsync(limit.Token))
                .Select(static group => group.Name).Where(static name => !GroupNames.IsSystem(name))],
            _ => [.. (await admin.Views.ReadAsync(limit.Token)).Groups],
        };
    }

    private static async Task<IReadOnlyList<string>> TopicsAsync(RocketMQAdmin admin, CancellationToken cancellationToken)
    {
        // Both wait for a silent name server at the same time.
        var (own, all) = (TopicOperations.OwnTopicsAsync(admin, cancellationToken), admin.GetTopicsAsync(cancellationToken));
        await Task.WhenAll(own, all);
        return [.. (await all).Except(await own)
            .Where(static name => !name.StartsWith('%') && !TopicNames.IsInternal(name))];
    }
}
