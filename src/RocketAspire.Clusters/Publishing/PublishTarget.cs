namespace RocketAspire.Hosting.Publishing;

/// <summary>The environment that a cluster is published for.</summary>
public enum PublishTarget
{
    /// <summary>Machines without containers, each with its systemd units.</summary>
    Hosts,

    /// <summary>One machine with Docker or Podman.</summary>
    Compose,

    Kubernetes,
}
