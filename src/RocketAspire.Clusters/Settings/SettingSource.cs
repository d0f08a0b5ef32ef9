namespace RocketAspire.Clusters.Settings;

internal enum SettingSource
{
    /// <summary>A program has passed it, as a call in the AppHost does.</summary>
    Code,

    /// <summary>The configuration section for all clusters.</summary>
    GeneralSection,

    Switch,

    /// <summary>The configuration section of one cluster.</summary>
    ClusterSection,
}
