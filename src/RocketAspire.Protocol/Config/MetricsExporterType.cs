namespace RocketAspire.Protocol.Config;

internal enum MetricsExporterType
{
    Disable,

    OtlpGrpc,

    Prometheus,
}
