using System.Globalization;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.NameServer.Controllers;

internal sealed class CleanBrokerDataProcessor(ControlledGroups groups) : IRequestProcessor
{
    public int Code => RequestCode.CleanBrokerData;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        var fields = new HeaderReader(request.ExtFields);
        var name = fields.Text("brokerName");
        var ids = new List<long>();
        foreach (var text in (request.ExtFields["brokerControllerIdsToClean"] ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
                return Refused($"'{text}' is no broker's number; write 1;2;3");
            ids.Add(id);
        }

        var careful = request.ExtFields.GetBoolean("isCleanLivingBroker", false) ? null : request;
        return (fields.Problem ?? await groups.ForgetAsync(name, ids, careful, cancellationToken).ConfigureAwait(false)) is { } problem
            ? Refused(problem)
            : request.CreateResponse(ResponseCode.Success);

        RemotingCommand Refused(string why) => request.CreateResponse(ResponseCode.ControllerInvalidCleanBrokerMetadata, why);
    }
}
