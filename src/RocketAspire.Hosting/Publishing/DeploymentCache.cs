using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RocketAspire.Hosting.Publishing;

/// <summary>
/// The values that the parameters had in the last deployment from this machine. Aspire loads them after the user's configuration, so
/// they would override a variable, a switch, and each default that has changed since.
/// </summary>
internal sealed class DeploymentCache(IConfigurationRoot configuration, IConfigurationProvider provider)
{
    private const string DerivedSection = "RocketAspire:Derived:";

    /// <returns>Null when Aspire has loaded no parameters.</returns>
    public static async Task<DeploymentCache?> FindAsync(
        IConfigurationRoot configuration, IServiceProvider services, CancellationToken token)
    {
        // Aspire adds its stream before the AppHost's code can add one.
        var first = configuration.Providers.OfType<JsonStreamConfigurationProvider>().FirstOrDefault();
        if (first is null || services.GetRequiredService<IOptions<PipelineOptions>>().Value.ClearCache) return null;
        var state = services.GetRequiredService<IDeploymentStateManager>();
        var parameters = await state.AcquireSectionAsync(ParameterKeys.Section, token).ConfigureAwait(false);
        return parameters.Data.Count == 0 ? null : new(configuration, first);
    }

    /// <summary>Stores beside Aspire's values that this one came from the cluster, and not from a prompt.</summary>
    public static async Task NoteDerivedAsync(PipelineStepContext context, string parameter, string value)
    {
        if (context.Services.GetRequiredService<IOptions<PipelineOptions>>().Value.ClearCache) return;
        var state = context.Services.GetRequiredService<IDeploymentStateManager>();
        var section = await state.AcquireSectionAsync(DerivedSection + parameter, context.CancellationToken).ConfigureAwait(false);
        section.SetValue(value);
        await state.SaveSectionAsync(section, context.CancellationToken).ConfigureAwait(false);
    }

    public bool Is(IConfigurationProvider other) => other == provider;

    public string? ValueOf(string parameter) => ParameterKeys.LastValue([provider], parameter);

    /// <summary>The parameter gets the user's value, or else its default.</summary>
    public void Forget(string parameter) => provider.Set(ParameterKeys.Of(parameter), ChosenValue(parameter));

    /// <summary>The parameter gets the user's value. Without one it keeps a cached value that may be the answer to a prompt.</summary>
    public void PreferUser(string parameter)
    {
        var isDerived = provider.TryGet(DerivedSection + parameter, out var derived)
            && provider.TryGet(ParameterKeys.Of(parameter), out var cached) && cached == derived;
        if (isDerived || ChosenValue(parameter) is not null) Forget(parameter);
    }

    private string? ChosenValue(string parameter) =>
        ParameterKeys.LastValue(configuration.Providers.Where(other => !Is(other)), parameter);
}
