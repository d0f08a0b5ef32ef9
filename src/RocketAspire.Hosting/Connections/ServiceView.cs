using System.Globalization;
using System.Text.RegularExpressions;
using Aspire.Hosting.ApplicationModel;
using RocketAspire.Client;

namespace RocketAspire.Hosting.Connections;

/// <summary>Replaces the cluster's account and addresses in a value by those of one service, also inside other expressions.</summary>
/// <param name="account">Null: the service keeps the cluster's.</param>
/// <param name="addresses">The connection properties that differ for the service, by their names.</param>
internal sealed partial class ServiceView(
    RocketMQClusterResource cluster, ConnectionAccount? account, IReadOnlyDictionary<string, ReferenceExpression> addresses)
{
    public object Adapt(object value) => value switch
    {
        ConnectionStringReference reference => Adapt(reference.Resource) as ReferenceExpression ?? value,
        IResource target when target == cluster || cluster.Declared.Contains(target) => ConnectionExpressions.WithKeys(
            cluster, (target as IDeclaredResource)?.Keys ?? [], account, addresses.GetValueOrDefault(ConnectionKeys.NameServers)),
        ReferenceExpression expression => Adapt(expression),
        _ => value,
    };

    /// <summary>An escaped brace, a place for a value, or other text.</summary>
    [GeneratedRegex(@"\{\{|\}\}|\{(\d+)\}|[^{}]+")]
    private static partial Regex Parts();

    private ReferenceExpression Adapt(ReferenceExpression expression)
    {
        if (account is not null && ReferenceEquals(expression, cluster.Account!.Name)) return account.Name;
        if (account is not null && ReferenceEquals(expression, cluster.Account!.Secret)) return account.Secret;
        var property = ConnectionExpressions.Properties(cluster)
            .FirstOrDefault(one => one.Value.ValueExpression == expression.ValueExpression);
        if (property.Key is { } name && addresses.TryGetValue(name, out var address)) return address;
        var inner = expression.ValueProviders.Select(provider => Adapt((object)provider)).ToList();
        if (expression.IsConditional || inner.SequenceEqual(expression.ValueProviders)) return expression;
        var builder = new ReferenceExpressionBuilder();
        foreach (Match part in Parts().Matches(expression.Format))
        {
            if (!part.Groups[1].Success)
            {
                builder.AppendLiteral(part.Value);
                continue;
            }

            var index = int.Parse(part.Groups[1].ValueSpan, CultureInfo.InvariantCulture);
            builder.AppendValueProvider(inner[index], expression.StringFormats[index]);
        }

        return builder.Build();
    }
}
