namespace RocketAspire.Client.Telemetry;

internal enum SendKind : byte
{
    Normal,
    Batch,
    Oneway,
    Transaction,
    Request,
    Reply,
}
