using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace RocketAspire.Hosting.Workarounds;

internal static class TypeLabels
{
    /// <summary>A public method from Aspire 17 on. This package is compiled against 13.6, and runs on both.</summary>
    private static readonly MethodInfo? SetLabel = typeof(ResourceBuilderExtensions).GetMethods()
        .FirstOrDefault(static method => method is { Name: "WithResourceTypeDisplayName", IsGenericMethodDefinition: true });

    public static IResourceBuilder<T> WithTypeLabel<T>(this IResourceBuilder<T> builder, string label)
        where T : IResource
    {
        SetLabel?.MakeGenericMethod(typeof(T)).Invoke(null, [builder, label]);
        return builder;
    }
}
