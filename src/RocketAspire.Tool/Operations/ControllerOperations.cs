using System.Runtime.ExceptionServices;
using RocketAspire.Client;
using RocketAspire.Client.Common;
using RocketAspire.Operations;
using RocketAspire.Tool.Output;

namespace RocketAspire.Tool.Operations;

internal static class ControllerOperations
{
    private const string Noun = "controller";

    private static readonly Input<KeyValuePair<string, string>> Settings =
        Inputs.Pairs("setting", "name=value as in the controllers' file; several are possible").AsArgument();

    public static IReadOnlyList<Operation> Operations { get; } =
    [
        new(Noun, "list", "Lists the controllers, and which of them leads.", ListAsync) { Inputs = [ControllerLookup.Addresses] },
        new(Noun, "config", "Shows the settings of each controller.", ConfigAsync) { Inputs = [ControllerLookup.Addresses] },
        new(Noun, "set", "Changes settings of all controllers.", SetAsync) { Inputs = [Settings, ControllerLookup.Addresses] },
    ];

    private static async Task<IAnswer> ListAsync(OperationCall call)
    {
        var addresses = await ControllerLookup.AllAsync(call);
        var all = await Task.WhenAll(addresses.Select(address => StatusAsync(call, address)));
        // Of controllers that are gone altogether, the usual error says more than a table.
        if (Array.TrueForAll(all, static one => one.Status is null)) ExceptionDispatchInfo.Throw(all[0].Failure!);
        var members = all.SelectMany(static one => one.Status?.Members ?? []).ToLookup(static one => one.Address, static one => one.Id);
        var table = new AnswerTable("none", "id", "address", "answers", "role");
        foreach (var (address, (status, failure)) in addresses.Zip(all))
        {
            if (failure is not null) call.Session.AddGap(new(address, failure));
            var role = status is null ? null : status.IsLeader ? "leader" : "follower";
            table.Add(members[address].FirstOrDefault(), address, status is not null, role);
        }

        return table;
    }

    private static async Task<(ControllerStatus? Status, Exception? Failure)> StatusAsync(OperationCall call, string address)
    {
        try
        {
            return (await call.Admin.Controllers.GetStatusAsync(address, call.Token), null);
        }
        catch (Exception e) when (Failures.IsTransport(e))
        {
            return (null, e);
        }
    }

    private static async Task<IAnswer> ConfigAsync(OperationCall call) => await NameServerOperations.SettingsOfAsync(
        call, "controller", await ControllerLookup.AllAsync(call), one => call.Admin.Controllers.GetConfigAsync(one, call.Token));

    private static async Task<Proposal> SetAsync(OperationCall call)
    {
        var addresses = await ControllerLookup.AllAsync(call);
        return (await SettingOps.OfControllersAsync(call, addresses, call.Table(Settings))).Present(
            rows => new AnswerFacts("would change settings of all controllers").With("settings", BrokerOperations.PreviewTable(rows)),
            rows => new AnswerFacts("changed settings").With("controllers", addresses)
                .With("settings", BrokerOperations.ResultTable(rows)));
    }
}
