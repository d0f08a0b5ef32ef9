using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Pulling;

/// <summary>UPDATE_COLD_DATA_FLOW_CTR_CONFIG (2001): limits for single groups, a line each: group=bytes.</summary>
internal sealed class UpdateColdDataFlowCtrConfigProcessor(ColdReadLimits limits)
    : ImmediateProcessor(RequestCode.UpdateColdDataFlowCtrConfig)
{
    protected override RemotingCommand Process(RemotingConnection connection, RemotingCommand request)
    {
        foreach (var line in PropertiesFile.Parse(Encoding.UTF8.GetString(request.Body.Span)).Lines)
        {
            if (!long.TryParse(line.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var threshold))
                return request.CreateResponse(ResponseCode.SystemError, $"{line.Key}: {line.Value} is no number of bytes");

            limits.Set(line.Key, threshold);
        }

        return request.CreateResponse(ResponseCode.Success);
    }
}
