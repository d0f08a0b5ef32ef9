using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Connections;

internal sealed record ConnectionAccount(ReferenceExpression Name, ReferenceExpression Secret)
{
    public static ConnectionAccount Of(string name, ParameterResource secret) =>
        new(ReferenceExpression.Create($"{name}"), ReferenceExpression.Create($"{secret}"));

    /// <summary>Gives it to a console or a proxy by the environment, because each list of processes shows arguments.</summary>
    public void Tell(IDictionary<string, object> environment) =>
        (environment["ROCKETMQ_ACCESS_KEY"], environment["ROCKETMQ_SECRET_KEY"]) = (Name, Secret);
}
