using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Remoting;

/// <summary>Decides who may ask for what. Asked before the processor is looked up, for unknown codes too.</summary>
internal interface IRequestGuard
{
    /// <summary>Null lets the request pass; else the answer's code and remark. Called on the reading thread.</summary>
    (int Code, string Remark)? Refuse(RemotingConnection connection, RemotingCommand request);
}
