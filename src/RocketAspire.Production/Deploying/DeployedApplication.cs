namespace RocketAspire.Production.Deploying;

/// <summary>The application that owns a deployed cluster. Staging and production of one AppHost are two applications.</summary>
/// <remarks>Two AppHosts of the same name and without a user secrets id count as one owner.</remarks>
/// <param name="Name">The names of the AppHost and of its environment.</param>
/// <param name="Id">Tells AppHosts of the same name apart. Null: the project has no id.</param>
internal sealed record DeployedApplication(string Name, string? Id)
{
    /// <summary>The text with which a deployment marks the cluster.</summary>
    public string Mark => Id is null ? Name : $"{Name}/{Id}";

    /// <summary>The name of its Aspire environment, in lower case.</summary>
    public string Environment => EnvironmentOf(Name)!;

    public static string? EnvironmentOf(string mark) => mark.Split('/').ElementAtOrDefault(1);

    /// <summary>The project may have got its id after it marked the cluster.</summary>
    public bool Owns(string mark) => mark == Mark || mark == Name;

    public bool HasEnvironmentOf(string mark) => EnvironmentOf(mark) == Environment;
}
