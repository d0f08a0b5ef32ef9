namespace RocketAspire.Clusters.Settings;

/// <summary>Where an AppHost has found a setting.</summary>
internal enum SettingSource
{
    /// <summary>A program has passed it, as a call in the AppHost does.</summary>
    Code,

    /// <summary>The configuration section for all clusters.</summary>
    GeneralSection,

    /// <summary>The AppHost's command line.</summary>
    Switch,

    /// <summary>The configuration section of one cluster.</summary>
    ClusterSection,
}
