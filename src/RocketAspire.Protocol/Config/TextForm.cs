namespace RocketAspire.Protocol.Config;

/// <summary>The form of a <see cref="ConfKind.Text"/> setting, which decides the characters that are taken literally.</summary>
internal enum TextForm
{
    Free,

    /// <summary>Anything, and no message shows it.</summary>
    Secret,

    Path,

    /// <summary>A name, an address or a word, without blanks.</summary>
    Word,

    /// <summary>Several words with signs between.</summary>
    List,

    Addresses,
}

internal static class TextForms
{
    public static TextForm Of(BrokerConfKey key) => key.Name switch
    {
        "brokerName" or "brokerClusterName" or "dLegerGroup" or "dLegerSelfId" or "preferredLeaderId"
            or "controllerDLegerGroup" or "controllerDLegerSelfId"
            or "msgTraceTopicName" or "regionId" or "productEnvName" or "brokerIP1" or "brokerIP2" or "bindAddress" or "haMasterAddress"
            or "metricsGrpcExporterTarget" or "metricsPromExporterHost"
            or "storeType" or "defaultMessageRequestMode" or "tls.server.mode" or "tls.server.need.client.auth" => TextForm.Word,
        "namesrvAddr" or "dLegerPeers" or "controllerAddr" or "controllerDLegerPeers" => TextForm.Addresses,
        "deleteWhen" or "messageDelayLevel" or "configBlackList"
            or "authenticationWhitelist" or "authorizationWhitelist" => TextForm.List,
        "initAuthenticationUser" => TextForm.Secret,
        "rocketmqHome" or "tls.config.file" => TextForm.Path,
        var name when Has(name, "password") || Has(name, "secret") || Has(name, "credential") || Has(name, "accessKey") => TextForm.Secret,
        var name when Has(name, "path") => TextForm.Path,
        _ => TextForm.Free,
    };

    private static bool Has(string name, string part) => name.Contains(part, StringComparison.OrdinalIgnoreCase);
}
