namespace RocketAspire.Client;

/// <summary>The kind of cluster that receives message traces. It selects the default trace topic.</summary>
public enum AccessChannel
{
    /// <summary>Traces go to <c>RMQ_SYS_TRACE_TOPIC</c>.</summary>
    Local,

    /// <summary>
    /// Alibaba Cloud: traces go to <c>rmq_sys_TRACE_DATA_REGION</c> for the region that the broker names, unless the broker turns them off.
    /// </summary>
    Cloud,
}
