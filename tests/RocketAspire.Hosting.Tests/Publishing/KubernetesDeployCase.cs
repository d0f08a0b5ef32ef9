using RocketAspire.Production.Programs;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>An AppHost with a Kubernetes environment, and the stand-in to which it deploys.</summary>
public abstract class KubernetesDeployCase : IDisposable
{
    private protected const string Pending = "{phase: Pending}";
    private protected static readonly string[] Staging = ["--environment=Staging", "--RocketMQ:rocketmq:KubernetesNamespace=mq-staging"];
    private protected static readonly ProgramAnswer Messages = new(1, "", "command terminated with exit code 1");

    private protected FakeKubernetes Kubernetes { get; } = new();

    private protected TestDeployment Deployment => Kubernetes.Deployment;

    public void Dispose()
    {
        Kubernetes.Dispose();
        GC.SuppressFinalize(this);
    }
}
