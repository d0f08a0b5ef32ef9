using RocketAspire.Client.Admin;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Client;

/// <summary>Reads and changes the settings and key-value tables of name servers.</summary>
public sealed class NameServerAdmin
{
    private readonly AdminCalls _calls;

    internal NameServerAdmin(AdminCalls calls) => _calls = calls;

    /// <summary>Returns a name server's settings.</summary>
    /// <param name="nameServer">The name server's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task<IReadOnlyDictionary<string, string>> GetConfigAsync(string nameServer, CancellationToken cancellationToken = default) =>
        _calls.SettingsAsync(nameServer, RequestCode.GetNamesrvConfig, cancellationToken);

    /// <summary>Changes a name server's settings. Apache's name servers ignore unknown names and report success.</summary>
    /// <param name="nameServer">The name server's address as <c>ip:port</c>.</param>
    /// <inheritdoc cref="RocketMQAdmin.GetMaxOffsetAsync" path="/exception"/>
    public Task UpdateConfigAsync(
        string nameServer,
        IReadOnlyDictionary<string, string> settings,
        CancellationToken cancellationToken = default
    ) => _calls.UpdateSettingsAsync(nameServer, RequestCode.UpdateNamesrvConfig, settings, cancellationToken);

    /// <summary>Returns a value from the name servers' key-value table, or null if it doesn't exist.</summary>
    /// <param name="space">The namespace of the key in that table.</param>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">The name server refused the request.</exception>
    public async Task<string?> GetValueAsync(string space, string key, CancellationToken cancellationToken = default)
    {
        var values = await _calls.Views.AskAllAsync(
            () => RemotingCommand.CreateRequest(RequestCode.GetKvConfig, new ExtFields { { "namespace", space }, { "key", key } }),
            static (answer, address) => answer.Code == ResponseCode.QueryNotFound
                ? null
                : answer.Demand(address, RequestCode.GetKvConfig).ExtFields["value"],
            cancellationToken).ConfigureAwait(false);
        return values.OfType<string>().FirstOrDefault();
    }

    /// <summary>Returns all entries of a namespace in the name servers' key-value table. The result is empty if it doesn't exist.</summary>
    /// <exception cref="RocketMQNameServersUnavailableException">No name server answers.</exception>
    /// <exception cref="RocketMQResponseException">The name server refused the request.</exception>
    public async Task<IReadOnlyDictionary<string, string>> GetValuesAsync(string space, CancellationToken cancellationToken = default)
    {
        const int Code = RequestCode.GetKvlistByNamespace;
        var tables = await _calls.Views.AskAllAsync(
            () => RemotingCommand.CreateRequest(Code, new ExtFields { { "namespace", space } }),
            static (answer, address) => answer.Code == ResponseCode.QueryNotFound
                ? []
                : ResponseBody.Read(address, Code, answer.Demand(address, Code), KvTable.Decode).Table.ToList(),
            cancellationToken).ConfigureAwait(false);
        return tables.SelectMany(static table => table).DistinctBy(static one => one.Key).ToDictionary(StringComparer.Ordinal);
    }

    /// <summary>Sets a value in the key-value table of each name server.</summary>
    /// <param name="space">The namespace of the key in that table.</param>
    /// <exception cref="RocketMQPartialChangeException">At least one name server refused the change or didn't answer.</exception>
    public Task SetValueAsync(string space, string key, string value, CancellationToken cancellationToken = default) =>
        AdminCalls.OnEachAsync($"{key} was not set on all name servers", _calls.Connection.NameServers, address => _calls.DemandAsync(
                address,
                RequestCode.PutKvConfig,
                new ExtFields
                {
                    { "namespace", space },
                    { "key", key },
                    { "value", value },
                },
                cancellationToken
            ));

    /// <summary>Deletes a value from the key-value table of each name server.</summary>
    /// <param name="space">The namespace of the key in that table.</param>
    /// <exception cref="RocketMQPartialChangeException">At least one name server refused the change or didn't answer.</exception>
    public Task DeleteValueAsync(string space, string key, CancellationToken cancellationToken = default) =>
        AdminCalls.OnEachAsync($"{key} was not deleted on all name servers", _calls.Connection.NameServers, address =>
            _calls.DemandAsync(
                address,
                RequestCode.DeleteKvConfig,
                new ExtFields { { "namespace", space }, { "key", key } },
                cancellationToken
            )
        );
}
