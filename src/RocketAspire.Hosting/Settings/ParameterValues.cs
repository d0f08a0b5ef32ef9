using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Settings;

/// <summary>Reads parameters for a cluster's plan, which must be complete before the dashboard could ask for a value.</summary>
internal static class ParameterValues
{
    public static string Read(ReferenceExpression expression)
    {
        try
        {
            return Task.Run(() => expression.GetValueAsync(CancellationToken.None).AsTask()).GetAwaiter().GetResult() ?? "";
        }
        catch (DistributedApplicationException e)
        {
            throw new RocketMQSettingException(e.Message.ReplaceLineEndings(" "));
        }
    }
}
